package checks

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// checkPlainMySQL explains why a directory without raft parts is not ranked.
func checkPlainMySQL(_ *state.Membership, m *ondisk.Model) check.Problems {
	return check.Problems{check.New("LWW049", m.Name, m.File(m.In("mysql.ibd"), "no consensus log, no smartengine directory, no consensus tables"),
		"%s is the data directory of a plain MySQL server. It has no term or index, so it is not compared with other nodes. "+
			"Only to join a WeSQL cluster, it must be upgraded: mysqld --upgrade-wesql --raft-replication-force-change-meta=ON "+
			"--raft-replication-cluster-info=ip:port@1.", m.Name)}
}

// checkPlainSystemFiles reports a plain directory without its data dictionary or its system tablespace.
func checkPlainSystemFiles(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	for _, name := range m.MissingSystemFiles() {
		p := check.New("LWW060", m.Name, m.File(m.In(name), "missing"),
			"%s is missing, so no server can open the tables. Look for it on the host, and in the option files.", name)
		found = append(found, p.With(check.BlocksStart|ondisk.NoTables).Because("%s is missing", name))
	}
	return found
}

// checkPlainRedoLog reports a plain directory without the directory of its redo log.
func checkPlainRedoLog(_ *state.Membership, m *ondisk.Model) check.Problems {
	if m.HasRedoDirectory() {
		return nil
	}
	p := check.New("LWW060", m.Name, m.File(m.In("#innodb_redo"), "missing"), "#innodb_redo is missing, so the server refuses to start. "+
		"Look for it where innodb_log_group_home_dir points. After a crash, a start with an empty one loses changes and can corrupt tables.")
	return check.Problems{p.With(check.NeedsFix).Refuses(innodb.NoRedo).LossUnknown("the redo log of " + m.Name + " is missing")}
}

// checkSystemTablespaces reports a directory that has both ibdata and ibdata1.
func checkSystemTablespaces(_ *state.Membership, m *ondisk.Model) check.Problems {
	var found []analyze.Evidence
	lsn := map[string]uint64{}
	for _, name := range []string{"ibdata", "ibdata1"} {
		n, ok := m.FlushLSN(name)
		if !ok {
			return nil
		}
		lsn[name] = n
		found = append(found, m.At(parse.Span{File: m.In(name), Offset: 26, Length: 8, Field: "flush-lsn"}, fmt.Sprint(n))...)
	}
	live := path.Base(m.Redo.System)
	return check.Problems{check.New("LWW050", m.Name, found,
		"There are two system tablespaces: ibdata with flush LSN %d and ibdata1 with %d. "+
			"The redo log's checkpoint is %d, so %s is in use and the other is a leftover. "+
			"Start the server with --innodb-data-file-path=%s:10M:autoextend.",
		lsn["ibdata"], lsn["ibdata1"], m.Redo.Checkpoint, live, live)}
}
