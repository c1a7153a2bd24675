package answer

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// withConnectionTests adds a test of the network for each node that does not reach members whose servers run.
func withConnectionTests(c *analyze.Cluster, commands []analyze.Command) []analyze.Command {
	at := max(0, slices.IndexFunc(commands, func(x analyze.Command) bool { return isCauseFix(x) && !x.Later }))
	var tests []analyze.Command
	for _, n := range lists.Where(c.Nodes, runsOnHost) {
		isStopped := slices.ContainsFunc(commands[:at], func(x analyze.Command) bool { return recovery.IsStop(x) && x.On(n.Name) })
		from, addresses := n.Name, []string(nil)
		switch cause := n.Status.Cause; {
		case cause != nil && cause.Finding != "": // the files show the cause
		case cause != nil && cause.Endpoint != "":
			if cause.Node == n.Name || isStopped || !n.Observed.NeedsStop() { // a joiner would take the test for its donor
				from, addresses = cause.Node, []string{cause.Endpoint}
			}
		case n.Status.MayBeCutOff():
			addresses = peerAddresses(c, n)
		}
		line := connectionTest(addresses)
		if line == "" {
			continue
		}
		if same := slices.IndexFunc(tests, func(x analyze.Command) bool { return x.Run == line }); same < 0 {
			tests = append(tests, analyze.Command{
				Node: from, Run: line, Does: "test the connection", Preliminary: true,
				Why: `a timeout means a firewall or a wrong address. "Connection refused" means that nothing listens there, or that a firewall rejects it`,
			})
		} else if !tests[same].On(from) {
			tests[same].Node += ", " + from
		}
	}
	return slices.Insert(commands, at, tests...)
}

// withWaitsForDonors lets a Galera donor give up its connection to a blocked joiner before that starts again.
// Its timeout would otherwise fail the new transfer (measured with MariaDB 11.8).
func withWaitsForDonors(c *analyze.Cluster, commands []analyze.Command) []analyze.Command {
	for _, n := range lists.Where(c.Nodes, runsOnHost) {
		cause := cmp.Or(n.Status.Cause, &nodestate.Cause{})
		at := slices.IndexFunc(commands, func(x analyze.Command) bool { return isStart(x) && !x.Later && x.On(n.Name) })
		if c.System == "galera" && cause.Endpoint != "" && cause.Node != n.Name && at >= 0 {
			commands = slices.Insert(commands, at, analyze.Command{
				Node: cause.Node, Does: "wait until the blocked connection has ended", Why: "this takes up to two minutes",
				Run: recovery.Line("for i in $(seq 130); do ss -tn dst %s | grep -q SYN-SENT || break; sleep 1; done", cause.Endpoint),
			})
		}
	}
	return commands
}

// runsOnHost reports whether a shell on the node's host shares the network of its server.
func runsOnHost(n *analyze.Node) bool {
	facts := n.Observed.Facts
	return n.Status != nil && facts != nil && facts.Manager != nil && facts.Manager.Kind == nodestate.Systemd
}

// peerAddresses returns the HOST:PORT under which a node looks for the other members, or none if all of them are down.
func peerAddresses(c *analyze.Cluster, n *analyze.Node) []string {
	running := lists.Where(c.Nodes, func(peer *analyze.Node) bool { return peer != n && peer.Observed.Running })
	if c.System != "galera" {
		return lists.Map(running, func(peer *analyze.Node) string { return peer.Identity.Address })
	}
	if len(running) == 0 || n.Observed.Settings == nil {
		return nil
	}
	list, _, _ := strings.Cut(strings.TrimPrefix(n.Observed.Settings.Options["wsrep_cluster_address"], "gcomm://"), "?")
	var addresses []string
	for address := range strings.SplitSeq(list, ",") {
		host, port := splitEndpoint(strings.TrimSpace(address))
		if host != n.Name && !slices.Contains(n.Observed.Facts.Addresses, host) {
			addresses = append(addresses, "["+host+"]:"+cmp.Or(port, "4567"))
		}
	}
	return addresses
}

// splitEndpoint splits HOST or HOST:PORT, where HOST may be in brackets.
func splitEndpoint(address string) (host, port string) {
	if at := strings.LastIndex(address, ":"); at > strings.LastIndex(address, "]") {
		address, port = address[:at], address[at+1:]
	}
	return strings.Trim(address, "[]"), port
}

// tcpTarget is HOST/PORT without any character that the inner shell of connectionTest would interpret.
var tcpTarget = regexp.MustCompile(`^[\w:][\w.:-]*/\d+$`)

// connectionTest returns a line that connects to each HOST:PORT, "" if none is valid. Minimal hosts have bash, but no nc.
func connectionTest(addresses []string) string {
	var targets []string
	for _, address := range addresses {
		if host, port := splitEndpoint(address); tcpTarget.MatchString(host+"/"+port) && len(targets) < recovery.MaxTestedPeers {
			targets = append(targets, host+"/"+port)
		}
	}
	if len(targets) == 0 {
		return ""
	}
	return "for p in " + recovery.Words(targets) + `; do timeout 3 bash -c ": </dev/tcp/$p" && echo "$p: open"; [ $? != 124 ] || echo "$p: timeout"; done`
}
