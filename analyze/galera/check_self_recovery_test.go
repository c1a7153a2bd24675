package galera

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// restartedWithTableOn is a cluster that has restored its view after a crash. Only some nodes define one table.
func restartedWithTableOn(t *testing.T, names ...string) []maker {
	return lists.Map(servingTogether(t), func(m maker) maker {
		return m.with(func(m *state.Model) {
			m.Log.Restored = true
			m.Sizes[m.Layout.DataFile("mysql/db.frm")] = 1000
			if slices.Contains(names, m.Name()) {
				m.Sizes[m.Layout.DataFile("shop/orders.frm")] = 1000
			}
		})
	})
}

func TestTablesAreDoubtedWithoutProofOnlyAfterACrash(t *testing.T) {
	accused := func(nodes []maker) []string {
		found := lists.Where(judged(t, analyze.Options{}, nodes...)[0].Findings, func(f analyze.Finding) bool { return f.ID == "LWG185" })
		return lists.Map(found, func(f analyze.Finding) string { return f.Node })
	}
	assert.Equal(t, []string{"n3"}, accused(restartedWithTableOn(t, "n1", "n2")))
	assert.Empty(t, accused(restartedWithTableOn(t, "n1", "n2", "n3")))

	neverCrashed := restartedWithTableOn(t, "n1", "n2")
	for _, m := range neverCrashed {
		m.Log.Restored = false
	}
	assert.Empty(t, accused(neverCrashed))
}

func TestCopiesOfARunningClusterProveNothingAboutPastLosses(t *testing.T) {
	nodes := lists.Map(crashedTogether(t), func(m maker) maker {
		return m.with(running("")).with(func(m *state.Model) { m.Node.Running = true })
	})
	c := judged(t, analyze.Options{}, nodes...)[0]
	assert.Empty(t, c.Plans[0].Commands)
	assert.Equal(t, "nothing is discarded", answer.LossesOf(&c, &c.Plans[0]).Text, "and not that nothing is lost")
}

func TestRunningUnderTheZeroUUID(t *testing.T) {
	for _, isRestored := range []bool{true, false} { // a schema change also zeroes grastate.dat
		nodes := lists.Map(servingTogether(t), func(m maker) maker {
			return m.state(zero, -1, false).with(func(m *state.Model) {
				m.Engine.Exact = false
				m.Engine.Doubts = []ondisk.Doubt{{Text: string(innodb.LogEncrypted)}}
				m.View.Bootstrap = true
				if isRestored {
					m.Cache.UUID = galera.UUID{}
				}
			})
		})
		c := judged(t, analyze.Options{}, nodes...)[0]
		assert.Equal(t, isRestored, slices.Contains(findingIDs(c, "n1"), "LWG009"))
		assert.Equal(t, isRestored, c.Plans[0].Unproven != "")
		assert.Equal(t, isRestored, c.Plans[0].Kind != analyze.Fine)
	}
}
