package verify

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// notePlaceInCluster warns of the peers that may be ahead of a node. Those of a backup always are.
func (a *assessment) notePlaceInCluster(c *analyze.Cluster, n *analyze.Node) {
	if n.System == "galera" && len(c.Verdict.Missing) > 0 && !a.isOfBackup {
		a.node.Caveats = append(a.node.Caveats, "other members were not compared; to recover their cluster, run analyze on all of them before any bootstrap")
	}

	const ofReplica = "it is a replica, so it may be behind its source"
	if n.Role == "replica" && a.isOfBackup {
		a.node.Details = append(a.node.Details, ofReplica)
	} else if n.Role == "replica" {
		a.node.Caveats = append(a.node.Caveats, ofReplica)
	}
}

// caveats returns what the verdict on a node does not cover.
func caveats(n *analyze.Node) []string {
	out := slices.Clone(n.Caveats)
	var unverifiable uint64
	for _, file := range n.Checked {
		for _, count := range file.Kinds {
			if kind := innodb.Kind(count.Kind); kind == innodb.Encrypted || kind == innodb.NoSum {
				unverifiable += count.Pages
			}
		}
	}
	if unverifiable > 0 {
		out = append(out, prose.Count(unverifiable, "page")+" could not be checked: the checksum is missing, or needs the encryption key")
	}
	switch {
	case objectStore(n) != nil && len(n.Checked) == 0:
		out = append(out, "the files inside the snapshot, and the table data, were not checked")
	case len(n.Checked) > 0 || isArbitrator(n):
	case n.System == "galera" || n.System == "wesql":
		out = append(out, "the pages of InnoDB tables were not checked")
	case n.System == "manticore":
		out = append(out, "the documents and indexes inside the table files were not checked")
	}
	return out
}

func isArbitrator(n *analyze.Node) bool { return n.Role == "arbitrator" }
