package backups

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// IsOfMydumper reports whether a dump that was read is a directory of that program.
func (b *Backup) IsOfMydumper() bool {
	return b.Layout == MydumperFiles || b.Layout == CountedMydumperFiles
}

func (p *Point) isOfMariaDB() bool {
	if len(p.Replay.Logs) > 0 {
		return p.Replay.Logs[0].IsOfMariaDB()
	}
	return strings.Contains(p.Backup.Server, "MariaDB")
}

// ReplayCommand returns the command line that applies the logs of the point, once they are unpacked. It needs a transaction.
func (p *Point) ReplayCommand() string {
	binlogs := recovery.Words(lists.Map(p.Replay.Logs, func(l *logs.Log) string { return l.Path }))
	decoder, client := "mysqlbinlog", "mysql --skip-comments" // the server refuses a comment within CREATE TABLE ... SELECT (measured with 9.6)
	if p.isOfMariaDB() {
		decoder, client = "mariadb-binlog", "mariadb"
	}
	filter := strings.Join(recovery.DecoderFilter(p.Replay.Decoding()), " ")
	filter = prose.If(filter != "", " | %s", filter)
	return fmt.Sprintf("%s --start-position=%d --stop-position=%s %s%s | %s --binary-mode",
		decoder, p.Replay.Start, p.Replay.StopPosition(), binlogs, filter, client)
}

// LoadOfDirectory says how a running server gets to a point whose dump has its own files for each table.
func (p *Point) LoadOfDirectory() string {
	b := p.Backup
	text := "load its .sql files with the server's client, and then its .txt files with mariadb-import or mysqlimport"
	if b.IsOfMydumper() {
		text = "load it with " + recovery.Line("myloader --directory %s", b.Path)
	}
	if p.Gap != nil {
		text = "its logs end early, because " + p.Gap.Text + "; " + text
	}
	if p.Replay.Transactions == 0 {
		return text
	}

	// The logs have the changes of all databases, whichever the dump has.
	return text + " and, if that server has every database that the logs change, apply their " +
		prose.Count(p.Replay.Transactions, "transaction") + " from unpacked files with " + p.ReplayCommand()
}
