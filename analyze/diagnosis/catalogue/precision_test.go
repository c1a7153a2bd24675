package catalogue

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// A page with several patterns cannot know the wording of the reader's line.
func TestPagesDoNotQuoteAdviceOfOnePattern(t *testing.T) {
	for _, page := range All() {
		if len(page.patterns) > 1 {
			assert.NotRegexp(t, `(message|line) (suggests|asks|recommends|advises)`, page.Meaning+page.Data+page.Next, page.ID)
		}
	}
}

// These rendered lines share words with the patterns of a page, but have another cause.
func TestSimilarWordsAreNoMatch(t *testing.T) {
	for _, tt := range []struct{ family, wrongID, line string }{
		{"galera", "pages-ahead-of-redo-log", "The log sequence number 7 in the system tablespace does not match the log sequence number 9 in the ib_logfiles!"},
		{"galera", "redo-log-damaged", "[Note] InnoDB: Log scan progressed past the checkpoint lsn 7"},
		{"galera", "tablespace-missing", "[Note] InnoDB: Tablespace 7 was not found at 'a/t.ibd', but there were no modifications either."},
		{"galera", "redo-log-missing", "[ERROR] InnoDB: redo log file 'x' exists. Creating system tablespace with existing redo log file is not recommended."},
		{"galera", "page-damaged", "[ERROR] InnoDB: The adaptive hash index is corrupted."},
		{"galera", "page-damaged", "[ERROR] Error while loading events from mysql.event. The table probably contains bad data or is corrupted"},
		{"galera", "assertion-failed", "[ERROR] [FATAL] InnoDB: Over 95 percent of the buffer pool is occupied by lock heaps"},
		{"galera", "provider-option-invalid", "[ERROR] WSREP: gcs_proto_ver value 700 is out of range [0, 255]"},
		{"manticore", "option-invalid", "WARNING: failed to parse config file 'x': y; using previous settings"},
	} {
		assert.NotNil(t, loadIndex().byID[pageKey{tt.family, tt.wrongID}], tt.wrongID)
		assert.NotEqual(t, tt.wrongID, ids(FindIn(tt.family, tt.line)), tt.line)
	}
}
