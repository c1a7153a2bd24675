package plans

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Drafts returns the recovery plans: one that goes on from the newest log, or, where that
// is not decided, one for every branch; and the rebuild of what is lost.
func Drafts(g *state.Group) []plan.Draft {
	if newer := lists.Where(g.Stores(), func(m *ondisk.Model) bool { return len(m.Store.NewerFormat()) > 0 }); len(newer) > 0 {
		return []plan.Draft{plan.AskForNewerProgram(state.Names(newer))}
	}
	if p, ok := askToWait(g); ok {
		return []plan.Draft{p}
	}
	if p, ok := askForMissingHalf(g); ok {
		return []plan.Draft{p}
	}
	if p, ok := askForMovedFiles(g); ok {
		return []plan.Draft{p}
	}
	if len(g.Verdict.Missing) > 0 && g.HasConfirmedLeader() {
		return []plan.Draft{askAboutAbsentMembers(g)}
	}

	var out []plan.Draft
	offer := func(m *ondisk.Model) {
		if m == nil || m.Layout != ondisk.LayoutServer || slices.ContainsFunc(out, func(p plan.Draft) bool { return p.Base == m.Name }) {
			return
		}
		if p, ok := draftRestart(g, m); ok {
			out = append(out, p)
		}
	}
	if g.Verdict.Decided {
		if p, ok := draftWithIntactTables(g); ok {
			out = append(out, p)
		} else {
			offer(g.Top())
		}
		rest := slices.Clone(g.Servers()) // equals, if no directory can be made of that one, then the next best
		slices.SortStableFunc(rest, func(a, b *ondisk.Model) int { return cmp.Or(state.Order(b, a), state.CompareIdentities(a, b)) })
		for _, m := range rest {
			if len(out) == 0 && m.Serves() && g.Top().Layout == ondisk.LayoutServer {
				offer(m)
			}
		}
	} else {
		for _, b := range g.Branches {
			offer(slices.MinFunc(rank.Best(b, state.Order), state.CompareIdentities))
		}
	}
	for _, m := range g.Nodes {
		if g.Options.Choose == m.Name {
			offer(m)
		}
	}
	served := slices.ContainsFunc(g.Servers(), (*ondisk.Model).Serves)
	switch p, ok := draftRebuild(g); {
	case ok && served:
		return append(out, p)
	case ok: // loggers alone serve nobody
		return append([]plan.Draft{p}, out...)
	case served, g.Verdict.Provisional:
	case g.HasOnlyLoggers() && (g.Source() == nil || len(lostMembers(g)) == 0):
		if p, ok := draftRebuildUnchecked(g); ok {
			return []plan.Draft{p}
		}
		return []plan.Draft{askBeforeRebuild(g)}
	case g.Source() == nil:
		return nil
	}
	return out
}

// askAboutAbsentMembers is for a cluster that has a leader. A member without a copy may be intact or even running, so only the operator can give it up.
func askAboutAbsentMembers(g *state.Group) plan.Draft {
	missing := g.Verdict.Missing
	situation := fmt.Sprintf("%s leads, and has every committed entry. %s %s %s not provided",
		g.Leader().Name, prose.Verb(len(missing), "The member", "The members"), prose.Join(missing), prose.Verb(len(missing), "was", "were"))

	d := plan.Ask("find-members", "", "not every member was analyzed").Because(situation)
	d.Preface = []analyze.Command{{Run: analyze.Task("If a member still has its data directory, collect again with its host.")}}
	d.Title.IfLost = missing
	d.Never = neverStop(g)
	return d
}

// askBeforeRebuild names what the rebuild of a data node beside loggers still needs.
func askBeforeRebuild(g *state.Group) plan.Draft {
	id := "give-the-store"
	request := "add a copy of the object store: a new data node gets its tables from there"
	switch {
	case g.Source() == nil && len(g.Stores()) > 0:
		request = "copy the whole branch of the object store again: " + g.Stores()[0].Name + " cannot rebuild a data node. " +
			"If the bucket has the same fault, restore it from a backup"
	case len(lostMembers(g)) == 0:
		id = "name-the-data-node"
		request = "analyze again with --lost IP:PORT, the Raft address of the data node: the cluster no longer lists one"
	}
	return plan.Ask(id, "Leave "+prose.Join(state.Names(g.Servers()))+" unchanged, and "+request, "loggers have no tables")
}

