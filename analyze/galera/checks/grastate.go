package checks

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// CheckStateFiles compares grastate.dat and gvwstate.dat with InnoDB.
func CheckStateFiles(g *state.Comparison, m *state.Model) (found check.Problems) {
	var damage []parse.Damage
	if m.State != nil && !lacksOnlyFinalNewline(m.State) {
		damage = append(damage, m.State.Faults()...)
	}
	if m.View != nil {
		damage = append(damage, m.View.Damage...)
	}
	if len(damage) > 0 {
		found = append(found, check.New("LWG013", m.Name(), state.DamageEvidence(m, damage),
			"The file is malformed, and Galera may read it differently than it looks: %s.", damage[0]))
	}
	if m.Condition == state.Fresh || m.Condition == state.Incomplete {
		return found
	}
	_, seqno, ok := m.SavedPosition()
	switch {
	case m.Contradicted():
		found = append(found, contradictionProblem(m))
	case ok && m.View == nil && m.Engine.Clean:
		found = append(found, check.New("LWG002", m.Name(), m.StateEvidence(),
			"The server shut down cleanly at %s: grastate.dat has the position, gvwstate.dat was removed, and the redo log is clean.", m.Reach()))
	case ok && !m.Clean():
		found = append(found, check.New("LWG012", m.Name(), append(m.StateEvidence(), uncleanEvidence(m)...),
			"grastate.dat has seqno %s although the server was killed (%s). "+
				"Galera writes the seqno while it is paused, for example on an SST donor or under FLUSH TABLES WITH READ LOCK. "+
				"The value agrees with InnoDB.",
			prose.Number(seqno), unclean(m)))
	case !ok && provider.HasHistory(m.State):
		found = append(found, check.New("LWG001", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
			"grastate.dat has seqno -1: the server was running or joining when it went down. %s Debian's systemd unit passes this position to the server. "+
				"A bare `mariadbd --wsrep-new-cluster`, as used in containers, does not: "+
				"it creates a new cluster UUID and discards the gcache, so every other node needs an SST.",
			engineSays(m)))
	}
	if m.State != nil && m.State.Size > 0 && !m.State.SafeToBootstrap {
		found = append(found, check.New("LWG003", m.Name(), m.At(m.State.SafeField.Span, "0"),
			"safe_to_bootstrap is 0, so a bootstrap fails with %q.", state.NotSafe))
	}
	return found
}

// checkLostHistory reports a complete database whose grastate.dat names no history.
func checkLostHistory(g *state.Comparison, m *state.Model) check.Problems {
	switch {
	case m.Condition == state.SchemaChange:
		return check.Problems{schemaChangeProblem(m)}
	case m.Condition != state.StateLost || m.Backup != nil:
		return nil
	case m.FoundNoDonor():
		return check.Problems{noDonorProblem(g, m)}
	case m.IsReinstated:
		return check.Problems{reinstatedProblem(g, m)}
	case m.State == nil:
		return check.Problems{check.New("LWG010", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
			"grastate.dat is missing, and InnoDB is at %s of cluster UUID %s. The server treats such a directory as new: "+
				"a bootstrap succeeds and creates a new cluster UUID, even with the right --wsrep-start-position. "+
				"Recreate the file first.", m.Reach(), m.HistoryName()).
			With(check.NeedsStateFile)}
	case m.StoppedUnnamed() && g.EqualsAllOthers(m):
		return check.Problems{check.New("LWG009", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
			"%s. All nodes have the same data. A plan that continues from it assigns a new cluster UUID.", prose.Sentence(m.Why)).
			With(check.NeedsStateFile)}
	case m.StoppedUnnamed():
		return check.Problems{check.New("LWG009", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
			"%s. Its data may differ from that of the other nodes, and no seqno shows which is newer. "+
				"A plan that continues from it assigns a new cluster UUID.", prose.Sentence(m.Why)).
			With(check.NeedsStateFile).
			LossUnknown("the nodes ran under the zero UUID, so their data may differ")}
	case m.Unnamed():
		return check.Problems{check.New("LWG009", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
			"%s. The cluster has run under the zero UUID since then, and the nodes may differ in their earlier writes. "+
				"The position, %s, is counted from that restart.", prose.Sentence(m.Why), m.Span.Number()).
			With(check.NeedsStateFile).
			LossUnknown("the nodes were not compared when they last restored the Primary Component, so other nodes may have had more data")}
	}
	p := check.New("LWG009", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
		"grastate.dat has the zero UUID, but InnoDB is at %s of %s. This happens during a schema change, during an SST, and after a node is found "+
			"inconsistent; the files do not show which. Compare its tables with another node's before you use its data.", m.Reach(), m.HistoryName())
	if len(g.Usable()) == 1 {
		p = p.LossUnknown("grastate.dat has the zero UUID, as after an interrupted SST, so this may be an incomplete copy")
	}
	return check.Problems{p.With(check.NeedsStateFile)}
}

