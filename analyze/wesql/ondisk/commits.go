package ondisk

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A transaction has the same number in InnoDB and in the consensus log of the
// node that led. InnoDB prepares it first, then the log gets it, and InnoDB commits
// it once a majority has it. After a crash a leader rolls back what is prepared
// and not in its log, and takes all that is in its log and not prepared for
// committed: nothing of that is applied again (wesql/wesql
// sql/consensus_recovery_manager.cc reconstruct_binlog_trx_list,
// plugin/raft_replication/consensus_state_process.cc). So it does not notice that
// tables and log are of different times.

// crashedLeader reports whether a start takes the node for a leader that
// crashed.
func (m *Model) crashedLeader() bool { return m.led() && m.Log.InUse && !m.Logger() }

// WroteLastTerm reports whether the node led in the last term of its log, as far
// as InnoDB tells exactly.
func (m *Model) WroteLastTerm() bool {
	r := m.RaftRows()
	return m.led() && r.From == "innodb" && r.LastLeaderTerm == m.Log.Term && m.Redo.Rows != nil
}

// Unlogged returns the numbers of the transactions that InnoDB committed after the
// last one in the log: the log lost its end, or its copy is older than that of the
// tables.
func (m *Model) Unlogged() []uint64 {
	if !m.WroteLastTerm() || len(m.xids) == 0 {
		return nil
	}
	var out []uint64
	for _, t := range slices.Backward(m.Redo.Transactions) {
		if _, logged := m.xids[t.Number]; logged {
			break
		}
		if t.Ended {
			out = append(out, t.Number)
		}
	}
	return out
}

// Recovers reports whether the log of a node has every transaction that another
// one committed and lost from its own log. Nobody was told that any other one was
// committed.
func (m *Model) Recovers(lost *Model) bool {
	numbers := lost.Unlogged()
	return len(numbers) > 0 && m.Log.Term == lost.Log.Term && !slices.ContainsFunc(numbers, func(n uint64) bool { return m.xids[n] == 0 })
}

// Unapplied returns the entries that the tables lack although the log has them,
// and that no start applies: the tables are older than the log. 0 and 0: there are
// none.
func (m *Model) Unapplied() (from, to uint64) {
	r := m.RaftRows()
	switch {
	case m.Redo.Missing > 0:
		return m.Redo.Missing, m.Log.Index
	case !m.crashedLeader() || r.From != "innodb" || m.Redo.Rows == nil && !m.Redo.Clean:
		return 0, 0
	case r.StartApplyIndex > 0 || r.Term >= m.Log.Term: // applying begins there, or the row is as new as the log
		return 0, 0
	}
	for i := range m.Runs { // the server writes the row before the first entry of a term
		if x := &m.Runs[i]; x.Term > r.Term {
			return x.First, m.Log.Index
		}
	}
	return 0, 0
}

// findMissing looks for the newest transactions of the last term in InnoDB, which
// has them all if its files are as new as the log.
func (m *Model) findMissing() error {
	elsewhere := m.Serverless() || m.Engine != nil && m.Engine.UserTables // smartengine has tables too
	if elsewhere || !m.crashedLeader() || !m.WroteLastTerm() || len(m.Redo.Transactions) == 0 {
		return nil
	}
	known := map[uint64]bool{}
	for _, t := range m.Redo.Transactions {
		known[t.Number] = true
	}
	var newest, last, reached uint64
	for number, index := range m.xids {
		if index > last || index == last && number > newest {
			newest, last = number, index
		}
		if known[number] {
			reached = max(reached, index)
		}
	}
	if reached == 0 || reached == last {
		return nil
	}
	for _, name := range m.Below(m.Data) { // it can be older than the redo log
		if base := path.Base(name); !strings.HasPrefix(base, "undo_") && !strings.HasSuffix(base, ".ibu") {
			continue
		}
		in, err := m.FS.Open(name)
		if err != nil {
			return err
		}
		found, err := innodb.InUndo(in, newest)
		in.Close()
		if found || err != nil {
			return err
		}
	}
	m.Redo.Missing = reached + 1
	return nil
}
