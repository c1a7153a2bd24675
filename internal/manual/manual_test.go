package manual_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/docs"
	"github.com/lastwrite/lastwrite/internal/manual"
)

func TestNamesAreSortedAndUnique(t *testing.T) {
	names := manual.Names()
	assert.True(t, slices.IsSorted(names))
	assert.Len(t, slices.Compact(slices.Clone(names)), len(names))
	assert.NotContains(t, names, manual.Contents)
}

func TestGuidesAreShort(t *testing.T) {
	transcript := regexp.MustCompile("(?s)```(text|console)\n.*?```")
	for _, name := range []string{"recovery/README.md", "verify-nightly.md", "restore-backup.md", "send-ticket.md", "get-rows-back.md"} {
		page, err := docs.FS.ReadFile(name)
		require.NoError(t, err)
		assert.LessOrEqual(t, len(strings.Fields(transcript.ReplaceAllString(string(page), ""))), 520, "%s: move the corner cases to the reference", name)
	}
}
