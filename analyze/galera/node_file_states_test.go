package galera

import (
	"archive/tar"
	"bytes"
	"io/fs"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// TestFileStates changes one thing in a real directory, and expects exactly one error or none.
func TestFileStates(t *testing.T) {
	fixtures.FullTier(t)
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	intact := analyzetest.Nodes{"node3": nodes["node3"]}.Load(t)["node3"]
	type edit = func(fstest.MapFS)
	put := func(name string, data []byte) edit {
		return func(d fstest.MapFS) { d[name] = &fstest.MapFile{Data: data, Mode: 0o600} }
	}
	own := func(name string, uid int, mode fs.FileMode) edit {
		return func(d fstest.MapFS) {
			data, _ := intact.ReadFile(name) // a directory has none
			d[name] = &fstest.MapFile{Data: data, Mode: mode, Sys: &tar.Header{Uid: uid, Gid: uid}}
		}
	}
	index := func(magic string, at int, flags byte) []byte {
		head := append([]byte(magic), make([]byte, 1020)...)
		head[at] = flags
		return head
	}
	const mysql, myISAM, aria = 107, "\xfe\xfe\x07\x01", "\xfe\xfe\x09\x03"
	part := intact["t/a0.ibd"].Data[:32<<10]
	for name, tt := range map[string]struct {
		edit    edit
		finding string
		refuses bool
	}{
		"part of an export":          {edit: put("t/restore.ibd", part)},
		"part outside a database":    {edit: put("old/t/a0.ibd", part)},
		"part of a former partition": {edit: put("t/a0#P#p9.ibd", part)},
		"empty leftover":             {edit: put("t/restore.ibd", nil)},
		"leftover of garbage":        {edit: put("t/#sql-ib9.ibd", bytes.Repeat([]byte("x"), 70000))},
		"renamed Aria control file":  {edit: put("aria_log_control.before-recovery", nil)},
		"renamed Aria log":           {edit: put("aria_log.00000001.before-recovery.~1~", nil)},
		"renamed tablespace":         {edit: put("t/a0.ibd.before-recovery", part)},
		"renamed redo log":           {edit: put("ib_logfile0.before-recovery", nil)},
		"renamed file of root":       {edit: own("aria_log.00000001.bak", 0, 0o600)},
		"changed MyISAM table":       {edit: put("t/m.MYI", index(myISAM, 26, 0x39))},
		"crashed MyISAM table":       {put("t/m.MYI", index(myISAM, 26, 2)), "LWG141", false},
		"failed repair of Aria":      {put("t/m#P#p0.MAI", index(aria, 27, 4)), "LWG141", false},
		"read-only redo log":         {own("ib_logfile0", mysql, 0o440), "LWG143", true},
		"read-only table":            {own("t/a0.ibd", mysql, 0o440), "LWG143", false},
		"read-only system database":  {own("mysql", mysql, fs.ModeDir|0o500), "LWG143", true},
		"read-only definition":       {edit: own("t/a0.frm", mysql, 0o440)},
		"table of root":              {own("t/a0.ibd", 0, 0o644), "LWG061", false},
		"privileges of root":         {own("mysql/db.MAD", 0, 0o660), "LWG061", true},
		"database of root":           {own("t", 0, fs.ModeDir|0o700), "LWG061", false},
		"directories without owners": {edit: func(d fstest.MapFS) {
			own(".", 0, fs.ModeDir|0o700)(d)
			own("mysql", 0, fs.ModeDir|0o700)(d)
		}},
		"write-protected copy": {edit: func(d fstest.MapFS) {
			for _, f := range d {
				f.Mode &^= 0o222
			}
		}},
		"tc.log after log_bin was removed": {func(d fstest.MapFS) {
			put("tc.log", make([]byte, 24576))(d)
			put("binlog.index", nil)(d)
			put("my.cnf", []byte("[mysqld]\nwsrep_on = ON\n"))(d)
		}, "LWG054", true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := fstest.MapFS{}
			own(".", mysql, fs.ModeDir|0o700)(dir)
			for name, f := range intact {
				dir[name] = &fstest.MapFile{Data: f.Data, Mode: 0o660, Sys: &tar.Header{Uid: mysql, Gid: mysql}}
			}
			tt.edit(dir)
			c := analyzetest.Nodes{"node3": dir}.Run(t, []analyze.System{System{}}, analyze.Options{Deep: true})[0]
			found := ""
			for _, f := range lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Severity == analyze.Error }) {
				found += f.ID
			}
			assert.Equal(t, tt.finding, found)
			assert.Equal(t, tt.refuses, c.Nodes[0].Start.Outcome == analyze.Refuses)
		})
	}
}

