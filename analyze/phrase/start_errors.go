package phrase

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// StartErrors quotes what the servers print that will fail to start: it is what the reader has seen.
// Nodes with the same message share a sentence.
func StartErrors(c *analyze.Cluster) (sentences []string) {
	const most = 2 // -v has the forecast of each node
	failing := lists.Where(c.Nodes, func(n *analyze.Node) bool { return failsToStart(c, n) })
	messages := lists.Distinct(failing, startError)
	for _, message := range messages[:min(len(messages), most)] {
		same := lists.Where(failing, func(n *analyze.Node) bool { return startError(n) == message })
		names := strings.Join(lists.Map(same, func(n *analyze.Node) string { return n.Name }), ", ")
		if len(same) > 3 {
			names = prose.Count(len(same), "node")
		}
		sentences = append(sentences, names+": "+message)
	}
	return sentences
}

func failsToStart(c *analyze.Cluster, n *analyze.Node) bool {
	fails := n.Start.Outcome == analyze.Refuses || n.Start.Outcome == analyze.Crashes
	isLogged := n.Status != nil && n.Status.Cause != nil && n.Status.Cause.Quote != "" // the headline has the real line
	if !fails || n.Start.Error == "" || n.Running || isLogged {
		return false
	}
	// Beside a node that runs or may bootstrap, it is normal that the others can only join.
	canLead := func(o *analyze.Node) bool { return o.Running || o.Start.Outcome == analyze.Clean }
	isOnlyUnsafe := n.Start.Joins || strings.Contains(n.Start.Error, "may not be safe to bootstrap")
	if isOnlyUnsafe && isForecastOfBootstrap(n) && !bootstraps(&c.Answer, n.Name) { // the operator must not try it
		return false
	}
	return !isOnlyUnsafe || !slices.ContainsFunc(c.Nodes, canLead)
}

// startError returns the first sentence of a server's message.
func startError(n *analyze.Node) string {
	message, _, _ := strings.Cut(n.Start.Error, "\n")
	message, _, _ = strings.Cut(message, ". ")
	return prose.Either(isForecastOfBootstrap(n), "a bootstrap", "a start") + ` fails with "` + strings.TrimSpace(message) + `"`
}

func isForecastOfBootstrap(n *analyze.Node) bool { return n.System == "galera" && !n.Standalone }
