package recovery

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// ExcerptHost returns the host that an excerpt is of. options is Options.Host. A
// listing names the live directory if it has a whole path.
func ExcerptHost(e *analyze.Excerpt, product, options string) *Host {
	h := NewHost(e.Name, product, e.Path, options, "")
	if e.Listing != nil && path.IsAbs(e.Listing.Path) {
		h.Data = e.Listing.Path
	}
	return h
}

// An order to bootstrap that rests on state files names what no state file shows: an edit, and a component
// that was bootstrapped apart from these nodes, by hand or by a plain start.
const (
	UnlessSplit         = ", unless a second cluster was bootstrapped."
	UnlessEditedOrSplit = ", unless its grastate.dat was edited or a second cluster was bootstrapped."
)

// ConditionalBootstrap returns the headline for the most advanced of some nodes that may not be all. doubt says why they may not.
func ConditionalBootstrap(best string, nodes int, doubt string) string {
	return fmt.Sprintf("Only if these %d are all nodes of the cluster, and no second cluster was bootstrapped, bootstrap %s. "+
		"%s, so any other node may be ahead, or still running.", nodes, best, doubt)
}

const askForFilesID = "give-the-files"

// AskForFiles returns the plan for nodes of which no data files were given. It
// asks for bundles, which are small enough to be sent.
func AskForFiles(title string, hosts []*Host) analyze.Plan {
	p := analyze.Request(askForFilesID, title, "no data files were provided", lists.Map(hosts, func(h *Host) analyze.Loss {
		return analyze.Loss{Node: h.Node, Text: "unknown: no data files were provided", Unknown: true}
	})...)
	analyse := "lastwrite analyze"
	for _, h := range hosts {
		p.Commands = append(p.Commands, analyze.Command{Node: h.Node, Run: Line("lastwrite bundle %s -o %s", h.Data, h.Node+".tar.zst"), Why: "collect " +
			"a diagnostic bundle (metadata only, not a backup)"})
		analyse += Line(" %s", h.Node+".tar.zst")
	}
	if len(hosts) > 1 {
		p.Commands = append(p.Commands, analyze.Command{Run: analyse, Later: true, Why: "once you have the bundles of all nodes, run"})
	}
	return p
}

// CheckMembers returns the step on a Galera node that confirms that the provided nodes are all.
func CheckMembers(node, provided string) analyze.Command {
	return analyze.Command{
		Node: node, Does: "check the members", Why: "they are listed in wsrep_cluster_address",
		Run: analyze.Task("If there is a database node besides " + provided +
			", do not continue: analyze its state file too."),
	}
}

// RecoverPositions names the server's own way to the position of crashed Galera nodes.
func RecoverPositions(crashed string) analyze.Command {
	return analyze.Command{
		Later: true, Why: "or let the server of " + crashed + " recover its position",
		Run: analyze.Task("While it is down, run mariadbd or mysqld with --wsrep-recover, which changes the " +
			"data files. Provide its \"Recovered position\" line together with the node's grastate.dat."),
	}
}
