package recovery

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	// peerList is wsrep_cluster_address as Galera logs it, before and after it has tried to connect.
	peerList = regexp.MustCompile(`(?:connecting to group '[^']*', peer '|gcomm://)([\w.:,-]+)`)
	peer     = regexp.MustCompile(`^(\w[\w.-]*):?(\d*)$`)
)

// MaxTestedPeers bounds the length of the command.
const MaxTestedPeers = 8

// TestPeers returns the step that tests the connections from a Galera node to the peers that its log
// names. ok is false if it names none.
func TestPeers(log []byte) (test analyze.Command, ok bool) {
	const searched = 1 << 20
	matches := peerList.FindAllSubmatch(log[max(0, len(log)-searched):], -1)
	if len(matches) == 0 {
		return test, false
	}
	var peers []string
	for address := range strings.SplitSeq(string(matches[len(matches)-1][1]), ",") {
		if m := peer.FindStringSubmatch(address); m != nil && len(peers) < MaxTestedPeers {
			peers = append(peers, m[1]+"/"+cmp.Or(m[2], "4567"))
		}
	}
	// Minimal hosts and images have bash, but no nc.
	each := shell.Cmd("for p in").With(lists.Map(slices.Compact(peers), Quote)...)
	return WithCode(analyze.Command{
		Why: `on the node that failed, test the connections to its peers. "Connection refused" means that the server there is down; ` +
			"no output for a peer means a firewall or a wrong address",
	}, step.Reads, shell.Loop(each, shell.Cmd(`timeout 3 bash -c ": </dev/tcp/$p" && echo "$p is open"`))), len(peers) > 0
}

// OpenTransferPorts returns the step for joiners whose logs end in a state transfer. Neither side logs a
// blocked port until TCP gives up, two minutes later.
func OpenTransferPorts(joiners string) analyze.Command {
	return analyze.Command{
		Run: analyze.Task("Open TCP ports 4568 (IST) and 4444 (SST) on " + joiners + ", and read the donor's log."),
		Why: "a large transfer takes hours. If no data arrives",
	}
}
