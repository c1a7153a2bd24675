package galera

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkFailedTransfers reports why state transfers failed: the next one fails in the same way.
func checkFailedTransfers(g *group) (found check.Problems) {
	told := map[string]bool{}
	for _, m := range g.all {
		for _, f := range slices.Backward(m.Log.Failures) {
			donor := slices.IndexFunc(g.all, func(o *model) bool { _, name := o.self(); return name == f.Donor })
			if f.Missing == 0 && donor >= 0 { // only the donor's log has the reason
				for _, x := range g.all[donor].Log.Failures {
					if x.Joiner == f.Joiner && x.Missing > 0 {
						f.Missing = x.Missing
					}
				}
			}
			if told[f.Joiner] {
				continue
			}
			told[f.Joiner] = true
			why := fmt.Sprintf("The error log of %s has the reason shortly before this line.", f.Donor)
			if f.Missing > 0 {
				why = fmt.Sprintf("The write-set cache of %s is too small: it did not hold %s any more, which the joining node needs to certify what comes next. The next transfer fails in the same way under load: set a larger gcache.size on %s before %s joins, or let it join while little is written.", f.Donor, prose.Seqno(f.Missing), f.Donor, f.Joiner)
			}
			found = append(found, check.New("LWG056", "", m.at(f.Span, f.Quote), "%s could not send its state to %s. %s", f.Donor, f.Joiner, why))
		}
	}
	return found
}
