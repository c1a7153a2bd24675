package conclude

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

// A NoPlanError says that no cluster has the plan that a request selects.
type NoPlanError struct {
	Available []string // the IDs of all plans
	IsTied    bool     // the request has a code that several of them share
}

// Error implements error.
func (e *NoPlanError) Error() string {
	return "no such plan; available: " + strings.Join(e.Available, ", ")
}

// PlanFrom returns the index of the plan that --choose node selects, -1 if the node is the base of none. Of several, the
// plan continue-from-NODE is the one that the flag has always meant.
func PlanFrom(plans []analyze.Plan, node string) int {
	if at := slices.IndexFunc(plans, func(p analyze.Plan) bool { return p.Base == node && strings.HasPrefix(p.ID, "continue") }); at >= 0 {
		return at
	}
	return slices.IndexFunc(plans, func(p analyze.Plan) bool { return p.Base == node })
}

func (k *conclusion) selectCluster() {
	if k.Cluster == "" {
		return
	}
	all := k.Result.Clusters
	k.Others = lists.Where(all, func(c analyze.Cluster) bool { return c.ID != k.Cluster })
	k.Result.Clusters = lists.Where(all, func(c analyze.Cluster) bool { return c.ID == k.Cluster })
}

// selectPlan leaves only the requested plan in each cluster that has it.
func (k *conclusion) selectPlan() error {
	if k.Plan == "" && k.Base == "" {
		return nil
	}
	var ids []string
	var found, isTied bool
	k.eachCluster(func(c *analyze.Cluster) {
		ids = append(ids, lists.Map(c.Plans, func(p analyze.Plan) string { return p.ID })...)
		matches := k.requestedPlans(c)
		isTied = isTied || len(matches) > 1
		if len(matches) == 1 {
			c.Plans = matches
			c.Plans[0].Chosen = true
			found = true
		}
	})
	if !found {
		return &NoPlanError{Available: ids, IsTied: isTied}
	}
	return nil
}

func (k *conclusion) requestedPlans(c *analyze.Cluster) []analyze.Plan {
	if strings.HasPrefix(k.Plan, report.PlanCodePrefix) {
		return plansWithCode(c, k.Plan)
	}
	at := slices.IndexFunc(c.Plans, func(p analyze.Plan) bool { return p.ID == k.Plan })
	if k.Plan == "" {
		at = PlanFrom(c.Plans, k.Base)
	}
	if at < 0 {
		return nil
	}
	return c.Plans[at : at+1]
}
