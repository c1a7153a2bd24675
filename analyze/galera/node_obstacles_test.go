package galera

import (
	"archive/tar"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestObstacles holds forecasts against what MariaDB 10.11 did with copies of a
// killed node of which one file was damaged.
func TestObstacles(t *testing.T) {
	const (
		aria = "\xfe\xfe\x0b"
		tc   = "\xfe\x23\x05\x74"
	)
	pages := func(head string, size int) string { return head + string(make([]byte, size-len(head))) }
	for _, tt := range []struct {
		file, content string
		outcome       analyze.Outcome
		says          string
	}{
		{"aria_log_control", pages("\xfe\xfe\x0c", 52), analyze.Clean, ""},
		{"aria_log_control", pages("", 52), analyze.Refuses, "Missing valid id at start of file"},
		{"aria_log_control", pages("\xfe\xfe\x0c", 20), analyze.Refuses, "Size of control file is smaller than expected"},
		{"aria_log.00000001", pages(aria, 8192), analyze.Clean, ""},
		{"aria_log.00000001", pages("", 8192), analyze.Refuses, "Aria engine: log initialization failed"},
		{"aria_log.00000001", "", analyze.Hangs, ""},
		{"tc.log", pages(tc, 24576), analyze.Clean, ""},
		{"tc.log", pages("", 24576), analyze.Refuses, "Bad magic header in tc log"},
		{"tc.log", pages(tc, 5000), analyze.Refuses, "Can't init tc log"},
		{"mysql/global_priv.frm", "", analyze.Refuses, "Incorrect information in file: './mysql/global_priv.frm'"},
		{"mysql/db.MAI", "", analyze.Refuses, "Incorrect file format 'db'"},
		{"mysql/roles_mapping.MAI", "", analyze.Refuses, "Incorrect file format 'roles_mapping'"},
		{"mysql/tables_priv.MAI", "", analyze.Clean, ""},
		{"mysql/global_priv.MAD", "", analyze.Clean, ""},
		{"ib_buffer_pool", "xx", analyze.Clean, ""},
	} {
		n := node(t, "n1", 1, members("n1"), writes("w", 20)).state(historyA, 21, true).with(func(m *state.Model) {
			files := fstest.MapFS{tt.file: {Data: []byte(tt.content)}}
			m.Sizes[tt.file] = int64(len(tt.content))
			ondisk.NewReader(m.Directory, files).FindObstacles()
		})
		plans := judged(t, analyze.Options{}, n)[0].Plans
		assert.Equal(t, tt.outcome, n.Node.Start.Outcome, "%s of %d bytes", tt.file, len(tt.content))
		assert.Contains(t, n.Node.Start.Error, tt.says, tt.file)
		if tt.outcome != analyze.Clean && n.Obstacles[0].Without != nil {
			require.NotEmpty(t, plans, tt.file)
			assert.Contains(t, plans[0].Commands[1].Run, "mv -T /var/lib/mysql/"+tt.file)
		}
	}
}

// TestOwners: a state file that somebody wrote as root ends the start, unless the
// server may write to it all the same.
func TestOwners(t *testing.T) {
	fixtures.FullTier(t)
	const server, root = 107, 0
	run := func(uid, gid int, mode fs.FileMode) analyze.Cluster {
		nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
		dirs := nodes.Load(t)
		for _, f := range dirs["node2"] {
			f.Sys, f.Mode = &tar.Header{Uid: server, Gid: server}, 0o660
		}
		state := dirs["node2"]["grastate.dat"]
		state.Sys, state.Mode = &tar.Header{Uid: uid, Gid: gid}, mode
		return analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{Choose: "node2"})[0]
	}
	c := run(root, root, 0o644)
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG061", Node: "node2", File: "grastate.dat"})
	assert.True(t, slices.ContainsFunc(c.Plans[0].Commands, func(x analyze.Command) bool {
		return x.Node == "node2" && x.Run == `owner=$(stat -Lc %u:%g /var/lib/mysql/ibdata1) && chown -R "$owner" /var/lib/mysql/`
	}))
	for _, c := range []analyze.Cluster{run(server, root, 0o600), run(root, server, 0o660), run(root, root, 0o666)} {
		assert.False(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG061" }))
	}
}

// TestRestoredAsRoot: most files are those of a backup that root has put back, and the
// few that are left show who the server is.
func TestRestoredAsRoot(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	dirs := nodes.Load(t)
	for name, f := range dirs["node2"] {
		f.Sys, f.Mode = &tar.Header{}, 0o640
		if name == "galera.cache" || name == "grastate.dat" {
			f.Sys, f.Mode = &tar.Header{Uid: 107, Gid: 107}, 0o660
		}
	}
	c := analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{Choose: "node2"})[0]
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG061", Node: "node2"})
	assert.True(t, slices.ContainsFunc(c.Plans[0].Commands, func(x analyze.Command) bool {
		return x.Node == "node2" && x.Run == `owner=$(stat -Lc %u:%g /var/lib/mysql/galera.cache) && chown -R "$owner" /var/lib/mysql/`
	}))
}

