package ondisk

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func TestEmptyWsrepTablespaceWithoutDictionary(t *testing.T) {
	m := stoppedMember()
	m.Sizes["mysql/wsrep_cluster.ibd"], m.Sizes["mysql/wsrep_cluster_members.ibd"], m.Sizes["mysql/wsrep_allowlist.ibd"] = 1<<16, 0, 0
	m.FS = fstest.MapFS{"mysql/db.frm": {Data: []byte(FrmMagic)}}
	require.NoError(t, m.FindTableFiles(&innodb.Recovery{Begun: []string{"mysql/wsrep_allowlist.ibd"}}))
	assert.Equal(t, []string{"mysql/wsrep_cluster_members.ibd"}, m.Tables.WsrepSchema)
}

func TestMissingAfterRename(t *testing.T) {
	m, gone := stoppedMember(), []string{"t/next.ibd"}
	r := &innodb.Recovery{Tables: []innodb.Table{{Name: "t/next", Former: "t/last", Space: 98}}}
	assert.Empty(t, m.missingAfterRename(r, gone), "the log has nothing to apply")
	r.Tables[0].Modified = true
	assert.Equal(t, "InnoDB: Tablespace 98 was not found at ./t/last.ibd.", m.missingAfterRename(r, gone))
}
