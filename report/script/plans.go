package script

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A section is a group of settings under a heading.
type section struct {
	heading  string
	settings []setting
}

// writePlans writes the plan, and for each fallback only what differs from it.
func (r *Recovery) writePlans(b *bytes.Buffer, members []analyze.Site) {
	fallbacks := r.fallbacks()
	shared := findSharedCommands(append([]analyze.Plan{*r.Plan}, fallbacks...))

	s := r.newSchedule(members)
	r.writeSteps(b, s, shared)
	shared.define(b)
	r.restore(b, Sites(r.Plan))
	inherited := r.writeSections(b, s, nil)

	var bases []string
	for _, p := range fallbacks {
		base := nodeNumbers([]string{p.Base}, members)
		bases = append(bases, base)

		// The nodes keep their numbers and their notes.
		fallback := r.asFallback(&p)
		s := fallback.newSchedule(members)
		s.earlierCommands = len(r.Plan.Commands)

		fmt.Fprintf(b, "\n# Only if the joint start fails: the bootstrap of %s.\n", r.text(p.Base))
		fallback.writeApproval(b, base)
		fmt.Fprintf(b, "# shellcheck disable=SC2317,SC2329 # it is called by its number\nplan_from_%s() {", base)
		fallback.writeSteps(b, s, shared)
		fallback.writeSections(b, s, inherited)
		b.WriteString("}\n")
	}
	fmt.Fprintf(b, "fallbacks='%s'\n", strings.Join(bases, " "))
}

// writeSections writes the roles, and the settings that are not inherited. It returns those settings.
func (r *Recovery) writeSections(b *bytes.Buffer, s *schedule, inherited []setting) (written []setting) {
	for _, group := range r.sections(s) {
		own := lists.Where(group.settings, func(v setting) bool { return !slices.Contains(inherited, v) })
		if len(own) > 0 {
			writeSettings(b, group.heading, own)
		}
		written = append(written, own...)
	}

	r.writeRoles(b, s)
	r.writeLeftovers(b, s)
	return written
}

func (r *Recovery) sections(s *schedule) []section {
	summary, downSince := r.incidentSummary()
	reports := []setting{
		{name: "incident", value: summary},
		{name: "down_since", value: strconv.FormatInt(downSince, 10)},
		{name: "record_head", value: r.recordHead(s.members)},
	}
	leftovers := []setting{{name: "has_leftovers", value: yesNo(len(r.leftoverRows(s)) > 0)}}

	return []section{
		{"The expected result.", targetSettings(r.Plan, s.members)},
		{"The kind of the plan.", slices.Concat(r.planSettings(s.members), r.noReturnSettings(), leftovers)},
		{"The schedule, in numbers of steps and of nodes.", slices.Concat(s.settings(), s.transferSettings(), r.tableReadSettings(s))},
		{"For the ticket, and for the next analysis.", append(reports, r.equalRowsSettings(s)...)},
	}
}
