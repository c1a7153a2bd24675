package ondisk

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// A Coverage says which part of a node's history its logs have. That they show no event proves something only there.
type Coverage struct {
	Files     []string  `json:",omitempty"` // the oldest first
	Stretches []Stretch `json:",omitempty"`
	// IsAssumed marks a bundle that does not record this. Its log counts as whole, as it did when the bundle was made.
	IsAssumed bool `json:",omitempty"`
}

// A Stretch is a part of one history that a log has without a gap.
type Stretch struct {
	UUID  galera.UUID
	First int64 // the first position of the node that the log states
	Last  int64 // the highest that it states, also of the group
}

func coverageOf(log *serverlog.Log) *Coverage {
	c := &Coverage{Files: log.Files}
	whole := log.CompleteFrom(serverlog.ClusterView)
	kinds := []serverlog.Kind{
		serverlog.SavedState, serverlog.RecoveredPosition, serverlog.NewGroup, serverlog.ClusterView, serverlog.Connected, serverlog.Shift,
	}

	var open *Stretch
	for _, e := range log.Of(kinds...) {
		u, isNamed := galera.ParseUUID(e.Position.UUID)
		seqno := e.Position.Seqno
		switch {
		case e.Line < whole:
		case e.Kind == serverlog.Shift && open != nil:
			open.Last = max(open.Last, e.First)
		case !isNamed || u.IsZero():
		case open != nil && open.UUID == u:
			open.Last = max(open.Last, seqno)
		case e.Kind == serverlog.NewGroup:
			open = c.begin(u, 0)
		case e.Kind != serverlog.Connected && seqno >= 0: // a joiner connects at the position of the group, not at its own
			open = c.begin(u, seqno)
		}
	}
	return c
}

func (c *Coverage) begin(u galera.UUID, seqno int64) *Stretch {
	c.Stretches = append(c.Stretches, Stretch{UUID: u, First: seqno, Last: seqno})
	return &c.Stretches[len(c.Stretches)-1]
}

// join returns the coverage of two logs. Nothing is known of the time between them.
func (c *Coverage) join(later *Coverage) *Coverage {
	return &Coverage{Files: slices.Concat(c.Files, later.Files), Stretches: slices.Concat(c.Stretches, later.Stretches)}
}

// Covers reports whether the logs begin before the node reached a seqno, and go on until it or its group had.
func (j *ErrorLog) Covers(history galera.UUID, seqno uint64) bool {
	return j.Spans(history, int64(seqno)-1, int64(seqno))
}

// Spans reports whether the logs have all that the node did between two positions of a history.
func (j *ErrorLog) Spans(history galera.UUID, first, last int64) bool {
	if j.Coverage == nil {
		return false
	}
	return j.Coverage.IsAssumed || slices.ContainsFunc(j.Coverage.Stretches, func(s Stretch) bool {
		return s.UUID == history && s.First <= first && last <= s.Last
	})
}

// Precedes reports whether a line of the logs is known to be before another one.
func (j *ErrorLog) Precedes(a, b parse.Span) bool {
	if a.File == b.File {
		return a.Offset < b.Offset
	}
	if j.Coverage == nil {
		return false
	}
	earlier, later := slices.Index(j.Coverage.Files, a.File), slices.Index(j.Coverage.Files, b.File)
	return earlier >= 0 && earlier < later
}

// MayPrecede reports whether a line of the logs is before another one, or their order is unknown.
func (j *ErrorLog) MayPrecede(a, b parse.Span) bool {
	if a.File == b.File {
		return a.Offset < b.Offset
	}
	return !j.Precedes(b, a)
}
