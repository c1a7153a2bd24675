package optionfile

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMisspelled(t *testing.T) {
	for name, want := range map[string]string{
		"max_allowed_pakcet": "max_allowed_packet", "inodb_bufer_pool_size": "innodb_buffer_pool_size", "waittimeout": "wait_timeout",
		"skip_name_reslove": "skip_name_resolve", "wsrep_slave_treads": "wsrep_slave_threads", "gcache.siz": "gcache.size",
		"max_connection": "", "key_buffer": "", "skip_log_bin": "", "innodb_io_capacity_min": "", "server_audit_logging": "", "WSREP_ON": "",
	} {
		assert.Equal(t, want, Misspelled(name), name)
	}
}

func TestNoRealOptionIsAMisspelling(t *testing.T) {
	for _, name := range append(append(kept[:len(kept):len(kept)], refusedSince1011...), refusedSince118...) {
		assert.Empty(t, Misspelled(name), name)
	}
}

func TestRefusalDependsOnTheRelease(t *testing.T) {
	assert.True(t, IsRefusedByMariaDB("innodb_support_xa", [2]int{11, 4}))
	assert.False(t, IsRefusedByMariaDB("innodb_support_xa", [2]int{10, 1}))
	assert.False(t, IsRefusedByMariaDB("max_tmp_tables", [2]int{10, 11}))
	assert.False(t, IsRefusedByMariaDB("gtid_mode", [2]int{}))
}
