package systems_test

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestLoggedCorruptionCountsUntilItIsCured(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	names := slices.Sorted(maps.Keys(nodes))
	dirs := nodes.Load(t)
	victim := dirs[names[0]]

	tables, _ := fs.Glob(victim, "[^m]*/*.ibd")
	require.NotEmpty(t, tables)
	intact := victim[tables[0]].Data
	space, _ := innodb.ReadSpace(intact)
	damaged := slices.Clone(intact)
	damaged[3*space.Physical+200] ^= 1

	blank, unused := slices.Clone(intact), slices.Concat(intact, make([]byte, 200*space.Physical))
	clear(blank[3*space.Physical:][:space.Physical])

	const at = "2030-03-01  4:00:00 0 "
	const start = at + "[Note] Starting MariaDB 10.11.19-MariaDB source revision 0 as process 7\n" + at + "[Note] WSREP: Synchronized with group\n"
	ofFile := at + "[ERROR] InnoDB: File './" + tables[0] + "' is corrupted\n"
	ofPage := at + "[ERROR] InnoDB: Failed to read page 3 from file './" + tables[0] + "': Page read from tablespace is corrupted.\n" + ofFile
	ofSpace := at + fmt.Sprintf("[ERROR] [MY-011906] [InnoDB] Database page corruption on disk or a failed file read of page "+
		"[page id: space=%d, page number=3].\n", space.ID)

	const retry = "[00] 2030-03-01 04:00:00 Database page corruption detected at page 3, retrying...\n"
	ofTransfer := strings.Repeat(retry, 9) + "[00] 2030-03-01 04:00:01 Error: failed to read page after 10 retries. File ./" + tables[0] + " seems to be corrupted.\n"

	const backup = "[00] 2030-03-01 04:10:00 completed OK!\n"
	unflushed := make([]byte, len(intact))

	run := func(log string, table []byte, running []string) *analyze.Cluster {
		victim["error.log"], victim[tables[0]] = &fstest.MapFile{Data: []byte(start + log)}, &fstest.MapFile{Data: table}
		return &analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{Running: running})[0]
	}
	for name, tt := range map[string]struct {
		log       string
		table     []byte
		isCorrupt bool
	}{
		"a damaged page":                 {ofPage, damaged, true},
		"a restart is no cure":           {ofPage + start, damaged, true},
		"MySQL names no file":            {ofSpace + start, damaged, true},
		"long before the end":            {ofPage + strings.Repeat(at+"[Note] other\n", 30_000), damaged, true},
		"no page is named":               {ofFile, intact, true},
		"no page, and a restart":         {ofFile + start, intact, false},
		"an SST or a restore":            {ofPage + ofSpace + start, intact, false},
		"reloaded while the server ran":  {ofPage, intact, false},
		"a failed transfer":              {ofTransfer + start, damaged, true},
		"a page that was being written":  {strings.Repeat(retry, 4), intact, false},
		"reloaded after the transfer":    {ofTransfer + strings.Repeat(at+"[Note] other\n", 30_000), intact, false},
		"a wiped page":                   {ofPage + backup, blank, true},
		"the reloaded table is smaller":  {strings.Replace(ofPage, "page 3", fmt.Sprint("page ", space.Pages+100), 1), unused, false},
		"the new file is not flushed":    {ofPage, unflushed, true},
		"a backup has read the new file": {ofPage + backup, unflushed, false},
		"a backup before the report":     {backup + ofPage, unflushed, true},
		"the file outranks a backup":     {ofPage + backup, damaged, true},
		"dropped":                        {strings.ReplaceAll(ofPage, ".ibd", "2.ibd"), intact, false},
	} {
		c := run(tt.log, tt.table, names)
		assert.Equal(t, tt.isCorrupt, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWX023" }), name)
	}

	victim["mariabackup.backup.log"] = &fstest.MapFile{Data: []byte(ofTransfer)}
	assert.True(t, slices.ContainsFunc(run("", damaged, names).Nodes, (*analyze.Node).HasLoggedCorruption), "only the transfer's own log has it")
	assert.False(t, slices.ContainsFunc(run("", intact, names).Nodes, (*analyze.Node).HasLoggedCorruption), "that log outlasts the repair")

	afterStop := run(ofPage, damaged, names[1:])
	assert.True(t, afterStop.Plans[0].FateOf(names[0]).IsReplaced())
	assert.Equal(t, analyze.LosesNothing, answer.Answer(afterStop, nil, "", false).Loses.Kind)
}
