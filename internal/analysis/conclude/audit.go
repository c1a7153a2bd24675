package conclude

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/planaudit"
	"github.com/lastwrite/lastwrite/internal/analysis/incident"
)

// audit checks the finished plans and the loss statement. A veto changes no operation, but the answer has to be worded again.
func (k *conclusion) audit(c *analyze.Cluster) {
	k.dropVetoedFallbacks(c)
	c.Audit = planaudit.Run(c, k.HasNewAddresses)
	if !c.ApplyVetoes() {
		return
	}

	k.answer(c)
	if !c.FromText {
		incident.Describe(c, k.Lost, k.lastWrites())
	}
	answer.Explain(c)
}

// dropVetoedFallbacks audits the fallbacks like plans. No operator selects one, so a veto removes it.
func (k *conclusion) dropVetoedFallbacks(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		if len(p.Procedure.Fallbacks) == 0 {
			continue
		}

		var passed []analyze.Plan
		for at, result := range planaudit.Run(c.WithFallbacksOf(p), k.HasNewAddresses).Plans {
			if len(result.Vetoes) == 0 {
				passed = append(passed, p.Procedure.Fallbacks[at])
			}
		}
		p.Procedure.Fallbacks = passed
	}
}
