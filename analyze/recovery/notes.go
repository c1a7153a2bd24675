package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// derivedFrom names the software from whose source the commands of a host were derived. It
// is "" if they were run on the real system, or if a person starts and stops the server.
func (h *Host) derivedFrom() string {
	switch from := h.environment().derivedFrom(h); {
	case from != "":
		return from
	case h.Service.Snap != "" && (h.Kind.UsesSnaps() || h.Service.Unit == ""):
		return "the snap"
	case h.product == "wesql" && h.Standalone:
		return "MySQL"
	case h.product == "manticore" && !h.IsPackaged():
		return "Manticore's image and chart"
	}
	return h.program().notRun
}

// notes are what an operator has to know about the environment before the first command.
func (h *Host) notes() []string {
	var out []string
	if from := h.derivedFrom(); from != "" {
		out = append(out, "These steps were derived from the source of "+from+", not run on the real system.")
	}
	return append(out, h.environment().notes(h)...)
}

// addNotes adds the notes of the environments to the warnings of each plan, each note once.
func addNotes(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		for _, note := range analyze.Notes(p.Commands) {
			if !slices.Contains(p.Warnings, note) {
				p.Warnings = append(p.Warnings, note)
			}
		}
	}
}
