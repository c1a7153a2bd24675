package galera

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

func analysed(t *testing.T, dirs map[string]fstest.MapFS, o analyze.Options) analyze.Cluster {
	t.Helper()
	return analyzetest.Memory(dirs).Run(t, []analyze.System{System{}}, o)[0]
}

func without(files fstest.MapFS, prefix string) {
	for name := range files {
		if strings.HasPrefix(name, prefix) {
			delete(files, name)
		}
	}
}

func runs(p analyze.Plan, node, part string) bool {
	return slices.ContainsFunc(p.Commands, func(x analyze.Command) bool { return x.Node == node && strings.Contains(x.Run, part) })
}

// TestLostDatabase: the dictionary tells that a database is gone, also where
// nobody else can.
func TestLostDatabase(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	dirs := nodes.Load(t)
	without(dirs["node3"], "t/")
	c := analysed(t, dirs, analyze.Options{})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG063", Node: "node3", File: "t/a0.ibd", Says: "node1 and node2 have them"})
	assert.NotContains(t, c.Verdict.MostRecent, "node3")

	delete(dirs, "node1")
	delete(dirs, "node2")
	c = analysed(t, dirs, analyze.Options{})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG063", Node: "node3", File: "t/a0.ibd", Says: "No other analyzed node"})
	assert.NotEmpty(t, c.Plans[0].Loses)
	assert.True(t, runs(c.Plans[0], "node3", "ls -l /var/lib/mysql/t/a0.ibd"))
}

// TestLostDefinition: the data is there, and no server can read it.
func TestLostDefinition(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	for name, damage := range map[string]func(fstest.MapFS){
		"gone":  func(files fstest.MapFS) { delete(files, "t/a0.frm") },
		"empty": func(files fstest.MapFS) { files["t/a0.frm"] = &fstest.MapFile{} },
	} {
		t.Run(name, func(t *testing.T) {
			dirs := nodes.Load(t)
			damage(dirs["node3"])
			c := analysed(t, dirs, analyze.Options{})
			analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG063", Node: "node3", File: "t/a0.frm", Says: "missing or empty definition"})
			assert.NotContains(t, c.Verdict.MostRecent, "node3")
		})
	}
	dirs := nodes.Load(t)
	for _, files := range dirs {
		delete(files, "t/a0.frm") // a leftover everywhere
	}
	assert.Empty(t, nodeOf(t, analysed(t, dirs, analyze.Options{}), "node3").Model.(*state.Model).Lost)
}

