//go:build trials

package life

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"sync"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const zeroUUID = "00000000-0000-0000-0000-000000000000"

var (
	recoveredSeqno = regexp.MustCompile(`Recovered position: [0-9a-f-]+:(\d+)`)
	savedSeqno     = regexp.MustCompile(`(?m)^seqno:\s*(\d+)`)
)

// recoverControl knows which node is damaged, and empties it.
func (g *galera) recoverControl(hosts []*host) ([]*host, error) {
	if err := g.enterOnAll(hosts, "cd "+g.dataDir()+" && { [ -e shop/products.ibd ] || rm -rf ./*; }"); err != nil {
		return nil, err
	}
	if err := g.readPositions(hosts); err != nil {
		return nil, err
	}
	return g.bootstrapMostAdvanced(hosts)
}

// bootstrapMostAdvanced bootstraps the node with the highest seqno, as in Galera's "Restarting the Cluster":
// http://galeracluster.com/documentation-webpages/restartingcluster.html
func (g *galera) bootstrapMostAdvanced(hosts []*host) ([]*host, error) {
	g.notef("the servers' own positions: %v", g.positions)

	best := slices.MaxFunc(hosts, func(a, b *host) int { return cmp.Compare(g.positions[a.Name], g.positions[b.Name]) })
	if _, err := g.enter(best, "sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' "+g.dataDir()+"/grastate.dat"); err != nil {
		return nil, err
	}
	return []*host{best}, g.bootstrap(best)
}

func (g *galera) recoverByGuide(hosts []*host) error {
	serving, err := g.recoverControl(hosts)
	if err != nil {
		return err
	}
	return g.joinOthers(serving, hosts)
}

// joinOthers starts the remaining nodes one after another.
func (g *galera) joinOthers(serving, hosts []*host) error {
	ctx, cancel := context.WithTimeout(g.ctx, 2*serviceTimeout)
	defer cancel()
	first := serving[0]
	for _, h := range lists.Where(hosts, func(h *host) bool { return h != first }) {
		serving = append(serving, h)
		if err := h.Run(ctx, g.startCommand()); err != nil {
			return err
		}
		if err := g.awaitService(serving); err != nil {
			return err
		}
	}

	// Clones are discarded after their rows have been read.
	if !slices.Contains(g.members, first) {
		return nil
	}
	return g.endBootstrap(first, hosts)
}

func (g *galera) readPositions(hosts []*host) error {
	var mutex sync.Mutex
	g.positions = map[string]int64{}
	return testhost.Each(hosts, func(h *host) error {
		seqno, err := g.readPosition(h)
		mutex.Lock()
		defer mutex.Unlock()
		g.positions[h.Name] = seqno
		return err
	})
}

// readPosition returns the seqno of grastate.dat, or else that of --wsrep-recover, or -1.
func (g *galera) readPosition(h *host) (int64, error) {
	state, err := g.enter(h, "cd "+g.dataDir()+" && { [ ! -e ibdata1 ] || cat grastate.dat; }")
	if err != nil || state == "" {
		return -1, err
	}
	if m := savedSeqno.FindStringSubmatch(state); m != nil {
		return strconv.ParseInt(m[1], 10, 64)
	}

	command := "mariadbd --user=mysql --wsrep-recover --skip-log-error --socket= --pid-file=/tmp/recover.pid 2>&1"
	if g.site.has(inContainer) {
		command = "docker run --rm " + g.containerOptions() + " " + command
	}
	out, err := g.enter(h, command)
	m := recoveredSeqno.FindStringSubmatch(out)
	if err != nil || m == nil {
		return -1, err
	}

	// Only Debian's unit passes the position to the server. A state file without a history cannot have one.
	if !g.site.has(debianUnit) {
		edit := fmt.Sprintf("cd %s && { grep -q %s grastate.dat || sed -i 's/^seqno:.*/seqno: %s/' grastate.dat; }", g.dataDir(), zeroUUID, m[1])
		if _, err := g.enter(h, edit); err != nil {
			return -1, err
		}
	}
	return strconv.ParseInt(m[1], 10, 64)
}
