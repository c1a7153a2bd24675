package logs

import (
	"cmp"
	"context"
	"fmt"
)

// A Fault is a gap anywhere in a run.
type Fault struct {
	Gap            *Gap
	IsLoss         bool // false if it is only a limit of this program, or was not examined
	Earlier, Later *Log // the neighbours of missing logs; nil for any other fault
}

// Faults returns all gaps in a run. Unless readsAll is set, it goes only by the numbers and the heads of the logs.
func (r Run) Faults(ctx context.Context, readsAll bool) (faults []Fault) {
	var previous *Log
	for l := range r.All(ctx) {
		if previous != nil {
			faults = append(faults, previous.faultsUpTo(ctx, l, readsAll)...)
		}
		previous = l
	}
	return append(faults, previous.faultsUpTo(ctx, nil, readsAll)...)
}

// faultsUpTo takes the next log of the run, which is nil at its end.
func (l *Log) faultsUpTo(ctx context.Context, next *Log, readsAll bool) (faults []Fault) {
	isMissing := next != nil && next.number > l.number+1
	isEncrypted := readsAll && l.limit == nil && l.ending(ctx).isEncrypted // that read may find a limit
	if l.limit != nil {
		faults = append(faults, Fault{Gap: &Gap{Log: l.Name, Text: l.describeLimit(), Begins: l.Created, IsLimit: true}})
	}
	if !readsAll || l.limit != nil || isEncrypted { // only the numbers can be seen
		if isMissing {
			g := gapFrom(l.number+1, next)
			g.Begins = l.Created
			faults = append(faults, Fault{Gap: g, IsLoss: readsAll, Earlier: l, Later: next})
		}
		return faults
	}

	if damage := l.damageBefore(ctx, next); damage != nil {
		return []Fault{{Gap: damage, IsLoss: true}}
	}
	if next == nil || !next.HasHeader && !isMissing { // that log has its own fault
		return nil
	}

	switch g := l.gapBefore(ctx, next); {
	case g == nil:
		return nil
	case isMissing:
		return []Fault{{Gap: g, IsLoss: true, Earlier: l, Later: next}}
	default:
		return []Fault{{Gap: g, IsLoss: true}}
	}
}

// damageBefore returns nil if a log is not damaged. Before a next log, a truncation is a matter of continuity.
func (l *Log) damageBefore(ctx context.Context, next *Log) *Gap {
	end := l.ending(ctx)
	g := &Gap{Log: l.Name, Begins: cmp.Or(end.lastEvent, l.Created)}
	switch {
	case !l.HasHeader && l.Size == 0 && next == nil: // its copy has only begun
		return nil
	case !l.HasHeader:
		g.Text = l.Name + " is damaged at its beginning"
	case end.isDamaged:
		g.Text = fmt.Sprintf("%s is damaged at byte %d", l.Name, end.offset)
	case next == nil && end.isTruncated && !end.isInUse:
		g.Text = fmt.Sprintf("%s is truncated at byte %d", l.Name, end.offset)
	default:
		return nil
	}

	if next != nil {
		g.Resumes = next.Created
	}
	return g
}
