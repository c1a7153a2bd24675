package ondisk

import (
	"testing/fstest"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/galera"
)

const (
	historyA = "9bf0ddff-e604-11f1-9b6b-02ee1c0faeaa"
	historyB = "2b1183cb-e605-11f1-920c-fff1254907e5"

	pageBytes = 16384
	table     = "t/a0.ibd"
)

// stoppedMember returns the directory of a node that was shut down at seqno 3. Its files are listed, and cannot be opened.
func stoppedMember() *Reader {
	history, _ := galera.ParseUUID(historyA)
	d := &Directory{Node: &analyze.Node{Name: "n1", Product: MariaDB}, Data: "."}
	d.Layout = Layout{Data: ".", States: ".", Cache: "galera.cache", System: ".", Redo: ".", Undo: ".", Binlog: "."}
	d.Tree = analyze.Tree{Sizes: map[string]int64{}, Dirs: map[string]bool{".": true, "mysql": true}}
	for _, name := range []string{"ibdata1", "ib_logfile0", "galera.cache", "grastate.dat", "mysql/db.frm", "t/a.ibd"} {
		d.Sizes[name] = 1 << 20
	}
	d.Engine = &Engine{UUID: history, Seqno: 3, Exact: true, Clean: true}
	d.State = stateFile(galera.SavedState{UUID: history, Seqno: 3})
	return NewReader(d, fstest.MapFS{})
}

func crashedMember() *Reader {
	m := stoppedMember()
	m.Engine.Clean = false
	m.State = stateFile(galera.SavedState{UUID: m.Engine.UUID, Seqno: -1})
	m.View = &galera.ViewFile{Complete: true}
	return m
}

func withZeroUUID(m *Reader) *Reader {
	m.State = stateFile(galera.SavedState{Seqno: -1})
	return m
}

func stateFile(s galera.SavedState) *galera.StateFile {
	text := s.Encode()
	return galera.ParseState("grastate.dat", text, int64(len(text)))
}
