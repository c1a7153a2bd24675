package ondisk

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/loghistory"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

const loggedHistory = "ab2d96f7-ff19-11f1-ae97-ba54f45b4192"

// loggedRun is a run in a cluster, on a day of December.
func loggedRun(day, first, last int) string {
	note := fmt.Sprintf("2026-12-%02d 10:00:00 0 [Note] ", day)
	return note + "Starting MariaDB 10.11.9-MariaDB source revision 0 as process 1\n" +
		fmt.Sprintf("%sWSREP: Found saved state: %s:%d, safe_to_bootstrap: 0\n", note, loggedHistory, first) +
		fmt.Sprintf("%sWSREP: Server n%d connected to cluster at position %s:%d with ID %[3]s\n", note, day, loggedHistory, first) +
		fmt.Sprintf("%sWSREP: Shifting OPEN -> CLOSED (TO: %d)\n", note, last)
}

func readFiles(files map[string]string) ErrorLog {
	fsys := fstest.MapFS{}
	for name, text := range files {
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
	}
	return ReadErrorLogs(loghistory.Find(loghistory.Node{FS: fsys, Dir: "."}, loghistory.Places{Dirs: []string{"."}, IsLog: serverlog.Named}))
}

func TestCoverage(t *testing.T) {
	history, _ := galera.ParseUUID(loggedHistory)
	covered := func(log ErrorLog) (seqnos []uint64) {
		for _, seqno := range []uint64{5, 15, 25, 35, 45} {
			if log.Covers(history, seqno) {
				seqnos = append(seqnos, seqno)
			}
		}
		return seqnos
	}
	first, second, third := loggedRun(1, 10, 20), loggedRun(2, 20, 30), loggedRun(3, 30, 40)

	assert.Equal(t, []uint64{15, 25, 35}, covered(readFiles(map[string]string{"error.log.2": first, "error.log.1": second, "error.log": third})))
	assert.Equal(t, []uint64{15, 35}, covered(readFiles(map[string]string{"error.log.2": first, "error.log": third})), "a file is missing")
	assert.Empty(t, covered(readFiles(map[string]string{"error.log": ""})))
	assert.Empty(t, covered(readFiles(map[string]string{"error.log": "2026-12-01 10:00:00 7 [Warning] Aborted connection 7\n"})))

	log := readFiles(map[string]string{"error.log": first})
	assert.False(t, log.Covers(galera.UUID{1}, 15), "another history")

	stored := ErrorLog{File: "error.log"}
	stored.assumeCoverage()
	assert.Len(t, covered(stored), 5, "a bundle without coverage keeps its answer")
}

func TestLogsInSeveralPlacesAreOrderedByTime(t *testing.T) {
	recovery := "2026-12-09T10:00:00+00:00 n1 sh[5]: WSREP: Recovered position " + loggedHistory + ":30\n"
	log := readFiles(map[string]string{"z.err": loggedRun(1, 10, 20), "error.log": loggedRun(2, 20, 30), "journal.txt": recovery})

	assert.Equal(t, "n2", log.Name)
	assert.Equal(t, []string{"journal.txt", "z.err", "error.log"}, log.Coverage.Files)
}

// TestOldFilesKeepWhatLasts: an IST in a file that is only skimmed does not pass for an SST, which would end the writes.
func TestOldFilesKeepWhatLasts(t *testing.T) {
	const note = "2026-12-02 10:00:00 0 [Note] "
	alone := note + "Starting MariaDB 10.11.9-MariaDB source revision 0 as process 1\n" + note + "/usr/sbin/mariadbd: ready for connections.\n"
	ist := loggedRun(2, 20, 30) + note + "WSREP: State transfer required: \n\tGroup state: " + loggedHistory + ":25\n\tLocal state: " + loggedHistory + ":20\n" +
		note + "WSREP: SST received: " + loggedHistory + ":20\n"
	noise := strings.Repeat("2026-12-03 10:00:00 7 [Warning] Aborted connection 7\n", 100_000)

	log := readFiles(map[string]string{"error.log.1": loggedRun(1, 10, 20) + alone + ist, "error.log": noise})
	require.NotNil(t, log.Unreplicated)
	assert.Equal(t, "error.log.1", log.Unreplicated.File)
	assert.Nil(t, log.LastSST)
}
