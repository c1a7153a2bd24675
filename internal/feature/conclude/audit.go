package conclude

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/audit/planaudit"
	"github.com/lastwrite/lastwrite/internal/feature/incident"
)

// audit checks the finished plans and the loss statement. A veto changes no operation, but the answer has to be worded again.
func (k *conclusion) audit(c *analyze.Cluster) {
	c.Audit = planaudit.Run(c, k.HasNewAddresses)
	if !c.ApplyVetoes() {
		return
	}

	k.answer(c)
	if !c.FromText {
		incident.Describe(c, k.Lost, k.lastWrites())
	}
	incident.Open(c)
}
