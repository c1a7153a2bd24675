package journal

import (
	"bytes"
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

// samples were written by systemd 257, with a line that is long enough to be compressed. Beside each is the output of
// journalctl --all --utc --output=short-iso --unit=mariadb.
var samples = []string{"testdata/compact-zstd", "testdata/regular-lz4", "testdata/regular-xz"}

func read(data []byte, units ...string) (string, error) {
	f, err := Open(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return "", err
	}
	text, err := io.ReadAll(f.Messages(units))
	return string(text), err
}

func TestMessagesEqualThoseOfJournalctl(t *testing.T) {
	for _, name := range samples {
		data := fixtures.Gunzip(t, name+".journal.gz")
		for _, unit := range []string{"mariadb.service", "maria*.service"} {
			text, err := read(data, unit)
			require.NoError(t, err)
			assert.Equal(t, string(fixtures.Gunzip(t, name+".txt.gz")), text, name)
		}

		text, err := read(data, "incus.service")
		require.NoError(t, err)
		assert.Empty(t, text)
	}
}

func TestDamageIsReported(t *testing.T) {
	data := fixtures.Gunzip(t, samples[0]+".journal.gz")

	_, err := read(data[:bytes.Index(data, []byte("line 20"))], "mariadb.service")
	assert.ErrorIs(t, err, errDamaged)

	data[atIncompatible+1] = 1
	_, err = read(data, "mariadb.service")
	assert.ErrorContains(t, err, "newer")

	_, err = read([]byte("a text"), "mariadb.service")
	assert.Error(t, err)
}

func FuzzMessages(f *testing.F) {
	for _, name := range samples {
		f.Add(bytes.TrimRight(fixtures.Gunzip(f, name+".journal.gz"), "\x00"))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		if text, err := read(data, "*"); err == nil && text != "" {
			assert.Equal(t, byte('\n'), text[len(text)-1])
		}
	})
}
