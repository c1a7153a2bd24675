package accepted

import (
	"bytes"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"github.com/lastwrite/lastwrite/kit/lists"
)

var night = time.Date(2026, 3, 14, 2, 0, 41, 0, time.UTC)

func read(t *testing.T, text string) Facts {
	facts, err := Read(strings.NewReader(text))
	require.NoError(t, err)
	return facts
}

// The stored file is the format accepted/1, which every later version has to read.
func TestTheStoredFileOpensAsEditorsSaveIt(t *testing.T) {
	stored, err := os.ReadFile("testdata/accepted-1.txt")
	require.NoError(t, err)
	facts := read(t, string(stored))
	assert.Len(t, lists.Distinct(facts, func(f Fact) Verb { return f.Verb }), 11)
	assert.True(t, facts.Has(Fact{Verb: Dropped, Kind: "table", Name: "shop.old orders", Time: night}))
	assert.True(t, facts.Has(Fact{Verb: MayEmpty, Name: "shop.cache_pages"}))
	assert.Equal(t, 17*24*time.Hour, facts.Interval("crm.sql"))

	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().Bytes(stored)
	require.NoError(t, err)
	for name, text := range map[string]string{
		"UTF-16": string(wide), "a byte order mark": "\ufeff" + string(stored), "no last newline": strings.TrimSpace(string(stored)),
		"CRLF": strings.ReplaceAll(string(stored), "\n", "\r\n"), "CR": strings.ReplaceAll(string(stored), "\n", "\r"),
		"as copied from a screen": strings.ReplaceAll(string(stored), "\n", " \t\n\u00a0   "),
	} {
		assert.Equal(t, facts, read(t, text), name)
	}
}

func TestALineAcceptsExactlyItsFact(t *testing.T) {
	for _, name := range []string{"shop.orders", "shop.*", "a b", "a\nb", `"a"`, "#1", "'a", "shop.größe", "a\xff", "a\\b", "a\u00a0b", "[", ""} {
		fact := Fact{Verb: Purged, Name: name, Time: night}
		facts := read(t, fact.String())
		assert.True(t, facts.Has(fact), name)
		assert.True(t, facts.Has(Fact{Verb: Purged, Name: name, Time: night.Add(-time.Hour)}), name)

		assert.False(t, facts.Has(Fact{Verb: Purged, Name: name, Time: night.Add(time.Minute)}), name)
		assert.False(t, facts.Has(Fact{Verb: Purged, Name: "shop.other", Time: night}), name)
		assert.False(t, facts.Has(Fact{Verb: Retired, Name: name, Time: night}), name)
	}

	facts := read(t, Fact{Verb: Unusable, Name: "shop.sql", Time: night}.String())
	assert.False(t, facts.Has(Fact{Verb: Unusable, Name: "shop.sql", Time: night.Add(-24 * time.Hour)}), "an earlier backup may rot later")
}

func TestAWrongLineAcceptsNothingAndIsNamed(t *testing.T) {
	for line, want := range map[string]string{
		"drop table shop.a 2026-03-14T02:00":    "starts with none of the words charset, dropped",
		"dropped shop.a 2026-03-14T02:00":       "must have the form dropped KIND NAME TIME",
		"dropped index shop.a 2026-03-14T02:00": "second word: database, table",
		"purged shop.a 14.03.2026":              "needs a time",
		"schedule shop.sql weekly":              "needs an interval",
		"may-empty 'shop.a'":                    "without quotes",
		"may-empty “shop.a”":                    "without quotes",
		`may-empty "shop.a`:                     "quotes or escapes",
	} {
		facts, err := Read(strings.NewReader("left-out test\n" + line + "\nleft-out demo\n"))
		require.ErrorContains(t, err, "line 2 ")
		assert.ErrorContains(t, err, want)
		assert.Len(t, facts, 2, line)
	}

	_, err := Read(bytes.NewReader(make([]byte, maxSize+1)))
	assert.ErrorContains(t, err, "4 MiB")
}

func FuzzRead(f *testing.F) {
	f.Add("dropped table \"shop.a\\n\" 2026-03-14T02:00 # why\r\nschedule a 36h\nleft-out [")
	f.Fuzz(func(t *testing.T, text string) {
		facts, _ := Read(strings.NewReader(text))
		for _, fact := range lists.Where(facts, func(f Fact) bool { return f.Verb != Schedule }) {
			assert.True(t, read(t, fact.String()).Has(fact))
		}
	})
}