// TestEmptyBinaryLog: the server opens the newest one at every start (measured
// with MariaDB 10.11, which went on without it and without its line).
func TestEmptyBinaryLog(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	dirs := nodes.Load(t)
	dirs["node1"]["binlog.index"] = &fstest.MapFile{Data: []byte("./binlog.000001\n./binlog.000002\n")}
	dirs["node1"]["binlog.000002"] = &fstest.MapFile{}
	c := analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{Choose: "node1"})[0]
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG054", Node: "node1", File: "binlog.000002", Says: "its line at the end of binlog.index"})
	assert.Contains(t, c.Plans[0].Commands[1].Run, " && sed -i '/binlog\\.000002$/d' /var/lib/mysql/binlog.index && grep -cw ")
	assert.Contains(t, c.Plans[0].Commands[2].Run, " mv -T /var/lib/mysql/binlog.000002 /var/lib/mysql/binlog.000002.before-recovery-")
}

// TestFullDisk: the plan looks at the disk before a server starts.
func TestFullDisk(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	dirs := nodes.Load(t)
	log := dirs["node3"]["error.log"]
	log.Data = append(log.Data, "2026-11-21 23:59:00 0 [ERROR] WSREP: Cannot create new cache page: Requested size 134217728 for '/var/lib/mysql/gcache.page.000000' exceeds available storage space 40840192\n"...)
	c := analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{})[0]
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG062", Node: "node3", File: "error.log"})
	assert.Regexp(t, "^node3: .*df -Pk /var/lib/mysql", c.Plans[0].Commands[0].Node+": "+c.Plans[0].Commands[0].Run)
	assert.True(t, slices.ContainsFunc(c.Timeline, func(m analyze.Moment) bool { return m.Node == "node3" && m.Text == "runs out of disk space" }))
}

// TestLostTables: a node without the data of tables is no base, and gets it back.
func TestLostTables(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	dirs := nodes.Load(t)
	delete(dirs["node3"], "t/a1.ibd")
	dirs["node3"]["t/a0.ibd"] = &fstest.MapFile{}
	c := analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{})[0]
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG063", Node: "node3", File: "t/a1.ibd", Says: "2 tables on node3"})
	assert.Equal(t, []string{"node2"}, c.Verdict.MostRecent, "what node3 has more is a view")
	assert.Equal(t, "Edit grastate.dat on node2, empty node3, bootstrap node2, then start the others", c.Plans[0].Title)
	assert.Empty(t, c.Plans[0].Loses)
	assert.True(t, slices.ContainsFunc(c.Plans[0].Commands, func(x analyze.Command) bool {
		return x.Node == "node3" && x.Spec.Traits.Has(step.Moves) && slices.Contains(x.Spec.Object.Files, "/var/lib/mysql")
	}))

	delete(dirs["node3"], "t/a1.frm") // the dictionary would not list it if it had been dropped
	dirs["node3"]["t/a0.ibd"] = dirs["node2"]["t/a0.ibd"]
	c = analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{})[0]
	assert.Equal(t, []string{"node2"}, c.Verdict.MostRecent)
}

// TestMovedFiles: what somebody renamed or moved is found and put back.
func TestMovedFiles(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	for name, to := range map[string]string{"ib_logfile0": "old/ib_logfile0", "ibdata1": "ibdata1.bak"} {
		dirs := nodes.Load(t)
		want := analyzetest.NodeOf(t, analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{})[0], "node1").Position
		for _, files := range dirs {
			files[to] = files[name]
			delete(files, name)
		}
		c := analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{})[0]
		analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG064", Node: "node1", File: to})
		assert.Equal(t, want, analyzetest.NodeOf(t, c, "node1").Position)
		assert.Empty(t, c.Plans[0].Loses)
		assert.True(t, slices.ContainsFunc(c.Plans[0].Commands, func(x analyze.Command) bool {
			return x.Node == "node1" && strings.Contains(x.Run, "mv -nT /var/lib/mysql/"+to+" /var/lib/mysql/"+name+" ")
		}), name)
	}
}

// TestMovedFilesOfOthers: a redo log that does not fit the tablespaces is not put
// back.
func TestMovedFilesOfOthers(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	others, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	for name, log := range map[string]*fstest.MapFile{
		"of a clean stop": others.Load(t)["node1"]["ib_logfile0"],
		"of node2":        nodes.Load(t)["node2"]["ib_logfile0"],
	} {
		dirs := nodes.Load(t)
		dirs["node1"]["ib_logfile0.old"] = log
		delete(dirs["node1"], "ib_logfile0")
		c := analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{})[0]
		assert.False(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG064" }), name)
	}
}

// TestSecondOutage: what the steps of an earlier recovery set aside is no node.
func TestSecondOutage(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	dirs := nodes.Load(t)
	dirs["node1.before-recovery"], dirs["node1.before-recovery.~1~"], dirs["node1/.before-recovery-x1y2"] = dirs["node2"], dirs["node3"], dirs["node3"]
	dirs["node4.before-recovery"] = dirs["node2"] // nothing has taken its place
	delete(dirs, "node2")
	c := analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, analyze.Options{})[0]
	assert.Len(t, c.Nodes, 3)
	assert.Equal(t, "node4.before-recovery", analyzetest.NodeOf(t, c, "node4.before-recovery").Name)
}
