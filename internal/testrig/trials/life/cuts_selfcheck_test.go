//go:build trials

package life

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// The names in the totals that show how many cuts were real.
const (
	hostsCut      = "hosts that lost power"
	hostsWithLoss = "hosts that lost power, and with it an unsynced write"
)

// checkCut shows on one host that a cut keeps synced writes and loses the others, and that a kill loses nothing.
func (s *series) checkCut(t *testing.T) {
	network := clusters.NewIncus().Network
	if *galeraOutages > 0 {
		network = clusters.NewGalera(*suite).Network
	}
	network.Dir = filepath.Join(newTempDir(t, *memoryDir), "hosts")
	network.HasImages = true
	t.Cleanup(func() { require.NoError(t, network.Destroy()) })
	require.NoError(t, network.Create(s.ctx, 1))
	h := network.Host(1)
	survivors := func(end func() error) string {
		require.NoError(t, h.Run(s.ctx, `rm -f created; echo old | tee overwritten appended >synced; sync
			for file in synced overwritten; do echo new 1<>$file; done; sync synced
			echo new | tee created >>appended`))
		require.NoError(t, end())
		require.NoError(t, h.Boot(s.ctx))
		files, err := h.Output(s.ctx, "grep --files-with-matches --no-messages new appended created overwritten synced | xargs")
		require.NoError(t, err)
		return files
	}
	require.Equal(t, "appended created overwritten synced", survivors(h.PowerOff), "after a kill")
	var kept string
	for attempt := 0; attempt < 5 && kept != "synced"; attempt++ { // a sync by another program of this machine saves all
		kept = survivors(func() error { return testhost.CutPower(s.ctx, h) })
		require.Contains(t, kept, "synced", "a cut has lost a synced write")
	}
	require.Equal(t, "synced", kept, "a cut has kept unsynced writes")
}

// The marker is a file of each host that is overwritten without a sync just before a cut.
const markerFile = "/var/power-cut-marker"

func (l *cutLife) resetMarker(h *host) {
	l.on(h, "echo 0 >"+markerFile+" && sync "+markerFile)
}

func (l *cutLife) setMarker(h *host) {
	f, err := os.OpenFile(h.Path(markerFile), os.O_WRONLY, 0)
	require.NoError(l, err)
	_, err = f.WriteString("1")
	require.NoError(l, err)
	require.NoError(l, f.Close())
}

// countMarker counts whether the last cut of a booted host has lost the write to its marker.
func (l *cutLife) countMarker(h *host) {
	content, err := os.ReadFile(h.Path(markerFile))
	require.NoError(l, err)
	l.tally(hostsCut)
	if string(content) == "0\n" {
		l.tally(hostsWithLoss)
	} else {
		l.resetMarker(h)
	}
}
