package plans

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/wesql/checks"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// DraftStandalone starts a MySQL directory that never was in a cluster.
func DraftStandalone(g *state.Group, m *ondisk.Model) plan.Draft {
	options := ""
	if path.Base(m.Redo.System) == "ibdata" { // and not ibdata1, the default
		options = "--innodb-data-file-path=ibdata:10M:autoextend"
	}
	dir := &directory{group: g, model: m, base: m, done: map[string]bool{}}
	dir.copyRest()
	return plan.Draft{
		Strategy: "standalone", ID: "start", Kind: analyze.Begin, Base: m.Name, Problems: checks.AllProblems(g), Steps: dir.steps,
		Title: plan.Title{
			After: []string{"start " + m.Name + " standalone" + prose.If(options != "", " with %s", options)},
			Suffix: prose.Either(m.HasRelayLog(), ": it is or was an asynchronous replica, so its source may have later writes",
				": it is a plain MySQL server, not a cluster member"),
		},
		Nodes: []plan.Node{{Name: m.Name, Fate: analyze.FateKept}},
		Premises: []analyze.Premise{
			analyze.MembersPresent.Of("").Shown(m.Name+" belongs to no cluster", m.File(m.Data, "no consensus log")),
			analyze.NoOutsideWrites.Of("").Shown(prose.Either(m.HasRelayLog(), "its start changes no other server", "no other node has its data"),
				m.File(m.Data, "no consensus log")),
			analyze.FilesComplete.Of(m.Name).Assumed("its tables are intact; they were not checked").EndedBy("run CHECK TABLE after the start"),
			durabilityPremise(g, m),
		},
		Actions: []recovery.Action{startWith(m.Host(), options, "")},
	}
}
