package galera

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/fixtures"
)

// host puts data directories where hosts have them, beside an option file. move
// takes files away to another place, by the beginning of their names.
func host(dirs map[string]fstest.MapFS, options string, move map[string]string) map[string]fstest.MapFS {
	out := map[string]fstest.MapFS{}
	for node, files := range dirs {
		out[node] = fstest.MapFS{"etc/mysql/my.cnf": {Data: []byte("[mysqld]\n" + options)}}
		for name, f := range files {
			to := "var/lib/mysql/" + name
			for prefix, dir := range move {
				if strings.HasPrefix(name, prefix) {
					to = dir + name
				}
			}
			if !strings.HasPrefix(to, "gone/") {
				out[node][to] = f
			}
		}
	}
	return out
}

func link(to string) *fstest.MapFile {
	return &fstest.MapFile{Data: []byte(to), Mode: fs.ModeSymlink | 0o777}
}

// TestRedoLogElsewhere: without the redo log of a killed server nobody knows where
// it ended, and nothing is wrong with it.
func TestRedoLogElsewhere(t *testing.T) {
	fixtures.FullTier(t)
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	whole := analysed(t, nodes.Load(t), analyze.Options{})
	for _, part := range []struct{ file, option, holds string }{
		{"ib_logfile", "innodb_log_group_home_dir", "the redo log"},
		{"ibdata", "innodb_data_home_dir", "the system tablespace"},
	} {
		options := part.option + " = /srv/disk2\n"
		c := analysed(t, host(nodes.Load(t), options, map[string]string{part.file: "srv/disk2/"}), analyze.Options{})
		assert.Equal(t, whole.Verdict.MostRecent, c.Verdict.MostRecent, "%s was given", part.holds)
		assert.Equal(t, whole.Plans[0].Title, c.Plans[0].Title)

		c = analysed(t, host(nodes.Load(t), options, map[string]string{part.file: "gone/"}), analyze.Options{})
		analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG068", Node: "node1", File: "etc/mysql/my.cnf", Says: part.holds + " is in /srv/disk2"})
		require.Equal(t, 1, len(c.Plans), part.holds)
		assert.Equal(t, analyze.Wait, c.Plans[0].Kind)
		assert.Contains(t, c.Plans[0].Title, "Copy /srv/disk2 from node1, node2 and node3")
		for _, n := range c.Nodes {
			assert.True(t, n.Gaps)
			assert.NotContains(t, n.Start.Error, "InnoDB")
		}
		for _, f := range c.Findings {
			assert.NotContains(t, []string{"LWG025", "LWG046", "LWG005"}, f.ID)
		}
	}
}

// TestOldRedoLog: a log that was left in the data directory when the real one was
// moved to another disk says nothing.
func TestOldRedoLog(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	others, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	dirs := nodes.Load(t)
	for _, files := range dirs {
		files["ib_logfile0"] = others.Load(t)["node1"]["ib_logfile0"]
	}
	c := analysed(t, host(dirs, "innodb_log_group_home_dir = /srv/redo\n", nil), analyze.Options{})
	assert.Equal(t, analyze.Wait, c.Plans[0].Kind)
	assert.Contains(t, c.Plans[0].Title, "Copy /srv/redo from")
}

// TestStoppedWithPartsElsewhere: a clean stop leaves the position in the state
// file, and the plan needs the place on the host alone.
func TestStoppedWithPartsElsewhere(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	c := analysed(t, host(nodes.Load(t), "innodb_log_group_home_dir = /srv/redo\n", map[string]string{"ib_logfile": "gone/"}), analyze.Options{})
	assert.Equal(t, []string{"node3"}, c.Verdict.MostRecent)
	assert.Equal(t, "/srv/redo is present on node1, node2 and node3", c.Plans[0].Provided)
	for _, node := range []string{"node1", "node2", "node3"} {
		assert.True(t, runs(c.Plans[0], node, "ls -ld /srv/redo"), node)
	}
	assert.Empty(t, c.Plans[0].Steps, "no copy of a part is whole")
}

