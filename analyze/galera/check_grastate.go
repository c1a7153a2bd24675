package galera

import (
	"cmp"
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// checkStateFiles compares grastate.dat and gvwstate.dat with InnoDB.
func checkStateFiles(g *comparison, m *model) (found check.Problems) {
	var damage []parse.Damage
	if m.State != nil {
		damage = append(damage, m.State.Damage...)
	}
	if m.View != nil {
		damage = append(damage, m.View.Damage...)
	}
	if len(damage) > 0 {
		found = append(found, check.New("LWG013", m.name(), damageEvidence(m, damage),
			"The text does not say what the provider makes of it: %s.", damage[0]))
	}
	if m.Condition == fresh || m.Condition == incomplete {
		return found
	}
	_, seqno, ok := m.claims()
	switch {
	case m.contradicted():
		found = append(found, m.contradictionProblem())
	case ok && m.View == nil && m.Engine.Clean:
		found = append(found, check.New("LWG002", m.name(), m.stateEvidence(),
			"The server was shut down at %s: grastate.dat holds the position, gvwstate.dat is gone, the redo log is clean.", m.reach()))
	case ok && !m.clean():
		found = append(found, check.New("LWG012", m.name(), append(m.stateEvidence(), m.uncleanEvidence()...),
			"grastate.dat says %s although the server was killed (%s). A provider that is paused, as on the donor of a state transfer or "+
				"under FLUSH TABLES WITH READ LOCK, writes its seqno and takes it back when it goes on. The file agrees with InnoDB.",
			prose.Number(seqno), m.unclean()))
	case !ok && m.State != nil && !m.State.UUID.IsZero():
		found = append(found, check.New("LWG001", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
			"grastate.dat says -1: the server was running or joining when it ended. "+
				"%s The systemd unit hands this position to the server; a bare `mariadbd --wsrep-new-cluster`, as containers run it, does "+
				"not: it makes a new group UUID, drops the write-set cache, and every other node needs a full state transfer.",
			engineSays(m)))
	}
	if m.State != nil && m.State.Size > 0 && !m.State.SafeToBootstrap {
		found = append(found, check.New("LWG003", m.name(), m.at(m.State.SafeField.Span, "0"),
			"safe_to_bootstrap is 0, so a bootstrap ends with %q.", notSafe))
	}
	return found
}

// checkLostHistory reports a complete database whose grastate.dat names no history.
func checkLostHistory(g *comparison, m *model) check.Problems {
	switch {
	case m.Condition == schemaChange:
		return check.Problems{m.schemaChangeProblem()}
	case m.Condition != stateLost || m.Backup != nil:
		return nil
	case m.State == nil:
		return check.Problems{check.New("LWG010", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
			"grastate.dat is not there, and InnoDB holds %s of the history %s. "+
				"The server treats a directory without this file as a new one: a bootstrap succeeds at once and makes a new group UUID, even "+
				"with the right --wsrep-start-position. Write the file again in a copy.", m.reach(), m.UUID).
			With(check.NeedsStateFile)}
	case m.stoppedUnnamed():
		return check.Problems{check.New("LWG009", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
			"%s. Its data may differ from that of the other nodes, and no seqno shows which is newer. "+
				"A plan that continues from it gives the cluster the new UUID %s.", prose.Sentence(m.Why), m.UUID).
			With(check.NeedsStateFile).
			LossUnknown("the nodes ran under the zero UUID, so their data may differ")}
	case m.unnamed():
		return check.Problems{check.New("LWG009", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
			"%s. Since then the history has no name, and the nodes may differ in what they wrote before. "+
				"The position %s counts from there.", prose.Sentence(m.Why), prose.Number(m.Span.Lower)).
			With(check.NeedsStateFile).
			LossUnknown("what only other nodes had when the containers last found each other, because nobody compared their data")}
	}
	p := check.New("LWG009", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
		"grastate.dat names no history, but InnoDB holds %s of %s. This happens in a schema change, in a state transfer, and on a "+
			"node that is found inconsistent; nothing here tells which it was. "+
			"Compare its tables with those of another node before its data is used.", m.reach(), m.UUID)
	if len(g.usable()) == 1 {
		p = p.LossUnknown("grastate.dat names no history, as in a state transfer that broke off, so this may be an incomplete copy")
	}
	return check.Problems{p.With(check.NeedsStateFile)}
}

func (m *model) schemaChangeProblem() check.Problem {
	return check.New("LWG008", m.name(), append(m.stateEvidence(), m.positionEvidence()...),
		"%s. While it ran, the provider kept the zero UUID in grastate.dat. "+
			"The data is complete up to %s; the statement itself%s may have taken effect on some nodes and not on others (of two nodes, "+
			"one was seen to have done a DROP TABLE). Neither the position nor an incremental transfer shows or repairs that. "+
			"Compare the table definitions of all nodes before applications write (SHOW CREATE TABLE, information_schema.COLUMNS), or "+
			"give the others a full state transfer, and issue the statement again where it is missing. "+
			"A bootstrap of the directory as it is makes a new group UUID, even with the right --wsrep-start-position, and every other "+
			"node needs a full state transfer: write UUID and seqno back into a copy first.",
		prose.Sentence(m.Why), m.reach(), m.pending()).
		With(check.NeedsStateFile)
}

// pending names the statement that was running, as far as the cache tells.
func (m *model) pending() string {
	e, ok := m.nextSchemaChange()
	if !ok || !m.Engine.Exact {
		return ""
	}
	return fmt.Sprintf(" (%s, a write set of %d bytes)", prose.Seqno(e.Seqno), e.Size)
}

// contradictionProblem describes a grastate.dat that states another position than InnoDB.
func (m *model) contradictionProblem() check.Problem {
	u, seqno, ok := m.claims()
	var text string
	switch {
	case !ok:
		text = fmt.Sprintf("grastate.dat names the history %s, InnoDB %s. A bootstrap that fails, or one of a directory without its state file, writes a new UUID before InnoDB is opened.", m.State.UUID, m.Engine.UUID)
	case m.Engine.Exact && u != m.Engine.UUID:
		text = fmt.Sprintf("grastate.dat says %s:%d, InnoDB %s:%d: these files do not belong together.", u, seqno, m.Engine.UUID, m.Engine.Seqno)
	default:
		text = fmt.Sprintf("grastate.dat says %s, InnoDB %s.", prose.Seqno(seqno), m.reach())
	}
	if ok && (m.View != nil || !m.Engine.Clean) {
		text += fmt.Sprintf(" The server did not stop cleanly (%s), so it cannot have written this number: somebody typed it, or the file comes from elsewhere.", m.unclean())
	}
	if ok {
		text += fmt.Sprintf(" A start believes the file: the cluster would go on at %s", prose.Seqno(seqno+1))
		if m.Cache != nil && m.Cache.First > 0 && m.dropsCache() {
			text += " and the write-set cache would be discarded"
		}
		text += "."
	}
	return check.New("LWG011", m.name(), append(m.stateEvidence(), m.positionEvidence()...), "%s", text).
		With(check.NeedsStateFile)
}

// sources are the names for people of what a position comes from.
var sources = map[string]string{
	string(innodb.FromPages): "its pages", string(innodb.FromDoublewrite): "the doublewrite area", string(innodb.FromRedo): "the redo log",
	string(innodb.FromUndo): "a prepared transaction", "grastate": "grastate.dat", "transfer": "a state transfer", "log": "the server's log",
	"cache": "a commit that the write-set cache proves",
}

// origin says where a position comes from: a backup's is in a file that has a name.
func origin(of string) string { return cmp.Or(sources[of], of) }

// engineSays is what is known of the position instead.
func engineSays(m *model) string {
	switch {
	case m.Engine.Exact:
		return fmt.Sprintf("InnoDB says %s (from %s).", m.reach(), origin(m.Engine.From))
	case m.Span.Known:
		return fmt.Sprintf("What is left says %s; the lower bound comes from %s.", m.reach(), origin(m.Span.Because))
	}
	return fmt.Sprintf("InnoDB cannot be asked; other files say %s.", m.reach())
}

// unclean says what shows that the server was killed.
func (m *model) unclean() string {
	var signs []string
	if m.View != nil {
		signs = append(signs, path.Base(m.View.File)+" is there")
	}
	if !m.Engine.Clean {
		signs = append(signs, "the redo log is not clean")
	}
	for _, name := range []string{"tc.log", "ibtmp1", "ddl_recovery.log"} {
		if m.Has(m.Layout.data(name)) {
			signs = append(signs, name+" is left")
		}
	}
	return prose.Join(signs)
}

func (m *model) uncleanEvidence() []analyze.Evidence {
	if m.View != nil {
		return m.at(m.View.ViewIDField.Span, m.View.ViewIDField.Raw)
	}
	return m.whole(m.Layout.data("ib_logfile0"), "not clean")
}
