package plain_test

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"io"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// wide is a text as PowerShell 5 writes it, without the mark at its beginning.
func wide(text string) string {
	var b strings.Builder
	for _, c := range utf16.Encode([]rune(text)) {
		b.WriteByte(byte(c))
		b.WriteByte(byte(c >> 8))
	}
	return b.String()
}

func swapped(text string) string {
	b := []byte(text)
	for i := 0; i+1 < len(b); i += 2 {
		b[i], b[i+1] = b[i+1], b[i]
	}
	return string(b)
}

func packed(t *testing.T, text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	_, err := io.WriteString(w, text)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	return b.String()
}

func TestNewReader(t *testing.T) {
	const text = "seqno:   238\r\nsafe_to_bootstrap: 0 (größer)\r\n"
	for name, given := range map[string]string{
		"as it is": text, "a mark before UTF-8": "\xef\xbb\xbf" + text, "compressed": packed(t, text), "compressed UTF-16": packed(t, "\xff\xfe"+wide(text)),
		"UTF-16 with a mark": "\xff\xfe" + wide(text), "the other order": swapped("\xff\xfe" + wide(text)),
	} {
		got, err := io.ReadAll(plain.NewReader(strings.NewReader(given)))
		require.NoError(t, err, name)
		assert.Equal(t, text, string(got), name)
	}
	for _, other := range []string{"", "a", "\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00", "\x1f\x8bno gzip"} {
		_, err := io.ReadAll(plain.NewReader(strings.NewReader(other)))
		require.NoError(t, err, "%q", other)
	}
}

func TestRefusal(t *testing.T) {
	const (
		text     = "# GALERA saved state\nseqno:   238\n"
		position = "WSREP: Recovered position: 63162fcd-e604-11f1-b617-1e0bf65a9bc5:"
		mail     = "Subject: db3,\n at last\nMIME-Version: 1.0\n\nc2Vxbm86IDIzOAo=\n"
	)
	refusal := func(given string) error {
		decoded, err := io.ReadAll(plain.NewReader(strings.NewReader(given)))
		require.NoError(t, err)
		return plain.Refusal(decoded)
	}

	for given, cause := range map[string]string{
		strings.ReplaceAll(text, "\n", "\r"):     "carriage returns",
		wide(text):                               "byte order mark",
		swapped(wide(text)):                      "byte order mark",
		"\xff\xfe" + wide(text) + text:           "another encoding",
		"\xff\xfe" + wide(text) + " " + text:     "another encoding",
		"\xff\xfe" + wide(text) + position:       "another encoding",
		"\xff\xfe" + wide(text) + " " + position: "another encoding",
		mail:                                     "saved mail",
		`{\rtf1 ` + text:                         "Rich Text",
		"<div>" + text:                           "HTML",
		position + "1\xa0238\n":                  "no number",
		position + "<tel:238|238>\n":             "no number",
	} {
		assert.ErrorContains(t, refusal(given), cause, "%q", given)
	}

	for _, given := range []string{
		"", text, "# St\xf6rfall\n" + text, "\xff\xfe" + wide("事故\r\n"+text), "10%\r100%\ndone\n", position + "238<br>\n",
		"Subject: db3\n\n" + text, "2026-03-01 4:00:01 2 [ERROR] Query: INSERT INTO mails VALUES ('\n" + mail,
	} {
		assert.NoError(t, refusal(given), "%q", given)
	}
}

func TestIsText(t *testing.T) {
	for given, want := range map[string]bool{
		"": true, "seqno: 238\n": true, "\x1b[1mdb1\x1b[0m\a\r\n": true, "seqno: 238\x00\n": true, "größer": true,
		strings.Repeat("\x00", 5000) + "2026-12-24": true, "SQLite format 3\x00\x10\x00\x01\x01": false, "\x00\x00\x00\x01\x02": false,
		"n1/open-1" + strings.Repeat("\x00", 248) + "ustar\x00": false,
	} {
		in := bufio.NewReader(strings.NewReader(given))
		assert.Equal(t, want, plain.IsText(in), "%.20q", given)
		if rest, err := io.ReadAll(in); want {
			require.NoError(t, err)
			assert.Equal(t, strings.TrimLeft(given, "\x00"), string(rest))
		}
	}
	assert.Equal(t, "seqno\n2026", string(plain.WithoutZeros([]byte("s\x00eqno\x00\x00\x00\x002026"))))
}

func TestFold(t *testing.T) {
	for given, want := range map[string]string{
		"seqno:\u00a0\u202f–1":       "seqno:  -1",
		"seqno:\x96 1\xa0":           "seqno:\ufffd 1\ufffd", // Windows-1252
		"‘metadata1’ “x”":            "'metadata1' \"x\"",
		"ｓｅｑｎｏ：２３８":                  "seqno:238",
		"\ufeff2\u200b3\u00ad8":      "238",
		"größer, 3月, ├── und Ελλάδα": "größer, 3月, ├── und Ελλάδα",
	} {
		assert.Equal(t, want, string(plain.Fold([]byte(given))))
	}
}

func FuzzFold(f *testing.F) {
	f.Add([]byte("seqno: –1"))
	f.Add([]byte("\xff\xfes\x00e\x00"))
	f.Fuzz(func(t *testing.T, text []byte) {
		folded := plain.Fold(text)
		assert.Equal(t, string(folded), string(plain.Fold(folded)))
		got, _ := io.ReadAll(plain.NewReader(bytes.NewReader(text)))
		assert.LessOrEqual(t, len(got), max(1<<20, 1100*len(text)))
		_ = plain.Refusal(got) // it must not panic
	})
}
