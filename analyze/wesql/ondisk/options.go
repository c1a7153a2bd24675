package ondisk

import (
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// A Force is an option that is meant for one start.
type Force struct {
	Name string
	Does prose.Text
	At   parse.Span
}

func (m *Model) Forces() (out []Force) {
	add := func(set bool, at parse.Span, name, does string) {
		if set {
			out = append(out, Force{name, does, at})
		}
	}
	w := m.Conf.WeSQL
	add(w.ForceChangeMeta.V, w.ForceChangeMeta.At, "raft_replication_force_change_meta", "replaces the member list")
	add(w.ForceResetMeta.V, w.ForceResetMeta.At, "raft_replication_force_reset_meta", "resets term and apply position")
	add(w.ForceSingleMode.V, w.ForceSingleMode.At, "raft_replication_force_single_mode", "makes the node the only member")
	add(w.ForceRecoverIndex.V > 0, w.ForceRecoverIndex.At, "raft_replication_force_recover_index", "moves the apply position")
	add(w.CurrentTerm.V > 0, w.CurrentTerm.At, "raft_replication_current_term", "sets the term")
	add(w.RecoverBackup.V, w.RecoverBackup.At, "raft_replication_recover_backup", "truncates the log at the applied index")
	add(w.ArchiveRecovery.V, w.ArchiveRecovery.At, "raft_replication_archive_recovery", "continues the log from archived files")
	return out
}
