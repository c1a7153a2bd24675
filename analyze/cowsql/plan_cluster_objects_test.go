package cowsql

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/format/inventory"
)

func TestOnlyChangesOfTheDiscardedSideAreLost(t *testing.T) {
	const absent = 0
	for name, tt := range map[string]struct {
		kind                string
		before, after, kept uint64
		want                analyze.ObjectEffect
	}{
		"created":                  {inventory.Instance, absent, 1, absent, analyze.ObjectDisappears},
		"changed":                  {inventory.Instance, 1, 2, 1, analyze.ObjectReverts},
		"deleted":                  {inventory.Instance, 1, absent, 1, analyze.ObjectReturns},
		"changed by the kept side": {inventory.Instance, 1, 1, 2, ""},
		"deleted by the kept side": {inventory.Instance, 1, 1, absent, ""},
		"created by the kept side": {inventory.Instance, absent, absent, 1, ""},
		"changed alike":            {inventory.Instance, 1, 2, 2, ""},
		"deleted by both":          {inventory.Instance, 1, absent, absent, ""},
		"one rowid for two rows":   {inventory.RowKind, absent, 1, 2, analyze.ObjectDisappears},
	} {
		object := inventory.Object{Kind: tt.kind, Name: "a"}
		state := func(content uint64) *inventory.Inventory {
			objects := inventory.New()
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
