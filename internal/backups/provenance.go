package backups

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// Provenance returns the lines with which every command names its source.
func (p *Point) Provenance(ctx context.Context) (analyze.Provenance, []analyze.Name) {
	var set analyze.BackupSet
	p.describeBoundary(ctx, &set, 1)
	return analyze.Provenance{Server: set.Server, Backup: set.Backup, Logs: set.LogRange, LastIn: set.LastIn, LeftOut: set.LeftOut}, set.Names
}

// describeServer says what identifies the server, which is often little. It has no host name, so that a redacted report can keep it.
func (p *Point) describeServer() string {
	b := p.Backup
	var parts []string
	if release := logs.ReleaseIn(b.Server); release != "" {
		parts = append(parts, prose.Either(strings.Contains(b.Server, "MariaDB"), "MariaDB ", "MySQL ")+release)
	}
	if l := cmp.Or(append(slices.Clip(p.Replay.Logs), b.placement.start)...); l != nil {
		parts = append(parts, fmt.Sprint("server_id ", l.ServerID))
	}
	if b.cluster() != "" {
		parts = append(parts, "cluster "+b.cluster())
	}
	return strings.Join(parts, ", ")
}

func (p *Point) describeBackup() string {
	b := p.Backup
	switch {
	case b.Time.IsZero():
		return b.Name
	case !b.HasTime:
		return b.Name + " of " + DescribeTime(b.Time) + ", by its name or file"
	}
	return b.Name + " of " + DescribeTime(b.Time)
}

// LastLog returns the log at whose end the point is, nil if it has reached its target or a gap.
func (p *Point) LastLog() *logs.Log {
	if p.Reached || p.Gap != nil || len(p.run) == 0 {
		return nil
	}
	return p.run.Last()
}

func (p *Point) describeLogs() string {
	r := &p.Replay
	if r.Transactions == 0 {
		return ""
	}
	text := fmt.Sprintf("%s to %s", logs.Offset{Log: r.Logs[0].Name, Bytes: r.Start}, p.End())
	if p.Backup.isMoved() {
		text += fmt.Sprintf("; the position that the backup records, %s, does not match its data", p.Backup.recorded())
	}
	return text
}

// Origin returns what a live server must have to be the source of the point.
func (p *Point) Origin() replay.Origin {
	b := p.Backup
	o := replay.Origin{Cluster: b.cluster(), Log: p.End().Log, End: p.End().Bytes}
	o.IsMySQL = b.origin.set != "" || b.Server != "" && !strings.Contains(b.Server, "MariaDB")

	if n := len(p.Replay.Logs); n > 0 {
		l, last := p.Replay.Logs[n-1], p.Replay.Last
		o.ServerID, o.IsMySQL, o.Start, o.GTID = l.ServerID, !l.IsOfMariaDB(), last.Start, last.GTIDText()
		return o
	}
	if b.Server == "" && b.origin.set == "" && b.Position.GTIDs == "" { // the check differs by product
		o.Log = ""
	}

	o.GTID = b.origin.set
	if start := b.placement.start; start != nil {
		o.ServerID = start.ServerID
	}
	if b.Kind == Dump || b.placement.start != nil { // see positionIn
		o.GTID = cmp.Or(o.GTID, b.Position.GTIDs)
	}
	return o
}

// OriginOfServer returns what a live server must have to be the one of a data directory, apart from a cluster UUID.
func OriginOfServer(ctx context.Context, e *pathlist.Entry) replay.Origin {
	if uuid := serverUUID(ctx, e); uuid != "" {
		return replay.Origin{IsMySQL: true, ServerUUID: uuid}
	}

	// A start on the copy adds a log that the live server lacks, so the mark is the last transaction.
	if x := logs.LastTransaction(ctx, lists.Where(LogsOfServer(ctx, e), (*logs.Log).IsOfMariaDB)); x.Log != nil {
		return replay.Origin{ServerID: x.Log.ServerID, Log: x.Log.Name, Start: x.Start, End: x.End, GTID: x.GTIDText()}
	}
	return replay.Origin{}
}

// serverUUID returns "" unless MySQL has written the directory. MariaDB keeps the auto.cnf of a directory that it has taken over.
func serverUUID(ctx context.Context, e *pathlist.Entry) string {
	files, err := e.In.Files(ctx)
	if err != nil {
		return ""
	}
	if _, err := fs.Stat(files, path.Join(e.DataDir(), "aria_log_control")); err == nil {
		return ""
	}

	file, err := files.Open(path.Join(e.DataDir(), "auto.cnf"))
	if err != nil {
		return ""
	}
	defer file.Close()
	text, _ := io.ReadAll(io.LimitReader(file, wesql.MaxText)) // the summary says if no server is identified
	return wesql.ParseAutoConf("auto.cnf", text).UUID
}

// DescribeBoundary adds the transactions on both sides of a point to its set. It counts those that are left out, up to the first gap.
func (p *Point) DescribeBoundary(ctx context.Context, set *analyze.BackupSet) {
	p.describeBoundary(ctx, set, math.MaxUint64)
	if set.LeftOutCount > 1 {
		set.LeftOut += ", and " + prose.Count(set.LeftOutCount-1, "later transaction")
	}
}

// describeBoundary reads until it has counted limit transactions after the point.
func (p *Point) describeBoundary(ctx context.Context, set *analyze.BackupSet, limit uint64) {
	set.Server, set.Backup, set.LogRange = p.describeServer(), p.describeBackup(), p.describeLogs()
	if !p.Reached { // no later transaction can be replayed
		limit = 0
	}

	b := p.Remainder().Boundary(ctx, p.Replay.Last, limit)
	set.LastIn, set.LeftOut, set.LeftOutCount, set.Names = b.LastIn, b.LeftOut, b.LeftOutCount, b.Names.List
}
