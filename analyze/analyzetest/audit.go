package analyzetest

import (
	"encoding/json"
	"testing"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/planaudit"
)

// AssertNoVeto fails for each plan that the audit vetoes: either the judge or the audit is wrong.
func AssertNoVeto(t testing.TB, clusters []analyze.Cluster, o analyze.Options) {
	t.Helper()
	for i := range clusters {
		for _, p := range clusters[i].Plans {
			if len(p.Procedure.Fallbacks) > 0 {
				AssertNoVeto(t, []analyze.Cluster{*clusters[i].WithFallbacksOf(&p)}, o)
			}
		}

		record := planaudit.Run(&clusters[i], len(o.Addresses)+len(o.Target) > 0)
		for _, result := range record.Plans {
			if len(result.Vetoes) > 0 {
				inputs, _ := json.Marshal([]any{record.Ledger, result.Plan})
				t.Errorf("the audit vetoes the plan %s: %v\n%s", result.ID, result.Vetoes, inputs)
			}
		}
	}
}
