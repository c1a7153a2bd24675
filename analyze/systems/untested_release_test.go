package systems_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestUntestedReleaseIsNoted(t *testing.T) {
	for version, isUntested := range map[string]bool{"10.11.19": false, "12.3.2": false, "13.0.2": false, "13.1.1": true, "14.0.1": true} {
		files := fstest.MapFS{
			"aria_log_control":     {Data: []byte("\n")},
			"mysql/db.frm":         {Data: []byte("\n")},
			"shop/orders.ibd":      {Data: make([]byte, 64<<10)},
			"mariadb_upgrade_info": {Data: []byte(version + "-MariaDB\x00")},
		}

		c, findings := answerToFiles(t, files)
		assert.Equal(t, analyze.ServerMariaDB, c.Nodes[0].Release.Server)
		assert.Equal(t, isUntested, slices.Contains(findings, "LWX020"), version)
	}
}
