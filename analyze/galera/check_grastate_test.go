package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/parse/galera"
)

func TestDamagedStateFileNamesWhatHidesALine(t *testing.T) {
	const head = "version: 2.1\nuuid: " + historyA + "\n"
	for tail, cause := range map[string]string{
		"seqno: -1\nsafe_to_bootstrap: 0":        "a line that ends with LF",
		"safe_to_bootstrap: 0\nseqno: -1":        "a line that ends with LF",
		"seqno: -1\nsafe_to_bootstrap:\u00a00\n": "printable",
		"seqno: -1\n":                            "a line safe_to_bootstrap:",
	} {
		text := []byte(head + tail)
		m := node(t, "n1", 1, members("n1"), writes("w", 2)).Model
		m.State = galera.ParseState("grastate.dat", text, int64(len(text)))

		found := checks.CheckStateFiles(nil, m)

		require.NotEmpty(t, found, tail)
		assert.Equal(t, "LWG013", found[0].ID, tail)
		assert.Contains(t, found[0].Detail, cause, tail)
	}
}
