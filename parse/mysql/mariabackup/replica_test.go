package mariabackup_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
)

func TestPositionOfTheSource(t *testing.T) {
	const byFile = "CHANGE MASTER TO MASTER_LOG_FILE='bin.000007', MASTER_LOG_POS=4884;\n"
	for text, want := range map[string]mariabackup.LogPosition{
		"SET GLOBAL gtid_slave_pos = '0-1-19';\nCHANGE MASTER TO master_use_gtid = slave_pos;\n": {GTIDs: "0-1-19"},

		byFile:                  {File: "bin.000007", Offset: 4884},
		"\xef\xbb\xbf" + byFile: {File: "bin.000007", Offset: 4884},
		byFile + byFile:         {},
		"":                      {},
	} {
		r := mariabackup.ReadRecord(fstest.MapFS{"mariadb_backup_slave_info": {Data: []byte(text)}})
		assert.Equal(t, want, r.Source, text)
		assert.Equal(t, text != "", r.IsOfReplica, text)
	}
}

func TestGTIDSetOfXtraBackup(t *testing.T) {
	const first, second = "aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa:1-5,", "bbbbbbbb-bbbb-bbbb-bbbb-bbbbbbbbbbbb:1"
	for name, text := range map[string]string{
		"xtrabackup_binlog_info": "bin.000002\t197\t" + first + "\n" + second + "\n",
		"xtrabackup_slave_info":  "SET GLOBAL gtid_purged='" + first + " " + second + "';\nCHANGE MASTER TO MASTER_AUTO_POSITION=1;\n",
	} {
		assert.Equal(t, first+second, mariabackup.ReadRecord(fstest.MapFS{name: {Data: []byte(text)}}).GTIDSet, name)
	}
}
