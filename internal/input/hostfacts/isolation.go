package hostfacts

import (
	"context"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// isolatedWait replaces replyWait for a daemon that is known to have no leader. It is still asked, and an answer counts.
const isolatedWait = time.Second

// noLeader matches the error of a daemon that has asked every member (cowsql/go-cowsql internal/protocol/errors.go ErrNoAvailableLeader).
var noLeader = regexp.MustCompile(`no available (?:cowsql|dqlite) leader server found`)

// replyLimit returns how long the server with this process and these sockets gets for its answer.
//
// A slow server must not be taken for a dead one, so the short limit needs two witnesses. The sockets alone would
// also fit a sole voter whose other members are off. The second witness is the list of voters, or else the log.
func (r *reader) replyLimit(ctx context.Context, pid int, sockets []tcpSocket) time.Duration {
	if r.protocol != incusREST || !r.reachesNoPeer(sockets) {
		return replyWait
	}
	if r.hasSeveralVoters() || r.hasLoggedNoLeader(ctx, pid) {
		return isolatedWait
	}
	return replyWait
}

// hasSeveralVoters reports whether the daemon's own list of members rules out that it is a majority alone.
func (r *reader) hasSeveralVoters() bool {
	if r.Root == nil {
		return false
	}

	local := hostlayout.ReadLocalDB(r.Root, path.Join(strings.TrimPrefix(r.Dir, "/"), "../local.db"))
	voters := lists.Where(local.Nodes, func(n hostlayout.Node) bool { return n.Role.Set && n.Role.V == hostlayout.Voter })
	return len(voters) > 1
}

// reachesNoPeer reports whether a server has tried to reach another member, and is connected to no other host.
// A connection to a host that has lost power stays established for minutes, but its data is sent again and again.
func (r *reader) reachesNoPeer(sockets []tcpSocket) bool {
	hasTried := false
	for _, s := range sockets {
		switch {
		case s.state == tcpListen, s.remote.Addr() == s.local.Addr():
		case s.state == tcpEstablished && !s.hasRetransmitted:
			return false
		case slices.Contains(r.ports, s.remote.Port()):
			hasTried = true
		}
	}
	return hasTried
}

func (r *reader) hasLoggedNoLeader(ctx context.Context, pid int) bool {
	ctx, cancel := context.WithTimeout(ctx, isolatedWait)
	defer cancel()

	text, err := r.journalctl(ctx, "--boot", "--since=-2min", "--lines=200", fmt.Sprint("_PID=", pid))
	return err == nil && noLeader.Match(text)
}
