package ondisk

import (
	"encoding/json"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestUpgradeInfoIsALowerBound(t *testing.T) {
	for _, tt := range []struct {
		upgradeInfo, creator, logged string
		want                         [2]int
	}{
		{"10.5.23-MariaDB\x00", "MariaDB 10.11.19", "", [2]int{10, 11}},
		{"10.6.23-MariaDB", "MariaDB 10.5.23", "", [2]int{10, 6}},
		{"10.5.23-MariaDB", "MariaDB 10.11.19", "10.6.23-MariaDB", [2]int{10, 6}},
		{"10.5.23-MariaDB", "", "", [2]int{10, 5}},
		{"password", "MariaDB 10.11.19", "", [2]int{}},
	} {
		header := make([]byte, 512)
		copy(header[16:], tt.creator)
		m := stoppedMember()
		m.FS = fstest.MapFS{"mysql_upgrade_info": {Data: []byte(tt.upgradeInfo)}, "ib_logfile0": {Data: header}}
		m.Log.Version = tt.logged
		m.readHints()
		assert.Equal(t, tt.want, m.releaseBeforeRecovery(), tt)

		m.Engine.Version = tt.creator
		stored, err := json.Marshal(m.Evidence)
		require.NoError(t, err)
		var bundled Directory
		require.NoError(t, json.Unmarshal(stored, &bundled.Evidence))
		assert.Equal(t, tt.want, bundled.Release(), tt)
	}
}
