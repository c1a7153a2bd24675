package logline

import (
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRecords(t *testing.T) {
	long := strings.Repeat("x", 3*orderSample) + `{"log":"no record"}` + "\n"
	for text, want := range map[string]string{
		"entrypoint\n" + `{"log":"a\n\tb\n","file":"/d/mysqld-error.log"}` + "\nend":       "entrypoint\na\n\tb\nend",
		`{"log":"Shutdown complete\n","file":"/d/mysqld.post.processing.log"}` + "\nend\n": "end\n",
		`{"log":"[ERROR] disk\n","file":"/d/innobackup.prepare.log"}`:                      "[ERROR] disk\n",
		`{"MESSAGE":"of the journal"}` + "\n" + `{"seqno":7}` + "\n":                       "of the journal\n" + `{"seqno":7}` + "\n",
		"__CURSOR=s\nPRIORITY=6\nMESSAGE=a\n\n":                                            "a\n",
		long + `{"log":"a"}`:                                                               long + "a\n",
	} {
		for _, r := range []io.Reader{strings.NewReader(text), iotest.HalfReader(strings.NewReader(text))} {
			got, err := io.ReadAll(AsWritten(r))
			require.NoError(t, err)
			assert.Equal(t, want, string(got))
		}
	}
}

func FuzzAsWritten(f *testing.F) {
	f.Add([]byte("a line of text\n" + `{"log":"a\n","file":"b"}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		_, err := io.Copy(io.Discard, AsWritten(bytes.NewReader(text)))
		require.NoError(t, err)
	})
}
