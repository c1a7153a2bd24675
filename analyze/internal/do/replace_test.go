package do_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func commands(actions ...[]recovery.Action) []analyze.Command {
	return recovery.Procedure{Actions: slices.Concat(actions...)}.Commands()
}

func on(h *recovery.Host, operations ...do.Operation) []recovery.Action {
	return lists.Map(operations, func(o do.Operation) recovery.Action { return o.On(h) })
}

func TestAllCopiesPrecedeTheFirstRename(t *testing.T) {
	h := recovery.NewHost("n1", "mariadb", "n1", "", "")
	dirs := do.Replace(do.Directory{Host: h, Path: "/data", From: "n1/data"}, do.Directory{Host: h, Path: "/log", From: "n1/log"})
	require.Len(t, dirs, 2)

	got := commands(dirs, on(h, do.SetAside{Path: "/etc/a-wal"}, do.ReplaceFile{Path: "/etc/a", From: "n1/a"}))

	moves := lists.Map(got, func(c analyze.Command) bool { return c.Spec.Traits.Has(step.Moves) })
	require.Equal(t, []bool{false, false, false, true, true, true, true}, moves)
	assert.ElementsMatch(t, []string{"n1/data", "n1/log", "n1/a"}, lists.Map(got[:3], func(c analyze.Command) string { return c.Spec.Object.Takes }))
}
