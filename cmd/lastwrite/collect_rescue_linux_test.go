package main

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

// Between the bundles and the copies, the write sets of the kept node move in its cache: it gets that of its peer.
func TestExtractFromLaterCopies(t *testing.T) {
	fixtures.FullTier(t)
	for _, c := range []struct{ family, name, cache string }{
		{"galera", "split-brain-isolated-pc-bootstrap", "/data/galera.cache"},
		{"manticore", "split-brain-every-type", "/data/var/lib/manticore/galera.cache"},
	} {
		t.Run(c.family, func(t *testing.T) {
			s := newMockSite(t, c.family, c.name, onOwnHost)
			kept, peer, lost := s.nodes[0], s.nodes[1], s.nodes[2]
			collectInto := func(dir string) {
				s.out = filepath.Join(s.dir, dir)
				s.collect("--path", "data", "--data", "--ssh", strings.Join(s.nodes, ","))
			}
			extract := func(out string) int {
				status, _, _ := cli.Run(t, "extract", filepath.Join(s.dir, "first"), "--node", lost, "--not-in", kept, "--out", filepath.Join(s.dir, out))
				return status
			}
			collectInto("first")
			want := extract("unchanged")

			s.write(kept+c.cache, s.read(peer+c.cache))
			require.NoError(t, os.Chtimes(filepath.Join(s.dir, kept+c.cache), time.Time{}, time.Unix(1e9, 0)))
			collectInto("later")
			archive := collect.Node{Name: kept}.DataFile()
			s.write("first/"+archive, s.read("later/"+archive))
			require.Equal(t, 4, extract("refused"), "nothing explains a change on a stopped node")

			manifest := "first/" + collect.ManifestName
			s.write(manifest, regexp.MustCompile(`"running": *false`).ReplaceAllString(s.read(manifest), `"running": true`))
			require.Equal(t, want, extract("changed"))
			assert.Equal(t, s.read("unchanged/replay.sql"), s.read("changed/replay.sql"))
		})
	}
}
