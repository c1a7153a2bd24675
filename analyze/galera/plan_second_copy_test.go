package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/startlog"
)

// copyEvents lists the steps that concern the second copy, in their order.
func copyEvents(p analyze.Plan) (events []string) {
	for _, c := range lists.Where(p.Commands, func(c analyze.Command) bool { return c.Work != nil }) {
		switch {
		case c.Work.ReadsTables:
			events = append(events, "read "+c.Node)
		case c.Work.Preserves == "/var/lib/mysql":
			events = append(events, "rename "+c.Node)
		case c.Work.Server >= analyze.Starts:
			events = append(events, "start "+c.Node)
		case c.Task() != "":
			events = append(events, "ask")
		}
	}
	return events
}

func TestASecondCopyOutlastsTheTransfers(t *testing.T) {
	large := func(m *model) { m.Sizes[m.Layout.DataFile("ibdata1")] = 500 << 30 }
	damaged := func(m *model) {
		m.Node.Observed.Log = &startlog.Excerpt{Corruptions: []startlog.Corruption{{File: "journal", DataFile: "shop/t.ibd"}}}
	}

	for name, test := range map[string]struct {
		nodes []maker
		want  []string
	}{
		"all need an SST": {
			[]maker{killedAt(t, "n1", 30), farBehind(t, "n2"), farBehind(t, "n3")},
			[]string{"start n1", "start n3", "rename n2", "start n2", "read n2"},
		},
		"one joins by IST": {
			[]maker{killedAt(t, "n1", 30), farBehind(t, "n2"), killedAt(t, "n3", 20)},
			[]string{"start n1", "start n3", "start n2"},
		},
		"another history is no substitute": {
			[]maker{killedAt(t, "n1", 30), farBehind(t, "n2"), foreignHistory(t, "n3")},
			[]string{"rename n3", "start n1", "start n3", "rename n2", "start n2", "read n2"},
		},
		"no room": {
			[]maker{killedAt(t, "n1", 30).with(large), farBehind(t, "n2").with(large).with(freeSpace(200 << 30))},
			[]string{"start n1", "read n1", "start n2"},
		},
		"no place that the SST is sure to spare": {
			[]maker{killedAt(t, "n1", 30).with(asPercona), farBehind(t, "n2").with(asPercona)},
			[]string{"start n1", "read n1", "start n2"},
		},
		"a damaged donor": {
			[]maker{killedAt(t, "n1", 30).with(damaged), farBehind(t, "n2"), farBehind(t, "n3")},
			[]string{"start n1", "rename n3", "ask", "start n3", "rename n2", "start n2", "read n2"},
		},
	} {
		assert.Equal(t, test.want, copyEvents(planFrom(t, "n1", "", test.nodes...)), name)
	}
}

func TestJoinersOfAServingNodeStartInTurn(t *testing.T) {
	nodes := crashedTogether(t)
	nodes[0] = servingTogether(t)[0]

	starts := lists.Where(judged(t, analyze.Options{}, nodes...)[0].Plans[0].Commands, func(c analyze.Command) bool { return c.Work.Server == analyze.Starts })
	require.NotEmpty(t, starts)
	for _, start := range starts {
		assert.Equal(t, analyze.OneAtATime, start.Order)
	}
}

func TestPodsWithoutKnownRoomNeedABackup(t *testing.T) {
	p := planFrom(t, "data-db-0", "kubernetes", killedAt(t, "data-db-0", 30), farBehind(t, "data-db-1"))

	at := slices.IndexFunc(p.Fates, func(f analyze.NodeFate) bool { return f.NeedsBackup })
	require.GreaterOrEqual(t, at, 0)
	assert.Equal(t, "data-db-1", p.Fates[at].Node)
}
