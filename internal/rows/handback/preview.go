package handback

import (
	"context"
	"fmt"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Preview lists the changes of a selection without writing files.
type Preview struct {
	Changes uint64   // rows and schema changes
	Lines   []string // the first changes, the gaps, and what was left out
	HasGaps bool
}

// Preview describes the first limit changes that the node committed, all if limit is 0.
func (x *Extraction) Preview(ctx context.Context, limit int) (*Preview, error) {
	p := &Preview{}
	err := x.lost.walk(ctx, x.first, min(x.last, x.committed), func(r *record) error {
		if r.kind == gap {
			p.Lines, p.HasGaps = append(p.Lines, fmt.Sprintf("%s: %s", prose.Range("seqno", r.first, r.last), r.reason)), true
		}
		if r.transaction == nil || x.isShared(r.transaction) {
			return nil
		}
		verdict := ""
		if x.fork != nil {
			c, _, err := x.fork.check(r.transaction)
			if err != nil {
				return err
			}
			if c != nil {
				verdict = " (" + x.explain(c) + ")"
			}
		}
		return x.lost.rowChanges(r.transaction, func(c *rowChange) {
			if p.Changes++; limit == 0 || p.Changes <= uint64(limit) {
				p.Lines = append(p.Lines, prose.Seqno(c.Seqno)+verdict+" "+c.String())
			}
		})
	})
	if limit > 0 && p.Changes > uint64(limit) {
		p.Lines = append(p.Lines, fmt.Sprintf("and %d more (--limit)", p.Changes-uint64(limit)))
	}
	return p, err
}