func schemaChangeProblem(m *state.Model) check.Problem {
	return check.New("LWG008", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...),
		"%s. During a schema change Galera keeps the zero UUID in grastate.dat. "+
			"The data is complete up to %s, but the statement%s may have taken effect on only some nodes. "+
			"The position does not show that, and an IST does not repair it. "+
			"Before you allow writes, compare the table definitions of all nodes (SHOW CREATE TABLE, information_schema.COLUMNS) or give the others an "+
			"SST, and run the statement again if it did not take effect. Write the UUID and seqno back into grastate.dat first: "+
			"otherwise a bootstrap creates a new cluster UUID, even with the right --wsrep-start-position, and every other node needs an SST.",
		prose.Sentence(m.Why), m.Reach(), pending(m)).
		With(check.NeedsStateFile)
}

// pending names the statement that was running, as far as the cache tells.
func pending(m *state.Model) string {
	e, ok := m.NextSchemaChange()
	if !ok || !m.Engine.Exact {
		return ""
	}
	return fmt.Sprintf(" (%s, a write set of %d bytes)", prose.Seqno(e.Seqno), e.Size)
}

// contradictionProblem describes a grastate.dat that states another position than InnoDB.
func contradictionProblem(m *state.Model) check.Problem {
	u, seqno, ok := m.SavedPosition()
	var text string
	switch {
	case !ok:
		text = fmt.Sprintf("grastate.dat has cluster UUID %s, but InnoDB has %s. A failed bootstrap, or a bootstrap without grastate.dat, writes a new "+
			"UUID before InnoDB is opened.", m.State.UUID, m.Engine.UUID)
	case m.Engine.Exact && u != m.Engine.UUID:
		text = fmt.Sprintf("grastate.dat has %s:%d, but InnoDB has %s:%d: these files do not belong together.", u, seqno, m.Engine.UUID, m.Engine.Seqno)
	default:
		text = fmt.Sprintf("grastate.dat has %s, but InnoDB is at %s.", prose.Seqno(seqno), m.Reach())
	}
	if ok && (m.View != nil || !m.Engine.Clean) {
		text += fmt.Sprintf(" The server did not stop cleanly (%s), so it cannot have written this seqno: "+
			"the file was edited by hand or copied from elsewhere.", unclean(m))
	}
	if ok {
		text += fmt.Sprintf(" The server trusts the file: the cluster would continue at %s", prose.Seqno(seqno+1))
		if m.Cache != nil && m.Cache.First > 0 && m.DropsCache() {
			text += " and the gcache would be discarded"
		}
		text += "."
	}
	return check.New("LWG011", m.Name(), append(m.StateEvidence(), m.PositionEvidence()...), "%s", text).
		With(check.NeedsStateFile)
}

// sources are the names for people of what a position comes from.
var sources = map[string]string{
	string(innodb.FromPages): "its pages", string(innodb.FromDoublewrite): "the doublewrite buffer", string(innodb.FromRedo): "the redo log",
	string(innodb.FromUndo): "a prepared transaction", "grastate": "grastate.dat", "transfer": "a state transfer", "log": "the error log",
	"cache": "a commit recorded in the gcache",
}

// origin says where a position comes from: a backup's is in a file that has a name.
func origin(of string) string { return cmp.Or(sources[of], of) }

// engineSays is what is known of the position instead.
func engineSays(m *state.Model) string {
	switch {
	case m.Engine.Exact:
		return fmt.Sprintf("InnoDB is at %s (from %s).", m.Reach(), origin(m.Engine.From))
	case m.Span.Known:
		return fmt.Sprintf("The remaining files show %s; the lower bound comes from %s.", m.Reach(), origin(m.Span.Because))
	}
	return fmt.Sprintf("InnoDB's position cannot be read; other files show %s.", m.Reach())
}

// unclean says what shows that the server was killed.
func unclean(m *state.Model) string {
	var signs []string
	if m.View != nil {
		signs = append(signs, path.Base(m.View.File)+" exists")
	}
	if !m.Engine.Clean {
		signs = append(signs, "the redo log is not clean")
	}
	for _, name := range []string{"tc.log", "ibtmp1", "ddl_recovery.log"} {
		if m.Has(m.Layout.DataFile(name)) {
			signs = append(signs, name+" was left behind")
		}
	}
	return prose.Join(signs)
}

func uncleanEvidence(m *state.Model) []analyze.Evidence {
	if m.View != nil {
		return m.At(m.View.ViewIDField.Span, m.View.ViewIDField.Raw)
	}
	return m.Whole(m.Layout.DataFile("ib_logfile0"), "not clean")
}

// lacksOnlyFinalNewline reports whether grastate.dat ends in "safe_to_bootstrap: 1" without a newline, as mariadb-operator writes it
// (pkg/galera/recovery/recovery.go GaleraState.Marshal). Galera skips that line, but its default is the same.
func lacksOnlyFinalNewline(s *galera.StateFile) bool {
	isUnreadFlag := func(d parse.Damage) bool { return d.Kind == parse.Truncated && d.Got == `"safe_to_bootstrap: 1"` }
	isMissingFlag := func(d parse.Damage) bool { return d.Field == "safe_to_bootstrap" && !s.SafeField.Present }

	faults := s.Faults()
	return len(faults) == 2 && slices.ContainsFunc(faults, isUnreadFlag) && slices.ContainsFunc(faults, isMissingFlag)
}
