package ondisk

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func layoutWith(options string) Layout {
	return ReadLayout(fstest.MapFS{
		"etc/mysql/my.cnf": {Data: []byte("[mysqld]\n" + options)}, "var/lib/mysql/logs/bin.index": {}, "srv/logs/bin.index": {},
	}, "var/lib/mysql", MariaDB)
}

func TestBinlogDirectory(t *testing.T) {
	for options, want := range map[string][2]string{
		"log_bin=bin\nbinlog_directory=/srv/logs/": {"srv/logs", "srv/logs/bin.index"},
		"log_bin\nbinlog-directory=/srv/logs":      {"srv/logs", ""},
		"log_bin=bin\nbinlog_directory=logs":       {"var/lib/mysql/logs", "var/lib/mysql/logs/bin.index"},
		"binlog_directory=/srv/logs":               {"var/lib/mysql", ""},
	} {
		l := layoutWith(options)
		assert.Equal(t, want, [2]string{l.Binlog, l.Index}, options)
		assert.Empty(t, l.MissingPlaces(), options)
	}
}

func TestLogsFromBeforeBinlogDirectoryDecideNothing(t *testing.T) {
	d := &Directory{Data: "var/lib/mysql", Evidence: Evidence{Layout: layoutWith("log_bin=bin\nbinlog_directory=/disk2/binary")}}

	assert.True(t, d.notGiven(BinaryLogs))
	assert.True(t, d.isFormerBinlog(binlog.ParseIndex("bin.index", []byte("./bin.000001\n")), false, innodb.LogPosition{}))
}
