package pipeline

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestNoPlanStartsAFormerDirectory(t *testing.T) {
	former := &analyze.Node{Name: "old"}
	former.Observed.Facts = &nodestate.Facts{Storage: &nodestate.Storage{Path: "/var/lib/mysql", ServerPath: "/srv/mysql"}}
	plan := func(base string, fate analyze.Fate) analyze.Plan {
		return analyze.Plan{Base: base, Kind: analyze.Begin, Fates: []analyze.NodeFate{{Node: "old", Fate: fate}}, Commands: []analyze.Command{{Run: "galera_new_cluster"}}}
	}
	for name, tt := range map[string]struct {
		plans []analyze.Plan
		want  analyze.AnswerKind
	}{
		"it is the base":              {[]analyze.Plan{plan("old", analyze.FateKept)}, analyze.Wait},
		"it stands for its host":      {[]analyze.Plan{plan("n1", analyze.FateEmptied)}, analyze.Wait},
		"another plan leaves it idle": {[]analyze.Plan{plan("n1", analyze.FateKept), plan("n1", analyze.FateUnused)}, analyze.Begin},
	} {
		c := analyze.Cluster{Nodes: []*analyze.Node{former, {Name: "n1"}}, Plans: tt.plans}
		withoutFormerDirectories(&c)
		require.Len(t, c.Plans, 1, name)
		assert.Equal(t, tt.want, c.Plans[0].Kind, name)
		assert.Equal(t, tt.want == analyze.Wait, c.Plans[0].Commands[0].Task() != "", name)
		assert.Equal(t, tt.want == analyze.Wait, c.Plans[0].Unproven != "", name)
	}
}
