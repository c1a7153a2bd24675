package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
)

// copyEvents lists the steps that concern the old files of the nodes, in their order.
func copyEvents(p analyze.Plan) (events []string) {
	for _, c := range lists.Where(p.Commands, func(c analyze.Command) bool { return c.Work != nil }) {
		switch {
		case c.Spec.Effect.Has(step.ReadsAllRows):
			events = append(events, "read "+c.Node)
		case c.Spec.Object.Preserves == "/var/lib/mysql":
			events = append(events, "rename "+c.Node)
		case c.Server() >= analyze.Starts:
			events = append(events, "start "+c.Node)
		case c.Task() != "":
			events = append(events, "ask")
		}
	}
	return events
}

func checked(m *state.Model)       { m.PageCheck = &ondisk.PageCheck{IsComplete: true} }
func partlyChecked(m *state.Model) { m.PageCheck = &ondisk.PageCheck{} }

func withOptions(options map[string]string) func(*state.Model) {
	return func(m *state.Model) { m.Node.Observed.Settings = &nodestate.Settings{Options: options} }
}

var byMariabackup = withOptions(map[string]string{"wsrep_sst_method": "mariabackup"})

func damagedPage(m *state.Model) {
	fault := ondisk.PageFault{File: "shop/t.ibd", Kind: ondisk.DamagedPages, Summary: "1 of 9 pages"}
	fault.Evidence = []parse.Damage{{Span: parse.Span{File: fault.File, Offset: 65536}, Kind: parse.BadValue}}
	m.PageCheck = &ondisk.PageCheck{IsComplete: true, Faults: []ondisk.PageFault{fault}}
}

func TestEveryDirectoryOutlastsItsTransfer(t *testing.T) {
	large := func(m *state.Model) { m.Sizes[m.Layout.DataFile("ibdata1")] = 500 << 30 }
	damaged := func(m *state.Model) {
		m.Node.Observed.Log = &startlog.Excerpt{Corruptions: []startlog.Corruption{{File: "journal", DataFile: "shop/t.ibd"}}}
	}

	for name, test := range map[string]struct {
		nodes []maker
		want  []string
	}{
		"all need an SST": {
			[]maker{killedAt(t, "n1", 30), farBehind(t, "n2"), farBehind(t, "n3")},
			[]string{"start n1", "read n1", "rename n2", "start n2", "rename n3", "start n3"},
		},
		"mariabackup checks the pages itself": {
			[]maker{killedAt(t, "n1", 30), farBehind(t, "n2").with(byMariabackup), killedAt(t, "n3", 20)},
			[]string{"start n1", "start n3", "rename n2", "start n2"},
		},
		"collect has checked the donor": {
			[]maker{killedAt(t, "n1", 30).with(checked), farBehind(t, "n2")},
			[]string{"start n1", "rename n2", "start n2"},
		},
		"collect has checked a part": {
			[]maker{killedAt(t, "n1", 30).with(partlyChecked), farBehind(t, "n2")},
			[]string{"start n1", "read n1", "rename n2", "start n2"},
		},
		"a joiner by IST can be the donor too": {
			[]maker{killedAt(t, "n1", 30), farBehind(t, "n2"), killedAt(t, "n3", 20)},
			[]string{"start n1", "start n3", "read n1, n3", "rename n2", "start n2"},
		},
		"no SST": {
			[]maker{killedAt(t, "n1", 30), killedAt(t, "n2", 20), killedAt(t, "n3", 20)},
			[]string{"start n1", "start n2, n3"},
		},
		"the best old copy stays in its place longest": {
			[]maker{killedAt(t, "n1", 30).with(checked), farBehind(t, "n2"), foreignHistory(t, "n3")},
			[]string{"rename n3", "start n1", "start n3", "rename n2", "start n2"},
		},
		"without room, the old files may be deleted": {
			[]maker{killedAt(t, "n1", 30).with(large), farBehind(t, "n2").with(large).with(byMariabackup).with(freeSpace(200 << 30))},
			[]string{"start n1", "read n1", "rename n2", "start n2"},
		},
		"a damaged donor": {
			[]maker{killedAt(t, "n1", 30).with(damaged), farBehind(t, "n2").with(byMariabackup)},
			[]string{"start n1", "ask", "read n1", "rename n2", "start n2"},
		},
		"a damaged base hands over after the IST": {
			[]maker{killedAt(t, "n1", 30).with(damagedPage), killedAt(t, "n2", 20).with(checked)},
			[]string{"start n1", "start n2", "rename n1", "start n1"},
		},
		"it leaves before any SST, and before the read of its heir": {
			[]maker{killedAt(t, "n1", 30).with(damagedPage), farBehind(t, "n2"), killedAt(t, "n3", 20)},
			[]string{"start n1", "start n3", "rename n1", "read n3", "start n1", "rename n2", "start n2"},
		},
		"it has no room for two copies": {
			[]maker{killedAt(t, "n1", 30).with(damagedPage).with(large).with(freeSpace(200 << 30)), killedAt(t, "n2", 20).with(checked)},
			[]string{"start n1", "start n2", "ask", "read n1"},
		},
		"two damaged nodes keep their tables": {
			[]maker{killedAt(t, "n1", 30).with(damagedPage), killedAt(t, "n2", 20).with(damagedPage)},
			[]string{"start n1", "start n2", "ask", "read n1", "ask", "read n2"},
		},
	} {
		assert.Equal(t, test.want, copyEvents(planFrom(t, "n1", "", test.nodes...)), name)
	}
}

