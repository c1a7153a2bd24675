package plain_test

import (
	"encoding/base64"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/plain"
)

// TestMail: a saved mail holds its text and the texts that are attached, each once.
func TestMail(t *testing.T) {
	attached := base64.StdEncoding.EncodeToString([]byte("# GALERA saved state\nseqno: 673\n"))
	mail := strings.ReplaceAll("Received: from relay\nSubject: down\nMIME-Version: 1.0\nContent-Type: multipart/mixed; boundary=\"a\"\n\n"+
		"--a\nContent-Type: multipart/alternative; boundary=\"b\"\n\n--b\nContent-Type: text/plain\nContent-Transfer-Encoding: quoted-printable\n\ndb1 =3D seqno 672\n--b\nContent-Type: text/html\n\n<p>db1 = seqno 672</p>\n--b--\n"+
		"--a\nContent-Type: application/octet-stream\nContent-Transfer-Encoding: base64\nContent-Disposition: attachment; filename=\"db2-grastate.dat\"\n\n"+attached+"\n"+
		"--a\nContent-Type: application/gzip\nContent-Transfer-Encoding: base64\nContent-Disposition: attachment; filename=\"nodes.tar.gz\"\n\nH4sIAAAAAAAAAwEAAP//AAAAAAAAAAA=\n--a--\n", "\n", "\r\n")
	text, err := io.ReadAll(plain.NewReader(strings.NewReader(mail)))
	require.NoError(t, err)
	assert.Equal(t, 1, strings.Count(string(text), "672"))
	assert.Contains(t, string(text), "==> db2-grastate.dat <==\n# GALERA saved state\nseqno: 673\n")
	assert.Contains(t, string(text), `The attachment "nodes.tar.gz" is not text`)
}

// TestNoMail: other texts stay as they are, also those that begin like a mail.
func TestNoMail(t *testing.T) {
	for _, text := range []string{
		"", "x", "Filesystem: /dev/sdb\n\nno mail\n", "Name: db1\nNode: 2\n\n\n",
		"MIME-Version: 1.0\nContent-Type: multipart/mixed\n\nwithout a boundary\n",
		"Error: " + strings.Repeat("a long line ", 10_000),
	} {
		got, err := io.ReadAll(plain.NewReader(strings.NewReader(text)))
		require.NoError(t, err)
		assert.Equal(t, text, string(got))
	}
}

func FuzzMail(f *testing.F) {
	f.Add("Subject: x\nMIME-Version: 1.0\nContent-Type: multipart/mixed; boundary=a\n\n--a\n\ntext\n--a--\n")
	f.Fuzz(func(t *testing.T, text string) {
		if strings.HasPrefix(text, "\x1f\x8b") {
			t.Skip("compressed, and most likely damaged")
		}
		_, err := io.ReadAll(plain.NewReader(strings.NewReader(text)))
		require.NoError(t, err)
	})
}
