package ondisk

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
)

// TestFoldingNeedsAllOptionFiles: an option that the copied files lack may be in another.
func TestFoldingNeedsAllOptionFiles(t *testing.T) {
	for want, host := range map[bool][]fstest.MapFS{
		true:  {{"my.cnf": {Data: []byte("[mysqld]\n")}}},
		false: {{"my.cnf": {Data: []byte("!includedir /etc/mysql/mysql.conf.d/\n")}}, {"etc/mysql/conf.d/mysqldump.cnf": {Data: []byte("[mysqldump]\n")}}},
	} {
		for _, files := range host {
			complete := (&Layout{Data: ".", Product: Percona}).resolveStart(files).IsComplete
			assert.Equal(t, want, complete, "%v", files)
		}
	}
}
