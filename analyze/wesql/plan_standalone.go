package wesql

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// draftStandalone starts a MySQL directory that never was in a cluster.
func draftStandalone(g *group, m *model) plan.Draft {
	options := ""
	if path.Base(m.Redo.System) == "ibdata" { // and not ibdata1, the default
		options = "--innodb-data-file-path=ibdata:10M:autoextend"
	}
	dir := &directory{group: g, model: m, base: m, done: map[string]bool{}}
	dir.copyRest()
	return plan.Draft{
		Strategy: "standalone", ID: "start", Kind: analyze.Begin, Base: m.Name, Problems: g.allProblems(), Steps: dir.steps,
		Title: plan.Title{
			After: []string{"start " + m.Name + " standalone" + prose.If(options != "", " with %s", options)},
			Suffix: prose.Either(m.hasRelayLog(), ": it is or was an asynchronous replica, so its source may have later writes",
				": it is a plain MySQL server, not a cluster member"),
		},
		Nodes: []plan.Node{{Name: m.Name, Fate: analyze.FateKept}},
		Premises: []analyze.Premise{
			analyze.MembersPresent.Of("").Shown(m.Name+" belongs to no cluster", m.file(m.Data, "no consensus log")),
			analyze.NoOutsideWrites.Of("").Shown(prose.Either(m.hasRelayLog(), "its start changes no other server", "no other node has its data"),
				m.file(m.Data, "no consensus log")),
			analyze.FilesComplete.Of(m.Name).Assumed("its tables are intact; they were not checked").EndedBy("run CHECK TABLE after the start"),
			g.durabilityPremise(m),
		},
		Actions: []recovery.Action{startWith(m.host(), options, "")},
	}
}
