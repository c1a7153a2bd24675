package harms

import (
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// The dump ends with "completed on 2027-01-08 17:07:47". The two zones are 25 hours apart.
func TestTheDateOfADumpIsTestedAsItIsWritten(t *testing.T) {
	defer func(local *time.Location) { time.Local = local }(time.Local)
	dir, bundle := fixtures.Unpack(t, "cases/backups/dump-sets-the-start-position"), filepath.Join(t.TempDir(), "bundle.tar.zst")

	time.Local = time.FixedZone("east", 14*3600)
	status, _, messages := cli.Run(t, "bundle", dir, "-o", bundle)
	require.Zero(t, status, messages)

	time.Local = time.FixedZone("west", -11*3600)
	_, steps, messages := cli.Run(t, "restore", bundle, "--onto", "db1", "--steps")
	assert.Contains(t, string(steps), "'completed on 2027-01-08'", messages)
}
