package analyze

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/diagnosis/nodestate"
)

func TestNoPlanStartsAFormerDirectory(t *testing.T) {
	former := &Node{Name: "old"}
	former.Observed.Facts = &nodestate.Facts{Storage: &nodestate.Storage{Path: "/var/lib/mysql", ServerPath: "/srv/mysql"}}
	plan := func(base string, fate Fate) Plan {
		return Plan{Base: base, Kind: Begin, Fates: []NodeFate{{Node: "old", Fate: fate}}, Commands: []Command{{Run: "galera_new_cluster"}}}
	}
	for name, tt := range map[string]struct {
		plans []Plan
		want  AnswerKind
	}{
		"it is the base":              {[]Plan{plan("old", FateKept)}, Wait},
		"it stands for its host":      {[]Plan{plan("n1", FateEmptied)}, Wait},
		"another plan leaves it idle": {[]Plan{plan("n1", FateKept), plan("n1", FateUnused)}, Begin},
	} {
		c := Cluster{Nodes: []*Node{former, {Name: "n1"}}, Plans: tt.plans}
		c.withoutFormerDirectories()
		require.Len(t, c.Plans, 1, name)
		assert.Equal(t, tt.want, c.Plans[0].Kind, name)
		assert.Equal(t, tt.want == Wait, c.Plans[0].Commands[0].Task() != "", name)
		assert.Equal(t, tt.want == Wait, c.Plans[0].Unproven != "", name)
	}
}
