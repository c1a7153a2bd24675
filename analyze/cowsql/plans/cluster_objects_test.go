package plans

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/cowsql/appobjects"
)

func TestOnlyChangesOfTheDiscardedSideAreLost(t *testing.T) {
	const absent = 0
	for name, tt := range map[string]struct {
		kind                string
		before, after, kept uint64
		want                analyze.ObjectEffect
	}{
		"created":                  {appobjects.Instance, absent, 1, absent, analyze.ObjectDisappears},
		"changed":                  {appobjects.Instance, 1, 2, 1, analyze.ObjectReverts},
		"deleted":                  {appobjects.Instance, 1, absent, 1, analyze.ObjectReturns},
		"changed by the kept side": {appobjects.Instance, 1, 1, 2, ""},
		"deleted by the kept side": {appobjects.Instance, 1, 1, absent, ""},
		"created by the kept side": {appobjects.Instance, absent, absent, 1, ""},
		"changed alike":            {appobjects.Instance, 1, 2, 2, ""},
		"deleted by both":          {appobjects.Instance, 1, absent, absent, ""},
		"one rowid for two rows":   {appobjects.RowKind, absent, 1, 2, analyze.ObjectDisappears},
	} {
		object := appobjects.Object{Kind: tt.kind, Name: "a"}
		state := func(content uint64) *appobjects.Inventory {
			objects := appobjects.New()
			if content != absent {
				objects.Objects[object] = content
			}
			return objects
		}
		effects := objectEffects{}
		effects.addChanges(state(tt.before), state(tt.after), state(tt.kept), true)
		assert.Equal(t, tt.want, effects[object], name)
	}
}
