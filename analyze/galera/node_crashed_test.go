package galera

import (
	"bytes"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// logAfterStop gives a node that was shut down a redo log with these mini-transactions
// after its checkpoint.
func logAfterStop(t *testing.T, files fstest.MapFS, mtrs [][]byte) {
	data := files["ib_logfile0"].Data
	old, _, _, err := innodb.ReadLog(t.Context(), []innodb.File{{Name: "ib_logfile0", At: bytes.NewReader(data), Size: int64(len(data))}}, func([]byte) {})
	require.NoError(t, err)
	log := redolog.New(old.Checkpoint, 1<<20)
	confirmed := log.Confirm(old.Checkpoint)
	for _, m := range mtrs {
		log.Append(m)
	}
	files["ib_logfile0"] = &fstest.MapFile{Data: log.File(old.Checkpoint, confirmed)}
}

// TestTablesAsCrashesLeaveThem: the same files are a loss or none, by what the redo log
// says of them.
func TestTablesAsCrashesLeaveThem(t *testing.T) {
	fixtures.FullTier(t)
	const file, logged = "t/a1.ibd", "./t/a1.ibd"
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	whole := nodes.Load(t)["node3"][file].Data
	s, ok := innodb.ReadSpace(whole)
	require.True(t, ok)
	named := redolog.FileModify(s.ID, logged)
	freed := [][]byte{named}
	for page := uint32(4); page < s.Pages; page++ {
		freed = append(freed, redolog.Free(s.ID, page))
	}
	zerosFrom := func(page int) []byte {
		data := slices.Clone(whole)
		clear(data[page*s.Physical:])
		return data
	}
	created := redolog.FileCreate(99, logged)
	for name, test := range map[string]struct {
		files map[string][]byte
		log   [][]byte
	}{
		"freed pages":       {map[string][]byte{file: zerosFrom(4)}, freed},
		"new table":         {map[string][]byte{file: zerosFrom(0)}, [][]byte{named, redolog.Init(s.ID, 0)}},
		"before its rename": {map[string][]byte{"t/old.ibd": whole}, [][]byte{redolog.FileRename(s.ID, "./t/old.ibd", logged)}},
		"within a truncate": {map[string][]byte{"t/#sql-ib9.ibd": whole, file: nil}, [][]byte{redolog.FileRename(s.ID, logged, "./t/#sql-ib9.ibd"), created, redolog.Init(99, 0)}},
	} {
		t.Run(name, func(t *testing.T) {
			dirs := nodes.Load(t)
			delete(dirs["node3"], file)
			for name, data := range test.files {
				dirs["node3"][name] = &fstest.MapFile{Data: data}
			}
			assert.NotContains(t, analysed(t, dirs, analyze.Options{}).Verdict.MostRecent, "node3")
			logAfterStop(t, dirs["node3"], test.log)
			assert.Contains(t, analysed(t, dirs, analyze.Options{}).Verdict.MostRecent, "node3")
		})
	}
}
