package ondisk

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
)

// blanks is a line that does not end.
type blanks struct{}

func (blanks) Read(p []byte) (int, error) {
	for i := range p {
		p[i] = ' '
	}
	return len(p), nil
}

// TestJournalWithoutLines: a line of 1 GiB is neither kept nor a reason to
// forget what is around it.
func TestJournalWithoutLines(t *testing.T) {
	fixtures.FullTier(t) // reads 1 GiB
	const view = "2026-11-21 23:50:00 0 [Note] WSREP: Server status change initialized -> joined\n" +
		"2026-11-21 23:50:00 0 [Note] WSREP: New COMPONENT: primary = no, bootstrap = no, my_idx = 0, memb_num = 1\n"
	in := io.MultiReader(strings.NewReader("2026-11-21 23:50:00 0 [Note] WSREP: "), io.LimitReader(blanks{}, 1<<30), strings.NewReader("\n"+view))
	j := readLog(t, in)
	assert.Equal(t, "error.log", j.File)
	assert.NotNil(t, j.LostQuorum)
}

// TestUnfinishedTransfer: the log tells of a transfer until a later one ends.
func TestUnfinishedTransfer(t *testing.T) {
	const began = "2026-12-23 21:42:07 0 [Note] WSREP: Running: 'wsrep_sst_rsync --role 'joiner' --address '127.0.0.1:21521' --datadir '/var/lib/mysql/''\n"
	const ended = "2026-12-23 21:42:30 2 [Note] WSREP: SST received: ab2d96f7-ff19-11f1-ae97-ba54f45b4192:81\n"
	for text, unfinished := range map[string]bool{began: true, began + ended: false, began + ended + began: true, ended: false} {
		j := readLog(t, strings.NewReader(text))
		assert.Equal(t, unfinished, j.Unfinished != nil, text)
	}
}

func readLog(t *testing.T, in io.Reader) ErrorLog {
	part := loghistory.Part{Name: "error.log", Open: func() (io.ReadCloser, error) { return io.NopCloser(in), nil }}
	history := &loghistory.History{Logs: []loghistory.Log{{Parts: []loghistory.Part{part}}}}
	log := ReadErrorLogs(history)
	require.Empty(t, history.Failures)
	return log
}