// draftWithIntactTables is the plan for a most advanced node whose tables may keep uncommitted
// rows: a voter with intact tables leads with its log, provided that this loses no entry.
func draftWithIntactTables(g *state.Group) (plan.Draft, bool) {
	if !g.Top().Problems.Has(ondisk.UncommittedRows) {
		return plan.Draft{}, false
	}
	intact := lists.Where(g.Servers(), func(m *ondisk.Model) bool { return m.Serves() && g.Votes(m) && !m.Problems.Has(ondisk.UncommittedRows) })
	slices.SortStableFunc(intact, func(a, b *ondisk.Model) int { return state.Order(b, a) })
	for _, m := range intact {
		if p, ok := draftRestart(g, m); ok && len(p.KnownLosses()) == 0 {
			return p, true
		}
	}
	return plan.Draft{}, false
}

// askForMissingHalf is the plan for nodes of which only one half was given: the data
// directory, or the directory of the log beside it.
func askForMissingHalf(g *state.Group) (p plan.Draft, ok bool) {
	noLog, noData := true, true
	for _, m := range g.Servers() {
		noLog = noLog && len(m.Chain) == 0 && m.RaftRows() != nil
		logAlone := !m.HasAuto && !m.Tablespaces() && m.Engine == nil
		noData = noData && len(m.Chain) > 0 && logAlone
	}
	missing, given := "the consensus log", "data directory"
	if noData {
		missing, given = "the data directory", "log"
	}
	if noLog == noData { // of no server, or of none alike
		return p, false
	}
	title := fmt.Sprintf("Do not start anything yet: copy %s of %s too", missing, prose.Join(state.Names(g.Servers())))
	search := do.OnEach(hosts(g.Servers()), do.Run{
		Text: "grep -rsE '^[[:space:]]*(datadir|log[-_]bin)' /etc/my.cnf /etc/mysql", Why: "find the data directory and the log, then " +
			"copy a directory that contains both",
	}.With(step.Reads))
	return plan.Ask("give-the-rest", title, "only the "+given+" of each node was provided", search...), true
}

// askForMovedFiles is the plan for nodes whose files of InnoDB somebody renamed or moved:
// what they hold is told once the files are back.
func askForMovedFiles(g *state.Group) (p plan.Draft, ok bool) {
	var actions []recovery.Action
	var whose []*ondisk.Model
	for _, m := range g.Servers() {
		x := m.Lacks()
		if x == nil || x.State != "missing" || x.File == m.In("mysql") { // many files begin like that folder
			continue
		}
		if from := m.Renamed(m.Data, path.Base(x.File)); from != "" {
			h := m.Host()
			actions = append(actions, do.Rename{Path: m.Place(h, from), To: m.Place(h, x.File), Why: "the file was " +
				"renamed or moved, and the server does not start without it"}.On(h))
			whose = append(whose, m)
		}
	}
	title := "Do not start anything yet: restore the moved files of " + prose.Join(state.Names(whose)) + ", and analyze new copies"
	return plan.Ask("put-back", title, "the moved files were not read", actions...), len(whose) > 0
}

// memberString is the member list as a node at its place is told it.
func memberString(g *state.Group, m *ondisk.Model) string {
	return memberList(g, g.Place0(m))
}

// memberList is the member list as the member at a place is told it.
func memberList(g *state.Group, place int) string {
	return fmt.Sprintf("%s@%d", strings.Join(lists.Map(g.Addr, g.ListedAddress), ";"), place)
}

// forceChange are the options that replace the membership of a node. Both
// values have to be given: what is not is emptied.
func forceChange(g *state.Group, info string) string {
	return recovery.Line("--raft-replication-force-change-meta=ON --raft-replication-cluster-id=%s --raft-replication-cluster-info=%s", g.ClusterID(), info)
}

// remind are the options that tell a node the members which it forgot, "" if it
// knows them. It begins in a term in which it cannot have voted before.
func remind(g *state.Group, m *ondisk.Model) string {
	if !m.Forgot() || g.Place0(m) == 0 {
		return ""
	}
	term := uint64(0)
	for _, o := range g.Servers() {
		term = max(term, o.Log.Term)
		if r := o.RaftRows(); r != nil {
			term = max(term, r.Term)
		}
	}
	return forceChange(g, memberString(g, m)) + recovery.Line(" --raft-replication-current-term=%s", fmt.Sprint(term+1))
}
