package galera

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/checks"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// TestOutdated: which servers refuse the redo log of which others. The messages
// of 10.5.23, 10.11.19 and 11.8.9 to logs of 10.4 and 10.5 are measured.
func TestOutdated(t *testing.T) {
	const crash, shutdown, idle = "crash", "shutdown", "idle crash"
	for _, x := range []struct{ wrote, starts, end, want string }{
		{"MariaDB 10.4.34", "10.5.23-MariaDB", crash, "You must start up and shut down MariaDB 10.4 or earlier on the data directory."},
		{"MariaDB 10.4.34", "10.5.23-MariaDB", idle, "You must start up and shut down MariaDB 10.4 or earlier on the data directory."},
		{"MariaDB 10.4.34", "10.11.19-MariaDB", crash, "You must start up and shut down MariaDB 10.4 or earlier."},
		{"MariaDB 10.3.39", "10.6.1-MariaDB", crash, "10.4 or earlier"},
		{"MariaDB 10.3.39", "10.4.1-MariaDB", crash, ""},
		{"MariaDB 10.5.23", "10.7.1-MariaDB", crash, ""},
		{"MariaDB 10.5.23", "11.8.9-MariaDB", crash, "You must start up and shut down MariaDB 10.7 or earlier."},
		{"MariaDB 10.5.23", "11.8.9-MariaDB", shutdown, ""},
		{"MariaDB 10.11.19", "11.8.9-MariaDB", crash, ""},
		{"MariaDB 10.11.19", "10.6.23-MariaDB", crash, "Unsupported redo log format. The redo log was created with MariaDB 10.11.19."},
		{"MySQL 5.7.44", "8.0.35-27.1", crash, "Upgrade is not supported after a crash"},
		{"MySQL 8.0.29", "8.0.30-22.1", crash, "This redo log was created with MySQL 8.0.29"},
		{"MySQL 8.0.28", "8.0.29-21.1", crash, ""},
		{"MySQL 8.0.35", "8.4.2-2.1", crash, ""},
		{"", "10.11.19-MariaDB", crash, ""},
		{"MariaDB 10.4.34", "", crash, ""},
	} {
		m := &state.Model{Directory: &ondisk.Directory{Evidence: ondisk.Evidence{Engine: &ondisk.Engine{Version: x.wrote, Clean: x.end != crash, Pending: x.end == idle}, Log: ondisk.ErrorLog{Version: x.starts}}}}
		if x.want == "" {
			assert.Empty(t, m.Outdated(), "%v", x)
		} else {
			assert.Contains(t, m.Outdated(), x.want, "%v", x)
		}
	}
}

// TestCarriedOut: the old release gets every directory of InnoDB, and is called by
// the name that it has.
func TestCarriedOut(t *testing.T) {
	m := &state.Model{Directory: &ondisk.Directory{Evidence: ondisk.Evidence{Engine: &ondisk.Engine{Version: "MariaDB 10.4.34"}, Log: ondisk.ErrorLog{Version: "10.6.23-MariaDB"}}}}
	m.Layout.Server.LogGroupHomeDir.V, m.Layout.Server.UndoDirectory.V = "/srv/redo", "./undo"
	m.Layout.Server.LogGroupHomeDir.Set = true
	m.Layout.OptionPlaces(fstest.MapFS{})
	m.Layout.Server.PageSize.V, m.Layout.Server.PageSize.Set = 4096, true
	h := recovery.NewHost("n1", "mariadb", "/backup/n1/var/lib/mysql", "", "")
	list := checks.CarriedOut(m, h)
	if assert.Len(t, list, 1) {
		line := list[0].Code.Line()
		assert.Contains(t, line, " -v /srv/redo:/srv/redo ")
		assert.True(t, strings.HasPrefix(line, "cp -aT /var/lib/mysql /var/lib/mysql.before-recovery-$(date +%s) && cp -aT /srv/redo "), "on no original without a copy")
		assert.Contains(t, line, " mariadb:10.4 mysqld --user=root --wsrep-recover --datadir=/var/lib/mysql --innodb-log-group-home-dir=/srv/redo --innodb-undo-directory=./undo --innodb-page-size=4096 && ")
		assert.True(t, strings.HasSuffix(line, " /srv/redo"), "its owner is set too")
	}
	m.Log.Version = "10.4.34-MariaDB"
	assert.Empty(t, checks.CarriedOut(m, h))
}

// TestOldNames: commands use programs that the release has.
func TestOldNames(t *testing.T) {
	for version, want := range map[string][2]string{
		"10.3.39-MariaDB":   {"mysql", "mysqldump"},
		"10.5.23-MariaDB":   {"mariadb", "mariadb-dump"},
		"11.8.9-MariaDB":    {"mariadb", "mariadb-dump"},
		"not a version yet": {"mariadb", "mariadb-dump"},
	} {
		m := &state.Model{Directory: &ondisk.Directory{Node: &analyze.Node{Name: "n1", Product: "mariadb"}, Evidence: ondisk.Evidence{Engine: &ondisk.Engine{}, Log: ondisk.ErrorLog{Version: version}}, Data: "."}}
		assert.Equal(t, want, [2]string{m.Host().Service.Client, plans.Dumper(m)}, version)
	}
}

// TestLabels: with SELinux a new directory gets the label of its place.
func TestLabels(t *testing.T) {
	m := &state.Model{Directory: &ondisk.Directory{Node: &analyze.Node{Name: "n1", Product: "mariadb"}, Evidence: ondisk.Evidence{Engine: &ondisk.Engine{}, Labels: true}, Data: "."}}
	renew := recovery.Action{Op: recovery.Renew, Host: m.Host(), Path: "/var/lib/mysql"}
	assert.Contains(t, recovery.Commands([]recovery.Action{renew})[0].Run, ` && restorecon -R "$d"`)
	m.Labels = false
	renew.Host = m.Host()
	assert.NotContains(t, recovery.Commands([]recovery.Action{renew})[0].Run, "restorecon")
}

func TestAServingPeerSavesTheStartOfAnOldRelease(t *testing.T) {
	nodes := crashedTogether(t)
	nodes[0].with(running(analyze.StateServing))
	nodes[2].Engine.Version, nodes[2].Log.Version = "MariaDB 10.5.23", "11.8.9-MariaDB"

	c := judged(t, analyze.Options{}, nodes...)[0]
	assert.Contains(t, findingIDs(c, "n3"), "LWG055")
	assert.Equal(t, analyze.FateEmptied, c.Plans[0].FateOf("n3"))
	assert.Equal(t, -1, indexOfCommand(c.Plans[0], "10.5"))
}
