package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// derivedFrom names the software from whose source the commands of a host were derived. It
// is "" if they were run on the real system, or if a person starts and stops the server.
func (h *Host) derivedFrom() string {
	switch from := h.Environment().derivedFrom(h); {
	case from != "":
		return from
	case h.Service.Snap != "" && (h.Kind.UsesSnaps() || h.Service.Unit == ""):
		return "the snap"
	case h.Product == "wesql" && h.Standalone:
		return "MySQL"
	case h.Product == "manticore" && !h.IsPackaged():
		return "Manticore's image and chart"
	}
	return h.Program().notRun
}

// notes are what an operator has to know about the environment before the first command.
func (h *Host) notes() []string {
	var out []string
	if from := h.derivedFrom(); from != "" {
		out = append(out, "These steps were derived from the source of "+from+", not run on the real system.")
	}
	return append(out, h.Environment().notes(h)...)
}

// AddNotes adds the notes of the environments to the warnings of each plan, each note once.
func AddNotes(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		for _, note := range analyze.Notes(p.Commands) {
			if !slices.Contains(p.Warnings, note) {
				p.Warnings = append(p.Warnings, note)
			}
		}
	}
}

// CountOnce notes which entries of a plan's losses an earlier one counts
// already: nodes on one side of a fork hold the same ones.
func CountOnce(list []analyze.Loss, oneSide func(a, b string) bool) {
	for i := range list {
		x := &list[i]
		for _, y := range list[:i] {
			first, last := max(x.From, y.From), min(x.To, y.To)
			if first > 0 && first <= last && (x.Node == y.Node || oneSide(x.Node, y.Node)) {
				x.Uncounted = max(x.Uncounted, min(last-first+1, x.Entries))
			}
		}
	}
}