// TestLinkedDatabase: a database behind a link is no lost one, and is read where
// the link leads to a place that was given too.
func TestLinkedDatabase(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	whole := analysed(t, nodes.Load(t), analyze.Options{})
	linked := func(move string) analyze.Cluster {
		dirs := host(nodes.Load(t), "", map[string]string{"t/": move})
		for _, files := range dirs {
			files["var/lib/mysql/t"] = link("/disk2/t")
		}
		return analysed(t, dirs, analyze.Options{})
	}
	c := linked("gone/")
	analyzetest.AssertFound(t, []analyze.Cluster{c}, analyzetest.Want{ID: "LWG068", Node: "node1", File: "var/lib/mysql/t", Says: "t is a symlink to /disk2/t"})
	assert.Equal(t, whole.Verdict.MostRecent, c.Verdict.MostRecent)
	assert.Contains(t, c.Plans[0].Provided, "/disk2/t is present")

	c = linked("disk2/")
	assert.Equal(t, whole.Verdict.MostRecent, c.Verdict.MostRecent)
	assert.Empty(t, c.Plans[0].Provided)
	assert.False(t, c.Nodes[0].Gaps)
}

// TestSalvage: a rescue copies every part, and names each copy to the server, also
// where no option file was given: the host may have one.
func TestSalvage(t *testing.T) {
	m := &state.Model{Directory: &ondisk.Directory{Node: &analyze.Node{Name: "n1", Product: "mariadb", Path: "n1"}, Data: "var/lib/mysql"}}
	m.Layout.Data = m.Data
	m.Layout.Places = []ondisk.Place{
		{Holds: ondisk.RedoLog, Path: "/srv/fast"}, {Holds: ondisk.UndoLogs, Path: "/srv/fast"}, {Holds: ondisk.BinaryLogs, Path: "/srv/logs"},
		{Holds: ondisk.OneDatabase, Path: "/disk2/shop", Link: "shop"}, {Holds: ondisk.OneTable, Path: "/disk3/shop/old.ibd", Link: "shop/old.isl"},
	}
	list := plans.SalvageActions(m)
	require.Len(t, list, 3)
	assert.Equal(t, "cp -aLT /var/lib/mysql /var/lib/mysql.salvage && cp -aLT /srv/fast /srv/fast.salvage && cp -aLT /disk3/shop /disk3/shop.salvage", list[0].Code.Line())
	for _, part := range []string{
		"unshare -m sh -c 'mount --bind /disk3/shop.salvage /disk3/shop && exec mariadbd ", " --datadir=/var/lib/mysql.salvage ", " --innodb-data-home-dir=/var/lib/mysql.salvage ",
		" --innodb-log-group-home-dir=/srv/fast.salvage ", " --innodb-undo-directory=/srv/fast.salvage ", " --aria-log-dir-path=/var/lib/mysql.salvage ", " --skip-log-bin ",
	} {
		assert.Contains(t, list[1].Code.Line(), part)
	}

	m.Node.Host = "docker"
	list = plans.SalvageActions(m)
	require.Len(t, list, 1)
	assert.Contains(t, list[0].Code.Line(), `--volumes-from "$c:ro"`)
}

// TestNoRedoLogAtAll: that all killed servers lost it is less likely than that it
// lies on another disk, which only an option file would tell.
func TestNoRedoLogAtAll(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "galera", "all-killed-under-load")
	dirs := nodes.Load(t)
	for _, files := range dirs {
		delete(files, "ib_logfile0")
	}
	c := analysed(t, dirs, analyze.Options{})
	assert.Equal(t, analyze.Wait, c.Plans[0].Kind)
	assert.True(t, runs(c.Plans[0], "node1, node2, node3", "grep -rsE "))
	assert.True(t, strings.HasPrefix(c.Plans[1].ID, "salvage-"), "if it is gone")
}
