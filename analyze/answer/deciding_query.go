package answer

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// askWhetherServing returns the query that decides for each server which runs and was not asked. It is for a plan that has
// nothing to do if they serve.
func askWhetherServing(c *analyze.Cluster) (queries []analyze.Command) {
	if len(c.Plans[0].Fates) == 0 || c.Plans[0].Kind == analyze.Wait {
		return nil
	}

	for _, n := range c.Nodes {
		if n.Observed.Service() != nodestate.NotAsked || n.Role == "arbitrator" {
			continue
		}

		query := decidingQuery(n)
		if same := slices.IndexFunc(queries, func(x analyze.Command) bool { return x.Run == query.Run }); same >= 0 {
			queries[same].Node += ", " + n.Name
		} else {
			queries = append(queries, query)
		}
	}
	return queries
}

func decidingQuery(n *analyze.Node) analyze.Command {
	h := recovery.HostOf(n)
	code, sign := h.Serves(), "answers this"
	switch {
	case n.Standalone && h.Service.Client != "":
		code = h.Environment().Ask(h, "SELECT 1")
	case h.Program().IsGalera && !code.IsEmpty():
		sign = "answers Primary"
	}

	// A query also fails for a wrong login, so its failure alone is no reason for a stop.
	query := analyze.Command{Node: n.Name, Check: true, Preliminary: true, Remote: h.Remote(), Does: "ask the server"}
	query.Why = "a healthy member " + sign + ". If one does not, and its clients fail too, stop it, and analyze again" + recovery.StopAdvice(n)
	return recovery.WithCode(query, step.Reads, cmp.Or(code, shell.Cmd(analyze.Task("Send it a query, as its clients do."))))
}
