package main

import (
	"archive/tar"
	"bytes"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// tarBelow returns an archive whose names start with root, as those of tar -P do.
func tarBelow(t *testing.T, root string, files fs.FS) []byte {
	var relative, out bytes.Buffer
	w := tar.NewWriter(&relative)
	require.NoError(t, w.AddFS(files))
	require.NoError(t, w.Close())

	r := tar.NewReader(&relative)
	w = tar.NewWriter(&out)
	for h, err := r.Next(); err != io.EOF; h, err = r.Next() {
		require.NoError(t, err)
		h.Name = root + h.Name
		require.NoError(t, w.WriteHeader(h))
		_, err = io.Copy(w, r)
		require.NoError(t, err)
	}
	require.NoError(t, w.Close())
	return out.Bytes()
}

func TestAbsoluteNamesChangeNoAnswer(t *testing.T) {
	fixtures.FullTier(t)
	for family, name := range map[string]string{"manticore": "clean-stop-staggered", "wesql-synthetic": "engine-damage"} {
		nodes := os.DirFS(fixtures.Open(t, family, name).Dir)
		archive := filepath.Join(t.TempDir(), "case.tar")
		answers := func(root string) (answers []string) {
			inner := tarBelow(t, root, nodes)
			outer := tarBelow(t, root, fstest.MapFS{"nodes.tar": {Data: inner, Mode: 0o600}})
			for _, data := range [][]byte{inner, outer} {
				require.NoError(t, os.WriteFile(archive, data, 0o600))
				answers = append(answers, clustersOf(t, archive))
			}
			return answers
		}
		assert.Equal(t, answers(""), answers("/"), family)
	}
}
