package recovery

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// A draft is an answer whose headline is still in parts.
type draft struct {
	analyze.Answer
	headline headline
}

// A headline has the parts of the first paragraph of an answer, in their order. A condition
// is the beginning of a sentence that the next part ends. Only action is always there.
type headline struct {
	causes       string // why starts have failed
	causeTask    string // what has to be done about that
	ifDown       string // a condition: the cluster is down
	stopClients  string // for servers that the steps stop while they serve
	ifNotRunning string // a condition: the servers that seem to run do not serve
	ifNoOther    string // a condition: there is no better copy of the data
	action       string

	namesFixes bool // ifNotRunning says how to remove the causes
}

func (h *headline) text(c *analyze.Cluster) string {
	text := conditional(c, h.ifNoOther, h.action)
	text = h.stopClients + conditional(c, h.ifNotRunning, text)
	return h.causes + h.causeTask + conditional(c, h.ifDown, text)
}

func conditional(c *analyze.Cluster, condition, text string) string {
	if condition == "" {
		return text
	}
	return condition + asClause(c, text)
}

// asClause turns a headline into the continuation of a sentence. A node's name keeps its case.
func asClause(c *analyze.Cluster, headline string) string {
	if slices.ContainsFunc(c.Nodes, func(n *analyze.Node) bool { return strings.HasPrefix(headline, n.Name+" ") }) {
		return headline
	}
	return prose.Clause(headline)
}
