package galera

import (
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
)

// blanks is a line that does not end.
type blanks struct{}

func (blanks) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = ' '
	}
	return len(p), nil
}

// TestFailedTransfer: the donor's log says why, the joiner's only that.
func TestFailedTransfer(t *testing.T) {
	const failed = "2026-12-17 15:43:04 0 [Warning] WSREP: 0.0 (n1): State transfer to 2.0 (n3) failed: No message of desired type\n"
	log := func(text string) func(*model) {
		return func(m *model) {
			j, err := readJournal(strings.NewReader(text), "error.log")
			require.NoError(t, err)
			m.Log = j
		}
	}
	common := slices.Concat(members("n1", "n2"), writes("w", 20))
	clusters := judged(t, analyze.Options{},
		node(t, "n1", 1, common).with(log("2026-12-17 15:43:04 5 [Warning] WSREP: Cert index preload first seqno 26 not found from gcache (min available: 27)\n"+failed)),
		node(t, "n2", 1, common).with(log(failed)))
	analyzetest.AssertFound(t, clusters, analyzetest.Want{ID: "LWG056", File: "error.log", Says: "no longer had seqno 26"})
	require.Len(t, clusters[0].Timeline, 1)
	assert.Equal(t, "fails as the donor for n3", clusters[0].Timeline[0].Text)
}

// TestJournalWithoutLines: a line of 1 GiB is neither kept nor a reason to
// forget what is around it.
func TestJournalWithoutLines(t *testing.T) {
	fixtures.FullTier(t) // reads 1 GiB
	const view = "2026-11-21 23:50:00 0 [Note] WSREP: Server status change initialized -> joined\n" +
		"2026-11-21 23:50:00 0 [Note] WSREP: New COMPONENT: primary = no, bootstrap = no, my_idx = 0, memb_num = 1\n"
	in := io.MultiReader(strings.NewReader("2026-11-21 23:50:00 0 [Note] WSREP: "), io.LimitReader(blanks{}, 1<<30), strings.NewReader("\n"+view))
	j, err := readJournal(in, "error.log")
	require.NoError(t, err)
	assert.Equal(t, "error.log", j.File)
	assert.NotNil(t, j.LostQuorum)
}
