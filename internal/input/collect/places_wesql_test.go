package collect

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestWeSQLDirectoriesAreFoundWithoutAUnit(t *testing.T) {
	text := func(content string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(content)} }
	machine := fstest.MapFS{
		"u01/mysql_data_logger1/my.cnf":          text("[mysqld]\ndatadir=/u01/mysql_data_logger1\n"),
		"u01/mysql_data_logger1_copy/my.cnf":     text("[mysqld]\ndatadir=/u01/mysql_data_logger1\n"),
		"u01/mysql_data_logger1_tmp/mysqld.sock": text(""),
		"u01/mysql_data_leader/.keep":            text(""),
		"u01/mysql_data_leader_tmp/mysqld.sock":  text(""),

		"proc/7/comm":                 text("mysqld\n"),
		"proc/7/cmdline":              text("mysqld\x00--defaults-file=/srv/wesql.cnf\x00"),
		"srv/wesql.cnf":               text("[mysqld]\ndatadir = /srv/wesql/\n"),
		"srv/wesql/smartengine/1.wal": text(""),
		"proc/8/comm":                 text("mysqld\n"),
		"proc/8/cmdline":              text("mysqld\x00--defaults-file=/srv/plain.cnf\x00"),
		"srv/plain.cnf":               text("[mysqld]\ndatadir=/srv/plain\n"),
		"srv/plain/ibdata1":           text(""),
	}
	dirs := lists.Map(wesqlPlaces(machine), func(p Place) string { return p.Dir })
	assert.Equal(t, []string{"srv/wesql", "u01/mysql_data_leader", "u01/mysql_data_logger1"}, dirs)
}