// TestRenamedInSchemaChange: a server that was killed while it put a table in the
// place of another finishes that when it starts.
func TestRenamedInSchemaChange(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	dirs := nodes.Load(t)
	for _, files := range dirs {
		files["t/#sql-ib61.ibd"] = files["t/a0.ibd"]
		delete(files, "t/a0.ibd")
	}
	c := analysed(t, dirs, analyze.Options{})
	assert.False(t, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG063" }))
	assert.Empty(t, c.Plans[0].Loses)
}

// TestLostDatabaseOfMySQL: MySQL 8 keeps its dictionary in a file of its own, and
// does not start after a crash without the tables that its redo log changes.
func TestLostDatabaseOfMySQL(t *testing.T) {
	nodes, _ := analyzetest.Field(t, "galera", "pxc-stale-clean-versus-crashed")
	dirs := nodes.Load(t)
	without(dirs["n3"], "t/")
	c := analysed(t, dirs, analyze.Options{})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG063", Node: "n3", File: "t/a.ibd", Says: "n2 has it"})
	assert.Equal(t, analyze.Choose, c.Plans[0].Kind)
	assert.Empty(t, c.Plans[0].Steps, "no copy without the table starts")

	delete(dirs, "n1")
	delete(dirs, "n2")
	c = analysed(t, dirs, analyze.Options{})
	assert.Contains(t, c.Plans[0].Title, "Restore the missing table files of n3")
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG025", Node: "n3", Says: "Could not find any file associated with the tablespace ID: 2"})
}

// TestLostEverywhere: what no node has is no reason to copy one to the others.
func TestLostEverywhere(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	dirs := nodes.Load(t)
	for _, files := range dirs {
		without(files, "t/")
	}
	c := analysed(t, dirs, analyze.Options{})
	assert.Equal(t, []string{"node3"}, c.Verdict.MostRecent)
	assert.NotEmpty(t, c.Plans[0].Loses)
	assert.False(t, runs(c.Plans[0], "node1", "mkdir -m "))
}

// TestHalfCopy: a state transfer that broke off leaves a directory that opens,
// and the script takes its marker away.
func TestHalfCopy(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	dirs := nodes.Load(t)
	dirs["node3"]["grastate.dat"] = &fstest.MapFile{}
	delete(dirs["node3"], "gvwstate.dat")
	assert.NotContains(t, analyzetest.NodeOf(t, analysed(t, dirs, analyze.Options{}), "node3").Facts.(*state.Facts).Condition, "incomplete", "a lost state file alone")

	alone := analysed(t, map[string]fstest.MapFS{"node3": dirs["node3"]}, analyze.Options{})
	assert.Contains(t, alone.Plans[0].Unproven, "may be an incomplete copy")

	cut := ""
	for name, f := range dirs["node3"] {
		if strings.HasSuffix(name, ".ibd") && !strings.HasPrefix(name, "mysql/") && len(f.Data) > 1<<15 {
			cut = name
		}
	}
	file := *dirs["node3"][cut]
	file.Data = file.Data[:1<<15]
	dirs["node3"][cut] = &file
	c := analysed(t, dirs, analyze.Options{})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG005", Node: "node3", Says: "truncated (" + cut + ")"})
	assert.True(t, runs(c.Plans[0], "node3", "mkdir -m "))

	delete(dirs, "node1")
	delete(dirs, "node2")
	c = analysed(t, dirs, analyze.Options{})
	assert.Equal(t, "join-others", c.Plans[0].ID)
}

// TestAbsentBinaryLog: the server opens the newest binary log at every start.
func TestAbsentBinaryLog(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	dirs := nodes.Load(t)
	dirs["node3"]["binlog.index"] = &fstest.MapFile{Data: []byte("./binlog.000001\n./binlog.000002\n")}
	dirs["node3"]["binlog.state"] = &fstest.MapFile{Data: []byte("0-1-2\n")}
	c := analysed(t, dirs, analyze.Options{})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG065", Node: "node3", File: "binlog.000002", Says: "Look for it on the host"})
	assert.Equal(t, "Failed to open log (file './binlog.000002', errno 2)", analyzetest.NodeOf(t, c, "node3").Start.Error)
	assert.Equal(t, []string{"node3"}, c.Verdict.MostRecent)
	assert.True(t, analyzetest.NodeOf(t, c, "node3").Gaps)
	assert.True(t, runs(c.Plans[0], "node3", "binlog.index.before-recovery"))
	assert.Equal(t, "The last binary log is missing on node3. Rename the list of binary logs (binlog.index and binlog.state) on node3, bootstrap node3, then start the others", c.Plans[0].Title)
	for _, s := range c.Plans[0].Steps { // repair leaves the list out too
		if s.Node == "node3" && strings.HasPrefix(s.File, "binlog.") {
			assert.Equal(t, analyze.LeaveOut, s.Op, s.File)
		}
	}
}

// TestAbsoluteBinaryLog: with log_bin = /path the index has whole paths. Only those
// into what was given say that a log is missing.
func TestAbsoluteBinaryLog(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	for dir, missing := range map[string]bool{"/var/lib/mysql": true, "/var/log/mysql": false} {
		files := nodes.Load(t)["node3"]
		files["binlog.index"] = &fstest.MapFile{Data: []byte(dir + "/binlog.000002\n")}
		c := analysed(t, map[string]fstest.MapFS{"node3": files}, analyze.Options{})
		assert.Equal(t, missing, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG065" }), dir)
	}
}

// TestLostPrivileges: which of their files a start needs was measured.
func TestLostPrivileges(t *testing.T) {
	for file, words := range map[string]string{
		"global_priv.": "'mysql.user' is not of type 'TABLE'", "db.": "Table 'mysql.db' doesn't exist", "global_priv.MAD": "File './mysql/global_priv.MAD' not found",
		"db.MAI": "Can't find file: './mysql/db.MAI'", "tables_priv.": "",
	} {
		nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
		files := nodes.Load(t)["node3"]
		without(files, "mysql/"+file)
		c := analysed(t, map[string]fstest.MapFS{"node3": files}, analyze.Options{})
		if words == "" {
			assert.Empty(t, analyzetest.NodeOf(t, c, "node3").Start.Error, file)
			continue
		}
		assert.Contains(t, analyzetest.NodeOf(t, c, "node3").Start.Error, words, file)
		analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG066", Node: "node3"})
	}
}

// TestCopiedToOtherHosts: one identity for several members.
func TestCopiedToOtherHosts(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	dirs := nodes.Load(t)
	c := analysed(t, map[string]fstest.MapFS{"db1": dirs["node1"], "db2": dirs["node1"], "db3": dirs["node1"]}, analyze.Options{Lost: []string{"node2", "node3"}})
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG021"})
	assert.Equal(t, "db1", c.Plans[0].Base)
	assert.True(t, runs(c.Plans[0], "db2, db3", "gvwstate.dat.before-recovery"))
}
