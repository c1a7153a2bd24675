//go:build trials

package life

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

var keptSnapshots = flag.String("snapshots", "", "race: a directory that keeps the formed cluster of each site for later runs")

func snapshotDir(t *testing.T) string {
	if *keptSnapshots != "" {
		require.NoError(t, os.MkdirAll(*keptSnapshots, 0o755))
		return *keptSnapshots
	}
	return newTempDir(t, testhost.WorkDir())
}

// snapshotIn returns the hosts of a cleanly stopped cluster at the life's site. It forms one if the directory has none.
func (l *life) snapshotIn(dir string) *testhost.Network {
	l.cluster.Relocate(filepath.Join(dir, fmt.Sprintf("%s-%.6x", l.familyName, sha256.Sum256([]byte(l.site.String())))))
	marker := filepath.Join(l.cluster.Dir, "formed")
	if _, err := os.Stat(marker); err == nil {
		return l.cluster.Network
	}

	l.notef("forming a cluster")
	require.NoError(l, l.cluster.Destroy(), "the hosts of an interrupted run")
	l.family.form()
	l.load(l.members...)
	for _, h := range slices.Backward(l.members) {
		l.stop(h)
		if l.site.has(losesPageCache) {
			l.on(h, "sync")
		}
	}

	require.NoError(l, l.cluster.Shutdown())
	require.NoError(l, os.WriteFile(marker, []byte(l.site.String()+"\n"), 0o644))
	return l.cluster.Network
}

// moveToClones continues the life on clones of a network, with a copy of its ledger. All but the lost hosts boot.
func (l *life) moveToClones(source *testhost.Network, dir string, lost []string) {
	clones, err := source.Clone(l.ctx, filepath.Join(l.dir, dir))
	l.cluster.Network = clones
	l.cluster.Relocate(clones.Dir)
	require.NoError(l, err)

	ledger := string(l.cluster.Ledger)
	require.NoError(l, testhost.Copy(l.ctx, filepath.Join(source.Dir, filepath.Base(ledger)), ledger))
	l.members = except(clones.Hosts(), lost...)
	l.boot(l.members...)
}
