//go:build trials

package life

import (
	"fmt"

	"github.com/stretchr/testify/require"
)

// The two ways to recover an outage, which the totals compare.
const (
	byVendor    = "the vendor's procedure"
	byLastwrite = "lastwrite's plan"
)

// runControl recovers clones by the vendor's procedure, and holds the result to the same standard as a plan.
func (l *life) runControl() (expected expectation) {
	l.withClones(func(clones []*host) {
		serving, err := l.family.recoverControl(clones)
		if err == nil {
			expected, err = l.readControl(serving)
		}
		if err != nil {
			l.countRecovery(byVendor, err)
		}
		require.NoError(l, err, "without the control's rows, no answer can be graded")

		// A failed join is a result of the procedure. The rows are known, so the life goes on.
		err = l.family.joinOthers(serving, clones)
		if err == nil {
			err = l.compare(clones, expected)
		}
		l.countRecovery(byVendor, err)
	})
	return expected
}

// readControl returns the rows of the first servers of the control, which must have every acknowledged write.
func (l *life) readControl(serving []*host) (expectation, error) {
	if err := l.family.awaitService(serving); err != nil {
		return expectation{}, err
	}
	contents, err := l.readAll(serving)
	if err != nil {
		return expectation{}, err
	}

	acknowledged := l.acknowledged()
	if missing := contents.Lacks(acknowledged); len(missing) > 0 {
		return expectation{}, fmt.Errorf("the control lacks %d acknowledged writes, such as %s", len(missing), missing[0])
	}
	return expectation{acknowledged: acknowledged, control: contents}, nil
}

func (l *life) countRecovery(by string, failure error) {
	if failure != nil {
		l.count(l.familyName + ": " + by + ": FAILED")
		l.notef("%s has FAILED: %v", by, failure)
		return
	}

	l.count(l.familyName + ": " + by + ": recovered")
	l.notef("%s has recovered the cluster", by)
}
