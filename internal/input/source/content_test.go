package source

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/xbstream"
)

func identify(t *testing.T, file string) Content {
	t.Helper()
	tree, err := OpenFile(file, file, Options{})
	require.NoError(t, err)
	defer tree.Close()
	found, err := tree.Identify(filepath.Base(file))
	require.NoError(t, err)
	return found.Content
}

func TestIdentify(t *testing.T) {
	const message = "[00] 2026-03-14 02:00:00 Connecting to MariaDB server host: localhost\n"
	for want, content := range map[Content][]byte{
		TarContent: sampleTar(t), OtherContent: []byte(message), MixedStreamContent: []byte(strings.Repeat(message, 100) + xbstream.Magic),
		DumpContent: []byte("-- MariaDB dump 10.19\n"), LogContent: []byte("\xfebin"), EncryptedContent: []byte("Salted__"),
	} {
		for _, stored := range [][]byte{content, gzipOf(t, content)} {
			file := filepath.Join(t.TempDir(), "monday")
			require.NoError(t, os.WriteFile(file, stored, 0o600))
			assert.Equal(t, want, identify(t, file))
		}
	}
}
