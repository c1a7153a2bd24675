//go:build trials

package oracle

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Writes is the record of a cluster in which each transaction is one write. The IDs count from 1.
type Writes struct {
	Attempted    int64 // the highest ID
	Acknowledged []int64
	Held         map[string][]int64 // by node: what a real server finds in its directory
}

// MissingFrom returns the acknowledged writes that are not kept.
func (w Writes) MissingFrom(kept []int64) []int64 {
	return lists.Where(w.Acknowledged, func(id int64) bool { return !slices.Contains(kept, id) })
}

// Discarded returns the acknowledged writes that are not kept although a directory has them.
func (w Writes) Discarded(kept []int64) []int64 {
	return lists.Where(w.MissingFrom(kept), func(id int64) bool {
		for _, held := range w.Held {
			if slices.Contains(held, id) {
				return true
			}
		}
		return false
	})
}

// CheckStatement returns an error unless a loss statement is the real loss, or calls it unknown. A condition excuses nothing.
// A count may include writes that were committed and not acknowledged.
func (w Writes) CheckStatement(stated analyze.Losses, kept []int64) error {
	least := uint64(len(w.MissingFrom(kept)))
	most := uint64(w.Attempted) - uint64(len(kept))
	isCount := stated.Entries > 0 && strings.HasPrefix(stated.Amount, fmt.Sprint(stated.Entries)) || stated.Known && !strings.Contains(stated.Amount, "at least")
	switch {
	case stated.Kind == analyze.LossUnstated:
	case (stated.Kind == analyze.LosesNothing || isCount) && stated.Entries < least:
		return fmt.Errorf("the answer says %q, and %d acknowledged writes are missing", stated.Text, least)
	case (isCount || strings.HasPrefix(stated.Amount, "at least")) && stated.Entries > most:
		return fmt.Errorf("the answer says %q, and at most %d writes are missing", stated.Text, most)
	}
	return nil
}
