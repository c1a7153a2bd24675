package text_test

import (
	"strings"
	"testing"

	"github.com/clipperhouse/displaywidth"
	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/report/text"
)

func TestWrap(t *testing.T) {
	long := strings.Repeat("x", 20)
	for given, want := range map[string][]string{
		"":                                  {""},
		"2026-03-01  4:00:01":               {"2026-03-01  4:00:01"},
		"start it with --wsrep-new-cluster": {"start it with", "--wsrep-new-cluster"},
		"a " + long + "yz b":                {"a", long, "yz b"},
		"rm -rf /" + long + "/old-* b":      {"rm -rf", "/" + long + "/old-*", "b"},
		"a" + strings.Repeat(" ", 99) + "b": {"a", "b"},
	} {
		assert.Equal(t, want, text.Wrap(given, 20), given)
	}
}

func TestWrapWordsLosesNoWord(t *testing.T) {
	words := strings.Fields(strings.Repeat("one 界界 three-and-four ", 1000))
	lines := text.WrapWords(words, 40)

	assert.Equal(t, strings.Join(words, " "), strings.Join(lines, " "))
	for _, line := range lines[:len(lines)-1] {
		assert.InDelta(t, 30, displaywidth.String(line), 10, line)
	}

	huge := strings.Repeat("x", 1<<17)
	assert.Equal(t, []string{"a", huge, "b"}, text.WrapWords([]string{"a", huge, "b"}, 40))
}
