package logs

import (
	"context"
	"time"
)

// A Stretch is logs with consecutive numbers.
type Stretch struct {
	First, Last *Log
	Count       int
}

// Stretches groups logs by run and number.
func Stretches(ctx context.Context, logs []*Log) (stretches []Stretch) {
	for _, r := range Runs(ctx, logs) {
		stretches = append(stretches, Stretch{First: r[0], Last: r[0], Count: 1})
		for _, l := range r {
			switch s := &stretches[len(stretches)-1]; {
			case l.number > s.Last.number+1:
				stretches = append(stretches, Stretch{First: l, Last: l, Count: 1})
			case l.number > s.Last.number:
				s.Last = l
				s.Count++
			}
		}
	}
	return stretches
}

// End returns the last moment that the stretch is known to cover, without reading a log.
func (s Stretch) End() time.Time {
	if s.Last.end == nil || !s.Last.end.last.Time.After(s.Last.Created) {
		return s.Last.Created
	}
	return s.Last.end.last.Time
}

// Has reports whether a log is one of the stretch.
func (s Stretch) Has(l *Log) bool {
	isInRange := s.First.number <= l.number && l.number <= s.Last.number
	isOfItsTime := s.First.mayPrecede(l) && (l.mayPrecede(s.Last) || l.IsCopyOf(s.Last))
	return l.IsOfSeries(s.First) && isInRange && isOfItsTime
}
