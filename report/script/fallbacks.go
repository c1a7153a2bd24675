package script

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// fallbacks returns the bootstraps that this script can run in the place of its joint start.
func (r *Recovery) fallbacks() []analyze.Plan {
	sites := Sites(r.Plan)
	isKnown := func(s analyze.Site) bool {
		return slices.ContainsFunc(sites, func(known analyze.Site) bool { return known.Node == s.Node })
	}
	return lists.Where(r.Plan.Procedure.Fallbacks, func(p analyze.Plan) bool {
		return !inPods(sites) && recovery.NoScript(&p) == "" && !recovery.TakesCopies(&p) && every(Sites(&p), isKnown)
	})
}

// writeFallbacks writes a function for each, which replaces the steps and the settings of the plan. The nodes keep their numbers and notes.
func (r *Recovery) writeFallbacks(b *bytes.Buffer, members []analyze.Site) {
	var bases []string
	for _, p := range r.fallbacks() {
		fallback := *r
		fallback.Plan, fallback.isFallback = &p, true
		fallback.Incident = r.FallbackIncidents[p.Base]
		base := nodeNumbers([]string{p.Base}, members)
		bases = append(bases, base)

		fmt.Fprintf(b, "\n# Only if the joint start fails: the bootstrap of %s.\n", r.text(p.Base))
		fmt.Fprintf(b, "# shellcheck disable=SC2317,SC2329 # it is called by its number\nplan_from_%s() {\n", base)
		fallback.writePlan(b, members, len(r.Plan.Commands))
		b.WriteString("}\n")
	}
	fmt.Fprintf(b, "fallbacks='%s'\n", strings.Join(bases, " "))
}
