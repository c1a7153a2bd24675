package nodestate

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An Observation is evidence about a server that does not serve. It claims no cause, and no cause removes it.
type Observation struct {
	Kind string `json:"kind" redact:"keep"` // log, donor, differs, changed or host
	Node string `json:"node"`               // whose log or host shows it
	Text string `json:"text"`
	Test string `json:"test,omitempty" redact:"keep"` // a read-only command that shows it on that host
	// Minor marks what the first screen omits: most differences and changes are noise.
	Minor bool `json:"minor,omitempty"`

	isIncidental bool // a setting that no line of the log names
}

// IsQuote reports whether Text is a line of a log.
func (o Observation) IsQuote() bool { return o.Kind == "log" || o.Kind == "donor" }

// observations returns the first new error of an attempt, that of its donor, and what is special about the host. cause may be nil.
func (c *cluster) observations(e *Evidence, a *startlog.Attempt, cause *Cause) (found []Observation) {
	cause = cmp.Or(cause, &Cause{})
	quoted := cause.Quote
	if q := c.firstNewError(e, a); q != nil {
		found = append(found, Observation{Kind: "log", Node: e.Node, Text: q.Message()})
	}
	if donor, line, ok := strings.Cut(c.donorError(e, a), ": "); ok && cause.ID != invalidOption { // its abort breaks the donor's connection
		found = append(found, Observation{Kind: "donor", Node: donor, Text: line})
	}
	for _, o := range found {
		quoted += " " + o.Text
	}
	for _, q := range a.Unusual {
		quoted += " " + q.Message()
	}
	found = append(found, ranked("differs", e.Node, c.differences(e), quoted)...)
	found = append(found, ranked("changed", e.Node, e.changes(a), quoted)...)
	if cause.isCertain() {
		DemoteIncidental(found)
	}
	return append(found, c.hostObservations(e, cause)...)
}

// DemoteIncidental makes the differences and changes minor that only matter while the cause is unknown.
func DemoteIncidental(observations []Observation) {
	for i, o := range observations {
		observations[i].Minor = o.Minor || o.isIncidental
	}
}

// firstNewError returns the first error that the last good start did not have, or else such a warning; nil if there is none.
// A server without a good start in its log is compared with those of its peers.
func (c *cluster) firstNewError(e *Evidence, a *startlog.Attempt) *startlog.Quote {
	for _, q := range a.NewErrors {
		isRoutine := slices.ContainsFunc(c.nodes, func(peer *Evidence) bool { return peer.Log.StartsDespite(q) })
		if e.Log.Served() != nil || !isRoutine {
			return &q
		}
	}
	return nil
}

// ranked puts the differences first whose name or value is quoted, and then the versions of programs. At most two are not minor.
func ranked(kind, node string, differences []difference, quoted string) (found []Observation) {
	const shown = 2
	const (
		isInLine = iota
		isSoftware
		hasValue
		isOpaque
	)
	rank := func(d difference) int {
		switch {
		case d.isQuoted(quoted):
			return isInLine
		case d.isSoftware:
			return isSoftware
		case d.isOpaque:
			return isOpaque
		}
		return hasValue
	}
	for i, d := range slices.SortedStableFunc(slices.Values(differences), func(a, b difference) int { return rank(a) - rank(b) }) {
		found = append(found, Observation{Kind: kind, Node: node, Text: d.text, Minor: i >= shown, isIncidental: rank(d) > isSoftware})
	}
	return found
}

// isQuoted reports whether lines have the name or the value.
func (d difference) isQuoted(lines string) bool {
	const shortest = 4 // "ON", "set" and small numbers occur by chance
	canonical := func(s string) string { return strings.ToLower(strings.ReplaceAll(s, "-", "_")) }
	value, _, _ := strings.Cut(d.value, " ")
	occurs := func(word string) bool {
		return len(word) >= shortest && strings.Contains(canonical(lines), canonical(word))
	}
	return occurs(d.name) || occurs(value)
}

// changes returns what has changed since the last good start began, the latest first.
func (e *Evidence) changes(a *startlog.Attempt) (found []difference) {
	good := e.Log.Served()
	if good == nil {
		return nil
	}
	if good.Version != "" && a.Version != "" && good.Version != a.Version {
		found = append(found, difference{text: "the version, from " + good.Version + " to " + a.Version, isSoftware: true})
	}
	recent := lists.Where(e.facts().Changes, func(c Change) bool { return good.Start.Year() > 1 && c.Time.After(good.Start) })
	for _, c := range slices.Backward(recent) {
		text := c.Name + prose.If(c.To != "", " (%s)", c.To) + " at " + formatTime(c.Time)
		found = append(found, difference{name: c.Name, text: text, isSoftware: !path.IsAbs(c.Name)})
	}
	return found
}
