package ondisk

import (
	"encoding/binary"
	"os"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestTruncatedParts(t *testing.T) {
	const open, transactional = 25, 28 // bytes of the head that are set
	index := func(magic string, lengthsAt int, dataLength uint64, set ...int) []byte {
		head := append([]byte(magic), make([]byte, 1020)...)
		binary.BigEndian.PutUint64(head[lengthsAt:], uint64(len(head)))
		binary.BigEndian.PutUint64(head[lengthsAt+8:], dataLength)
		for _, at := range set {
			head[at] = 1
		}
		return head
	}
	myISAM := func(dataLength uint64, set ...int) []byte { return index("\xfe\xfe\x07\x01", 60, dataLength, set...) }
	aria := func(dataLength uint64, set ...int) []byte { return index("\xfe\xfe\x09\x03", 89, dataLength, set...) }
	type files = map[string][]byte
	half := make([]byte, 50)
	for name, tt := range map[string]struct {
		files   files
		crashed bool
		want    string
	}{
		"MyISAM, complete":          {files: files{"t/x.MYI": myISAM(50), "t/x.MYD": half}},
		"MyISAM, half the data":     {files: files{"t/x.MYI": myISAM(100), "t/x.MYD": half}, crashed: true, want: "t/x.MYD"},
		"MyISAM, half the index":    {files: files{"t/x.MYI": myISAM(50)[:512], "t/x.MYD": half}, want: "t/x.MYI"},
		"MyISAM, being changed":     {files: files{"t/x.MYI": myISAM(100, open), "t/x.MYD": half}, crashed: true},
		"MyISAM, open and empty":    {files: files{"t/x.MYI": myISAM(100, open), "t/x.MYD": nil}, crashed: true, want: "t/x.MYD"},
		"Aria without rows":         {files: files{"t/x.MAI": aria(0), "t/x.MAD": nil}},
		"Aria, being emptied":       {files: files{"t/x.MAI": aria(0, transactional), "t/x.MAD": nil}, crashed: true},
		"Aria, pages in its log":    {files: files{"t/x.MAI": aria(100, transactional), "t/x.MAD": half}, crashed: true},
		"Aria, half the data":       {files: files{"t/x.MAI": aria(100, transactional), "t/x.MAD": half}, want: "t/x.MAD"},
		"Aria, empty after a crash": {files: files{"t/x.MAI": aria(100, transactional, open), "t/x.MAD": nil}, crashed: true, want: "t/x.MAD"},
		"privileges":                {files: files{"mysql/db.MAI": aria(100), "mysql/db.MAD": half}, want: "mysql/db.MAD"},
		"help texts":                {files: files{"mysql/help_topic.MAI": aria(100), "mysql/help_topic.MAD": half}},
		"partition list":            {files: files{"t/p.par": {7, 0, 0, 0, 1, 2}}, want: "t/p.par"},
	} {
		t.Run(name, func(t *testing.T) {
			m := stoppedMember()
			dir := fstest.MapFS{}
			clear(m.Sizes)
			for file, data := range tt.files {
				dir[file], m.Sizes[file] = &fstest.MapFile{Data: data}, int64(len(data))
			}
			m.FS = dir
			_, err := m.findTruncatedParts(&innodb.Recovery{}, !tt.crashed)
			require.NoError(t, err)
			if tt.want == "" {
				assert.Empty(t, m.Tables.Parts)
			} else {
				assert.Equal(t, []string{tt.want}, m.Tables.Parts)
			}
		})
	}
}

func TestAriaLog(t *testing.T) {
	control, err := os.ReadFile("../../../parse/mysql/isam/testdata/aria_log_control")
	require.NoError(t, err)
	const log = "aria_log.00000001"
	for removed, want := range map[string]string{"": "", log: log, ariaControl: ariaControl} {
		m := stoppedMember()
		files := fstest.MapFS{ariaControl: {Data: control}, log: {Data: make([]byte, 8192)}, "t/x.MAI": {}}
		delete(files, removed)
		m.FS = files
		m.Tree, err = analyze.NewTree(t.Context(), files)
		require.NoError(t, err)
		assert.Equal(t, want, m.missingAriaLog(false))
		assert.Empty(t, m.missingAriaLog(true), "a clean shutdown has flushed the tables")
		assert.Equal(t, removed != ariaControl, m.endsBeforeCheckpoint(log))
	}
}

func TestInterruptedRenameWithoutDDLLog(t *testing.T) {
	renamed := innodb.Table{Name: "t/new", Former: "t/old"}
	m := crashedMember()
	m.Sizes["t/old.frm"] = 900
	assert.False(t, m.hasFormerDefinition(renamed))
	assert.True(t, withZeroUUID(m).hasFormerDefinition(renamed))
}

func TestEmptiedRedoLogOfACrashedNode(t *testing.T) {
	empty := &engineFiles{Files: innodb.Files{Log: []innodb.File{{Name: "ib_logfile0"}}}}
	asClean := &innodb.Recovery{Log: innodb.Log{Clean: true}}
	assert.False(t, stoppedMember().emptiedLog(asClean, empty), "a stopped node needs no log")

	crashed := crashedMember()
	assert.True(t, crashed.emptiedLog(asClean, empty))
}

func TestRedoLogNeedsTheFileOfItsOwnTablespace(t *testing.T) {
	const pageSpaceID, headerSpaceID = 34, 38
	page := make([]byte, 16<<10)
	m := stoppedMember()
	m.FS = fstest.MapFS{"t/a.ibd": {Data: page}}
	assert.True(t, m.tablespaceExists("./t/a.ibd", 9), "the first page is not written yet")

	binary.BigEndian.PutUint32(page[pageSpaceID:], 8)
	binary.BigEndian.PutUint32(page[headerSpaceID:], 8)
	assert.True(t, m.tablespaceExists("./t/a.ibd", 8))
	assert.False(t, m.tablespaceExists("./t/a.ibd", 9))
}