func TestDonorsAreReadAfterStartsThatNoStepCanPrecede(t *testing.T) {
	for host, want := range map[string][]string{
		"kubernetes": {"start data-db-1", "read data-db-1", "start data-db-2, data-db-0", "read data-db-2"},
		"pacemaker":  {"rename data-db-0", "start data-db-1", "read data-db-1, data-db-2"},
	} {
		p := planFrom(t, "data-db-1", host, killedAt(t, "data-db-1", 30), farBehind(t, "data-db-0"), killedAt(t, "data-db-2", 20))
		assert.Equal(t, want, copyEvents(p), host)
	}
}

func TestAnIntactNodeWithAllWritesIsTheBase(t *testing.T) {
	for _, victim := range []int{0, 1} {
		nodes := []maker{killedAt(t, "n1", 30).with(checked), killedAt(t, "n2", 30).with(checked)}
		nodes[victim] = nodes[victim].with(damagedPage)

		p := judged(t, analyze.Options{}, nodes...)[0].Plans[0]
		assert.Equal(t, nodes[1-victim].Name(), p.Base)
		assert.True(t, p.FateOf(nodes[victim].Name()).IsReplaced())
	}
}

func TestJoinersOfAServingNodeStartInTurn(t *testing.T) {
	nodes := crashedTogether(t)
	nodes[0] = servingTogether(t)[0]

	starts := lists.Where(judged(t, analyze.Options{}, nodes...)[0].Plans[0].Commands, func(c analyze.Command) bool { return c.Server() == analyze.Starts })
	require.NotEmpty(t, starts)
	for _, start := range starts {
		assert.Equal(t, analyze.OneAtATime, start.Order)
	}
}

func TestFilesThatNoStepCanKeep(t *testing.T) {
	large := func(m *state.Model) { m.Sizes[m.Layout.DataFile("ibdata1")] = 500 << 30 }
	for name, test := range map[string]struct {
		change        func(*state.Model)
		isOverwritten bool
	}{
		"MariaDB":     {func(*state.Model) {}, false},
		"Percona":     {asPercona, true},
		"a full disk": {func(m *state.Model) { large(m); freeSpace(200 << 30)(m) }, true},
	} {
		p := planFrom(t, "data-db-0", "kubernetes", killedAt(t, "data-db-0", 30).with(test.change), farBehind(t, "data-db-1").with(test.change))
		assert.Equal(t, test.isOverwritten, p.TransferTo("data-db-1").IsOverwritten, name)
	}
}

func TestOnlyTheDonorIsReadIfNoOptionChoosesIt(t *testing.T) {
	for option, isKnown := range map[string]bool{"wsrep_sst_method": true, "wsrep_sst_donor": false, "wsrep_provider_options": false} {
		options := withOptions(map[string]string{option: "gmcast.segment=1"})
		p := planFrom(t, "n1", "", killedAt(t, "n1", 30).with(options), farBehind(t, "n2").with(options), killedAt(t, "n3", 20).with(options))

		read := lists.First(p.Commands, func(c analyze.Command) bool { return c.Work != nil && c.Spec.Effect.Has(step.ReadsAllRows) })
		assert.Contains(t, read.Does, "MiB")
		assert.Equal(t, isKnown, read.Spec.Traits.Has(step.IsForDonor), option)
	}
}

func TestTheServerKnowsHowFarBackItsCacheReaches(t *testing.T) {
	for seqno, fate := range map[string]analyze.Fate{"1": analyze.FateKept, "18446744073709551615": analyze.FateKept, "999": analyze.FateEmptied} {
		nodes := crashedTogether(t)
		nodes[0] = servingTogether(t)[0]
		nodes[0].Node.Observed.Facts.Reply.Values["wsrep_local_cached_downto"] = seqno

		assert.Equal(t, fate, judged(t, analyze.Options{}, nodes...)[0].Plans[0].FateOf(nodes[1].Name()), seqno)
	}
}
