package docs_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/docs"
)

func TestNamesAreSortedAndUnique(t *testing.T) {
	names := docs.Names()
	assert.True(t, slices.IsSorted(names))
	assert.Len(t, slices.Compact(slices.Clone(names)), len(names))
	assert.NotContains(t, names, docs.Contents)
}

func TestGuidesAreShort(t *testing.T) {
	transcript := regexp.MustCompile("(?s)```(text|console)\n.*?```")
	for _, name := range []string{"recovery/README.md", "verify-nightly.md", "restore-backup.md", "send-ticket.md", "get-rows-back.md"} {
		page, err := os.ReadFile(name)
		require.NoError(t, err)
		assert.LessOrEqual(t, len(strings.Fields(transcript.ReplaceAllString(string(page), ""))), 520, "%s: move the corner cases to the reference", name)
	}
}
