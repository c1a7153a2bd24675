package isam

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestLogNames(t *testing.T) {
	const name = "./mysql/db\x00"
	for split := range len(name) {
		log := strings.Repeat("x", logPageSize-100-split) + name[:split] + "page header" + name[split:]
		for table, want := range map[string]bool{"mysql/db": true, "mysql/proc": false} {
			got, err := LogNames(strings.NewReader(log), 100, table)
			require.NoError(t, err)
			assert.Equal(t, want, got, "%s, split after %d bytes", table, split)
		}
	}
}

func FuzzCheckPages(f *testing.F) {
	index, err := os.ReadFile("testdata/whole.MAI")
	require.NoError(f, err)
	f.Add(index)
	f.Fuzz(func(t *testing.T, file []byte) {
		layout, ok := ReadLayout(file)
		if !ok {
			return
		}
		for _, isIndex := range []bool{true, false} {
			pages, err := layout.CheckPages(bytes.NewReader(file), isIndex, 1)
			require.NoError(t, err)
			assert.LessOrEqual(t, pages.Damaged, pages.Count)
		}
	})
}
