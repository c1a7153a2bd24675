package backups

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
)

func TestUnreadablePositionOfAReplicaIsANote(t *testing.T) {
	for otherFile, notes := range map[string]int{"db2-relay-bin.index": 1, "binlog.index": 0} {
		dir := fstest.MapFS{"mysql.ibd": {Data: make([]byte, 64<<10)}, otherFile: {}}
		newest := &Backup{Entry: &pathlist.Entry{}, progress: progressOfReplica(t.Context(), dir)}
		s := &Series{Backups: []*Backup{newest}, Point: &Point{Backup: newest}}

		(&Folder{Series: []*Series{s}}).FindStandstills(t.Context())
		assert.Len(t, s.Changes.Notes, notes, otherFile)
		assert.Empty(t, s.Changes.Alarms)
	}
}

func FuzzRelayInfo(f *testing.F) {
	read := func(text string) []string {
		return readRelayInfo(fstest.MapFS{"relay-log.info": {Data: []byte(text)}}, "relay-log.info")
	}
	for text, want := range map[string][]string{
		"5\n./db-relay-bin.000003\n508\nbin.000001\n4884\n0\n":   {"bin.000001:4884"},
		"./db-relay-bin.000003\r\n508\r\nbin.000001\r\n4884\r\n": {"bin.000001:4884"},
		"5\n./db-relay-bin.000001\n4\n\n0\n0\n":                  nil, // it never connected
		"5\n./db-relay-bin.000003\n508\nbin.000001\n48":          nil,
	} {
		assert.Equal(f, want, read(text), text)
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) { assert.LessOrEqual(t, len(read(text)), 1) })
}
