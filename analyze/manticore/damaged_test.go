package manticore_test

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
)

var (
	damaged = flag.Int("damaged", 3, "how many damaged copies of each case have all their plans carried out")
	seed    = flag.Uint64("seed", 1, "seed of that damage")
)

// TestPlansOfDamagedHosts damages copies of the cases at random, and holds what
// every plan writes against its promise.
func TestPlansOfDamagedHosts(t *testing.T) {
	fixtures.FullTier(t)
	for i, name := range fixtures.Cases("manticore") {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := rand.New(rand.NewPCG(*seed, uint64(i)))
			whole := real(t, name)
			for range *damaged {
				in, what := damageSome(whole, r)
				clusters := run(t, in, analyze.Options{})
				for _, c := range clusters {
					require.NotNil(t, c.Plans, what)
					for _, p := range c.Plans {
						holds(t, p, in, what)
					}
				}
			}
		})
	}
}

// holds carries out a plan and analyses the result as repair does.
func holds(t *testing.T, p analyze.Plan, in map[string]fstest.MapFS, what string) {
	t.Helper()
	files := analyzetest.CarryOut(t, p, analyzetest.Memory(in))
	promised := map[string]fstest.MapFS{}
	for _, x := range p.Promise {
		promised[x.Node] = files[x.Node]
	}
	if len(promised) == 0 {
		return
	}
	clusters := run(t, promised, analyze.Options{})
	for _, x := range p.Promise {
		i := slices.IndexFunc(clusters, func(c analyze.Cluster) bool { return c.Name == x.Cluster })
		require.GreaterOrEqual(t, i, 0, "%s: no cluster %s\n%s", p.ID, x.Cluster, what)
		at := slices.IndexFunc(clusters[i].Nodes, func(n *analyze.Node) bool { return n.Name == x.Node })
		require.GreaterOrEqual(t, at, 0, "%s: %s is not in %s\n%s", p.ID, x.Node, x.Cluster, what)
		n := clusters[i].Nodes[at]
		require.True(t, x.Kept(n.Position), "%s: %s reaches %d instead of %d\n%s", p.ID, x.Node, n.Position.Index, x.Index, what)
		require.Equal(t, analyze.Clean, n.Start.Outcome, "%s: %s: %s\n%s", p.ID, x.Node, n.Start.Error, what)
	}
}

// damageSome changes some files of some hosts.
func damageSome(whole map[string]fstest.MapFS, r *rand.Rand) (out map[string]fstest.MapFS, what string) {
	out = map[string]fstest.MapFS{}
	for host, files := range whole {
		out[host] = maps.Clone(files)
	}
	hosts := slices.Sorted(maps.Keys(out))
	var told []string
	for range 1 + r.IntN(4) {
		host := hosts[r.IntN(len(hosts))]
		names := slices.DeleteFunc(slices.Sorted(maps.Keys(out[host])), func(name string) bool { return strings.HasPrefix(name, "var/log") })
		name := names[r.IntN(len(names))]
		b := bytes.Clone(out[host][name].Data)
		op := r.IntN(5)
		switch n := len(b); {
		case op == 0:
			delete(out[host], name)
		case n == 0:
			continue
		case op == 1:
			b = b[:r.IntN(n)]
		case op == 2:
			b[r.IntN(min(n, 4096))] ^= 1 << r.IntN(8)
		case op == 3:
			at := r.IntN(n)
			clear(b[at:min(at+512, n)])
		default: // that of another host, as after a careless copy
			if f := whole[hosts[r.IntN(len(hosts))]][name]; f != nil {
				b = f.Data
			}
		}
		if op > 0 {
			out[host][name] = &fstest.MapFile{Data: b, Mode: 0o600}
		}
		told = append(told, fmt.Sprintf("%s of %s: %d, %d bytes", name, host, op, len(b)))
	}
	return out, strings.Join(told, "\n")
}
