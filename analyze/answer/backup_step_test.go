package answer

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// A backupCase is a plan that stops two crashed nodes, bootstraps n1, and lets n2 join.
type backupCase struct {
	analyze.Plan
	base, joiner *analyze.Node
	joinerHost   *recovery.Host
	actions      []recovery.Action
}

func newBackupCase() *backupCase {
	node := func(name string) *analyze.Node {
		return &analyze.Node{Name: name, Product: "mariadb", Bundled: true, Live: true, DataBytes: 500 << 30, Position: analyze.Position{Index: 1}}
	}
	one, two := recovery.NewHost("n1", "mariadb", "n1", "", ""), recovery.NewHost("n2", "mariadb", "n2", "", "")
	return &backupCase{
		Plan: analyze.Plan{Base: "n1", Fates: []analyze.NodeFate{{Node: "n1", Fate: analyze.FateKept}, {Node: "n2", Fate: analyze.FateKept}}},
		base: node("n1"), joiner: node("n2"), joinerHost: two,
		actions: []recovery.Action{{Op: recovery.Stop, Host: one}, {Op: recovery.Stop, Host: two}, {Op: recovery.Bootstrap, Host: one}, {Op: recovery.Start, Host: two, Later: true}},
	}
}

func (c *backupCase) procedure() analyze.Procedure {
	cluster := &analyze.Cluster{Nodes: []*analyze.Node{c.base, c.joiner}, Units: analyze.Units{Seqnos: true}}
	p := analyze.Procedure{Commands: recovery.Commands(c.actions)}
	newAssembly(cluster, &c.Plan).addBackups(&p)
	return p
}

func (c *backupCase) loseWrites() { c.Loses = []analyze.Loss{{Node: "n2"}} }

func (c *backupCase) emptyJoiner() {
	c.loseWrites()
	c.Fates[1].Fate = analyze.FateEmptied
	c.actions = slices.Insert(c.actions, 2, recovery.Action{Op: recovery.Renew, Host: c.joinerHost, Path: c.joinerHost.Data, Also: "grastate.dat"})
}

func TestBackupsAreInProportion(t *testing.T) {
	for name, test := range map[string]struct {
		change       func(*backupCase)
		first, later string // the nodes that are backed up before and after the bootstrap
	}{
		"a crash":                 {change: func(*backupCase) {}},
		"an SST to all others":    {change: func(c *backupCase) { c.Fates[1].Fate = analyze.FateResynced }, later: "n2"},
		"an SST, an unknown loss": {change: func(c *backupCase) { c.Fates[1].Fate, c.Unproven = analyze.FateResynced, "why" }, later: "n2"},
		"a loss":                  {change: (*backupCase).loseWrites, later: "n2"},
		"a loss, with a copy":     {change: func(c *backupCase) { c.loseWrites(); c.joiner.Bundled = false }},
		"an unproven history":     {change: func(c *backupCase) { c.Basis = analyze.Basis{analyze.InHistory.Of("n2").Assumed("if")} }, later: "n2"},
		"other rows":              {change: func(c *backupCase) { c.joiner.Rows.MayDiverge = true }, later: "n2"},
		"no fate":                 {change: func(c *backupCase) { c.Fates = c.Fates[:1] }, later: "n2"},
		"a reset":                 {change: func(c *backupCase) { c.Fates[1].Fate = analyze.FateReset }, later: "n2"},
		"an SST in a joint start": {change: func(c *backupCase) { c.Fates[1].IsOverwritten = true }, later: "n2"},
		"a damaged base":          {change: func(c *backupCase) { c.base.Rows.AreDamaged = true }, first: "n1", later: "n2"},
		"a replay":                {change: func(c *backupCase) { c.Replay = &analyze.Replay{} }, first: "n1"},
		"a renamed directory":     {change: func(c *backupCase) { c.emptyJoiner(); c.joinerHost.Spared = "lost+found" }},
		"a crash recovery before the rename": {change: func(c *backupCase) {
			c.emptyJoiner()
			c.joinerHost.Spared = "lost+found"
			c.actions = slices.Insert(c.actions, 2, recovery.Action{Host: c.joinerHost, Text: "recover"}.RunWith(step.Recovers|step.Irreversible))
		}},
		"no mount point":         {change: func(c *backupCase) { c.emptyJoiner(); c.actions[2].Also = "" }},
		"a possible mount point": {change: (*backupCase).emptyJoiner, later: "n2"},
		"a joiner that runs": {first: "n2", change: func(c *backupCase) {
			c.loseWrites()
			c.joiner.Observed.Running = true
			c.actions = slices.Delete(c.actions, 1, 2)
		}},
	} {
		c := newBackupCase()
		test.change(c)

		nodes, serves := map[bool]string{}, false
		for _, x := range c.procedure().Commands {
			serves = serves || x.LetsServerWrite()
			if x.IsBackup {
				nodes[serves] = x.Node
				assert.Contains(t, x.Does, "(500 GiB)", name)
			}
		}
		assert.Equal(t, []string{test.first, test.later}, []string{nodes[false], nodes[true]}, name)
	}
}

func TestPrecautionsAreOnlyAdvice(t *testing.T) {
	c := newBackupCase()
	assert.Equal(t, []string{crashRecoveryAdvice}, c.procedure().Advice)

	c.base.Live, c.joiner.Live = false, false
	assert.Empty(t, c.procedure().Advice)
}
