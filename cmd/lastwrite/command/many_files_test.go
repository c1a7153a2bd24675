package command_test

import (
	"archive/tar"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestManyUnrelatedFiles counts allocated bytes, which unlike time do not depend on other load.
func TestManyUnrelatedFiles(t *testing.T) {
	fixtures.FullTier(t)
	const files = 100_001
	var archive bytes.Buffer
	w := tar.NewWriter(&archive)
	for i := range files {
		content := fmt.Appendf(nil, "line %d\n", i)[:i%2*5]
		require.NoError(t, w.WriteHeader(&tar.Header{Name: fmt.Sprintf("d%d/f%d.txt", i/1000, i), Mode: 0o644, Size: int64(len(content))}))
		_, err := w.Write(content)
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	name := filepath.Join(t.TempDir(), "many.tar")
	require.NoError(t, os.WriteFile(name, archive.Bytes(), 0o600))

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	stdout, stderr, status := run(0, "analyze", name)
	runtime.ReadMemStats(&after)
	assert.Equal(t, invocation.ExitIncomplete, status)
	assert.Contains(t, stdout+stderr, "100000")
	assert.Less(t, (after.TotalAlloc-before.TotalAlloc)/files, uint64(16<<10), "bytes for each file")
}
