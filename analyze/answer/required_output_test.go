package answer_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestNothingIsSetAsideWithoutItsReplacement(t *testing.T) {
	aside := func(name string) recovery.Action { return recovery.Action{Op: recovery.SetAside, Path: "/db/" + name} }
	replace := do.ReplaceFile{Path: "/db/c", From: "n/c"}.On(nil)
	got := commandLines("incus", "n", aside("a"), recovery.Action{Op: recovery.Start}, aside("b"), replace, aside("d"))
	isGuarded := func(line string) bool { return strings.HasPrefix(line, "test -e OUT/n/c && ") }
	assert.Contains(t, got[2], "cp -a OUT/n/c ")
	assert.Equal(t, []bool{false, false, true, true, true, false}, lists.Map(got, isGuarded))
}