func TestLeftoverIsNoSignOfAnSST(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	for file, isSign := range map[string]bool{"t/restore.ibd": false, "t/.restore.ibd.Ab12Cd": false, "t/a0.ibd": true, "t/.a0.ibd.Ab12Cd": true} {
		dir := analyzetest.Nodes{"node1": nodes["node1"]}.Load(t)["node1"]
		dir["grastate.dat"].Data = []byte("version: 2.1\nuuid: " + galera.UUID{}.String() + "\nseqno: -1\n")
		dir[file] = &fstest.MapFile{Data: dir["mysql/gtid_slave_pos.ibd"].Data[:32<<10]}
		c := analyzetest.Nodes{"node1": dir}.Run(t, []analyze.System{System{}}, analyze.Options{})[0]
		assert.Equal(t, isSign, c.Nodes[0].Model.(*state.Model).Condition == state.Incomplete, file)
	}
}

func TestDiscardedTablespace(t *testing.T) {
	history := append(members("n1", "n2"), writes("w", 3)...)
	m := node(t, "n1", 1, history)
	r := &innodb.Recovery{Discarded: []innodb.Table{{Name: "t/a", Space: 8}, {Name: "t/dropped", Space: 9}, {Name: "t/converted", Space: 10}}}
	ondisk.ReaderOf(m.Directory).FindUnusedTablespaces(r, map[string]byte{"t/a": ondisk.FrmInnoDB, "t/converted": ondisk.FrmAria})
	assert.Equal(t, []string{"t/a.ibd"}, m.Tables.Discarded)
	assert.Len(t, m.Caveats(), 1)
	assert.Equal(t, "n2", judged(t, analyze.Options{}, m, node(t, "n2", 1, history))[0].Verdict.Recommended, "it has imported the table")
}

func TestCreateSelectDoesNotAdvanceThePosition(t *testing.T) {
	history := append(members("n1"), writes("w", 7)...)
	isCalledOlderCopy := func(createSelects ...int64) bool {
		m := node(t, "n1", 1, history).crashed(5).in(1, 0, 1).with(func(m *state.Model) {
			m.Cache.Answers, m.Cache.CreateSelects = []galera.Answer{{Source: process(t, 0), Seqno: 7}}, createSelects
		})
		return slices.ContainsFunc(judged(t, analyze.Options{}, m)[0].Findings, func(f analyze.Finding) bool { return f.ID == "LWG020" })
	}
	assert.False(t, isCalledOlderCopy(6, 7))
	assert.True(t, isCalledOlderCopy(7))

}

func TestCrashInFirstBootstrapIsNoSST(t *testing.T) {
	for size, want := range map[int]state.Condition{1: state.Sound, 2: state.Incomplete} {
		m := node(t, "n1", 1, members("n1")).crashed(1).in(1, 0, size).with(func(m *state.Model) { m.Engine.UUID, m.Engine.Seqno = galera.UUID{}, -1 })
		assert.Equal(t, want, judged(t, analyze.Options{}, m)[0].Nodes[0].Model.(*state.Model).Condition)
	}
}

func TestStandaloneServerIsNotEmpty(t *testing.T) {
	history := append(members("n1", "n2"), writes("w", 3)...)
	standalone := node(t, "n2", 1, history).with(func(m *state.Model) {
		m.State, m.Cache, m.Engine.UUID, m.Engine.Seqno = nil, nil, galera.UUID{}, -1
	})
	c := judged(t, analyze.Options{}, node(t, "n1", 1, history), standalone)[0]
	n := analyzetest.NodeOf(t, c, "n2")
	assert.True(t, n.Standalone)
	assert.False(t, n.Empty)
	assert.NotEmpty(t, c.Plans[0].Unproven, "an SST replaces its tables")
}
