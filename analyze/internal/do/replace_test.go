package do_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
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

	moves := lists.Map(got, func(c analyze.Command) bool { return c.Work.Moves })
	require.Equal(t, []bool{false, false, false, true, true, true, true}, moves)
	assert.ElementsMatch(t, []string{"n1/data", "n1/log", "n1/a"}, lists.Map(got[:3], func(c analyze.Command) string { return c.Work.Takes }))
}

// The tests of package recovery run the commands of the pairs in shells.
func TestReplacementsEqualTheReleasedPairs(t *testing.T) {
	for _, kind := range recovery.Kinds() {
		h := recovery.NewHost("n1", "mariadb", "/var/lib/docker/volumes/db1/_data", kind, "")
		source := recovery.NewHost("n2", "mariadb", "/var/lib/docker/volumes/db2/_data", kind, "")
		file := h.Data + "/a"
		aside, place := do.SetAside{Path: h.Data, Why: "old"}, do.PlaceTree{Path: h.Data, From: "n1", Why: "new"}
		clone := do.Clone{Source: source, SourcePath: source.Data, Without: []string{"auto.cnf"}, Why: "new"}
		key := do.PutBack{Path: h.Data + "/ca.key"}
		dir := do.Directory{Host: h, Path: h.Data, From: "n1", Keys: []string{"ca.key"}, AboutCopy: "new", AboutOriginal: "old"}
		cloned := dir
		cloned.From, cloned.Clone = "", clone
		first, second := do.ReplaceInParts(dir)
		start := on(source, do.Start{})

		for name, test := range map[string]struct{ stated, pair []recovery.Action }{
			"directory": {do.Replace(dir), on(h, aside, place, key)},
			"clone":     {do.Replace(cloned), on(h, aside, clone, key)},
			"in parts":  {slices.Concat(first, start, second), slices.Concat(on(h, aside), start, on(h, place, key))},
			"file": {
				on(h, do.ReplaceFile{Path: file, From: "n1/a", AboutCopy: "new", AboutOriginal: "old"}),
				on(h, do.SetAside{Path: file, Why: "old"}, do.Place{Path: file, From: "n1/a", Why: "new"}),
			},
		} {
			stop := on(h, do.Stop{})
			assert.Equal(t, recovery.Commands(slices.Concat(stop, test.pair)), commands(stop, test.stated), "%s, %s", kind, name)
		}
	}
}
