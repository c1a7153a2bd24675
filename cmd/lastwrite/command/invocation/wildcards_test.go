package invocation

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestExpandWildcards(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "copies [old]")
	below := func(name string) string { return filepath.Join(dir, name) }
	for _, name := range []string{"db2", "db1", "notes"} {
		require.NoError(t, os.MkdirAll(below(name), 0o700))
	}
	got, err := expandWildcards([]string{below("db?") + "/", "-", "a=" + below("n*"), "missing"})
	require.NoError(t, err)
	assert.Equal(t, []string{below("db1"), below("db2"), "-", "a=" + below("notes"), "missing"}, got)

	_, err = expandWildcards([]string{below("*.tar")})
	assert.ErrorContains(t, err, "no file matches")
}
