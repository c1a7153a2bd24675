package ondisk

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func readerOfTablespaces(t *testing.T, ids map[string]uint32, others ...string) *Reader {
	t.Helper()
	files, reads := fstest.MapFS{}, map[string]tablespaceRead{}
	for file, id := range ids {
		reads[file] = tablespaceRead{space: innodb.Space{ID: id}, hasHeader: true}
		others = append(others, file)
	}
	for _, file := range others {
		files[file] = &fstest.MapFile{Data: []byte{1}}
	}

	m := readerOfFiles(t, files)
	m.reads.tablespaces = reads
	return m
}

func TestOnlyAFileThatNothingNeedsIsSpare(t *testing.T) {
	const leftover = "t/#sql-alter-1.ibd"
	owner, other := innodb.Table{Name: "t/a", Space: 7}, innodb.Table{Name: "t/b", Space: 8}
	for name, tt := range map[string]struct {
		tables []innodb.Table
		want   []string
	}{
		"the table has its own file":  {[]innodb.Table{owner}, []string{leftover}},
		"the log renames the table":   {[]innodb.Table{{Name: "t/a", Space: 7, Former: "t/#sql-alter-1"}}, nil},
		"the dictionary lists both":   {[]innodb.Table{{Name: "t/#sql-alter-1", Space: 9}, owner}, nil},
		"no owner after a crash":      {[]innodb.Table{other}, nil},
		"the dictionary was not read": {},
	} {
		m := readerOfTablespaces(t, map[string]uint32{"t/a.ibd": 7, leftover: 7}, "t/a.frm", "t/#sql-alter-1.frm")
		m.Tables.SameID = m.filesWithSameID()
		m.FindUnusedTablespaces(&innodb.Recovery{Tables: tt.tables}, nil)
		assert.Equal(t, tt.want, m.Tables.Spare, name)
	}
}

func TestATableThatTheLogCreatesAgainIsNotMislabeled(t *testing.T) {
	r := &innodb.Recovery{Tables: []innodb.Table{{Name: "t/a", Space: 11}}, Created: []innodb.Table{{Name: "t/a", Space: 12, New: true}}}
	for id, isSwapped := range map[uint32]bool{0: false, 12: false, 13: true} {
		_, swapped, err := readerOfTablespaces(t, map[string]uint32{"t/a.ibd": id}).replaced(r)
		require.NoError(t, err)
		assert.Equal(t, isSwapped, len(swapped) > 0, id)
	}
}

func TestTheDictionaryTellsWhichTablespaceIsTheCopy(t *testing.T) {
	for dictionary, want := range map[string][]string{
		"\x00./t/a.ibd\x00./t/b.ibd": {"a_bak/a.ibd"},
		"./t/a.ibd./a_bak/a.ibd":     nil,
		"encrypted":                  nil,
	} {
		m := readerOfTablespaces(t, map[string]uint32{"t/a.ibd": 7, "a_bak/a.ibd": 7, ".old/a.ibd": 7, "t/b.ibd": 8}, dictionaryFile)
		m.FS = fstest.MapFS{dictionaryFile: {Data: []byte(dictionary)}}
		require.NoError(t, m.findCopiedTablespaces())
		require.Len(t, m.Obstacles, 1, dictionary)
		assert.Equal(t, want, m.Obstacles[0].Without, dictionary)
	}
}
