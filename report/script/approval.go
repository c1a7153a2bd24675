package script

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/text"
)

// Widths of the table. With the "# " of the header it fits in 80 columns.
const (
	tableWidth = 78
	hostsWidth = 20
	rowFormat  = "%-4s  %-20s  %-4s  %s"
	rowIndent  = 4 + 2 + hostsWidth + 2 + 4 + 2
)

// losesData reports whether the plan states a loss, its own or an earlier one, or cannot tell.
func (r *Recovery) losesData() bool { return len(r.Plan.Loses) > 0 || r.Plan.Unproven != "" }

// writeApproval writes the approval as a comment, from which show_plan prints it. base is the number of a fallback's node, or "".
// All its lines have a space after the "#", so no text from the evidence can end it.
func (r *Recovery) writeApproval(b *bytes.Buffer, base string) {
	b.WriteString(strings.TrimSpace("#--- plan "+base) + "\n")
	for _, row := range r.approval() { // they are escaped already
		b.WriteString(strings.TrimRight("# "+row, " ") + "\n")
	}
	b.WriteString("#---\n")
}

// approval returns the lines that the operator approves: the answer, and a row for each step in the order of execution.
func (r *Recovery) approval() (lines []string) {
	paragraph := func(words string) {
		for _, line := range text.Wrap(r.text(words), tableWidth-2) {
			lines = append(lines, "  "+line)
		}
	}
	answer := r.answer()
	paragraph(phrase.Headline(answer))
	if losses := phrase.Losses(answer); losses != "" {
		paragraph(losses)
	}
	for _, count := range phrase.ObjectCounts(r.Cluster, r.Plan) {
		paragraph(count)
	}
	for _, row := range restoreRows(r.Plan) {
		paragraph(row)
	}
	for i := range answer.Never {
		paragraph("NEVER " + phrase.Forbidden(&answer.Never[i]))
	}
	for _, notice := range phrase.Notices(r.followed()) {
		paragraph("Note: " + notice)
	}
	if r.mayKill() {
		paragraph("Note: A server that hangs in its start" + prose.If(r.speaksIncus(), ", or has no quorum,") + " is killed.")
	}
	for _, fix := range lists.Where(r.Plan.Commands, isDueAdvice) {
		paragraph("First, on " + fix.Node + ": " + fix.Task())
	}
	for _, run := range r.Plan.Save {
		lines = append(lines, "  Before this script, save what would be lost: "+r.text(run))
	}
	lines = append(lines, "", fmt.Sprintf(rowFormat, "step", "hosts", "undo", "effect"))
	isFinal := false
	backups := r.backupRequests()
	for _, s := range phrase.Sequence(r.Plan.Commands) {
		if backup, isDue := backupBefore(backups, s.Number); isDue {
			lines = append(lines, r.row("-", backup.nodes, "-", "by hand: "+backup.text)...)
		}
		commands := lists.Where(s.Commands, func(c analyze.Command) bool { return !c.Work.Helps })
		if len(commands) == 0 { // the numbers are those of the typed steps, and a gap would look like a lost step
			if s.Number > 0 {
				lines = append(lines, r.row(s.Label(), nil, "-", "skipped: prepares a shell for typed steps")...)
			}
			continue
		}
		isFinal = isFinal || r.Plan.Restore == nil && slices.ContainsFunc(commands, letsServerWrite) // a restore keeps the old data aside
		lines = append(lines, r.row(s.Label(), r.stepNodes(&s), undoOf(&s, isFinal), effectOf(&s, commands))...)
	}
	return lines
}

// mayKill reports whether the plan stops a unit or a container.
func (r *Recovery) mayKill() bool {
	return r.has(func(c analyze.Command) bool {
		probe := c.Work.Sites[0].Probe
		return isStop(c) && probe != nil && probe.Units+probe.Engine != ""
	})
}

func (r *Recovery) speaksIncus() bool {
	return slices.ContainsFunc(Sites(r.Plan), func(s analyze.Site) bool { return s.Probe != nil && s.Probe.Protocol == analyze.IncusProtocol })
}

func letsServerWrite(c analyze.Command) bool { return c.LetsServerWrite() }

// undoOf says whether undo reverts a step. It reverts nothing once a server has written.
func undoOf(s *phrase.Step, isFinal bool) string {
	isRecorded := func(c analyze.Command) bool {
		return c.Work == nil || !c.Spec.IsHarmless() || len(c.Spec.Object.Files) > 0
	}
	switch {
	case s.Check:
		return "-"
	case !slices.ContainsFunc(s.Commands, isRecorded): // undo passes over what changes no data and no service
		return "no"
	case isFinal, slices.ContainsFunc(s.Commands, isManual):
		return "no"
	case slices.ContainsFunc(s.Commands, func(c analyze.Command) bool { return c.Work != nil && c.Spec.Effect.Has(step.Recovers) }): // only grastate.dat
		return "part"
	}
	return "yes"
}

func effectOf(s *phrase.Step, commands []analyze.Command) string {
	if first := commands[0]; first.Spec.Effect.Has(step.ReadsAllRows) { // it can take hours
		return first.Does + "; changes nothing"
	}
	if s.Check {
		return "check; changes nothing"
	}
	effects := lists.Map(commands, func(c analyze.Command) string {
		effect := cmp.Or(c.Does, c.Task(), c.Spec.Object.Argument, c.Why, c.Run)
		if len(c.Spec.Object.Sets) > 0 && !isRecovery(c) { // the heading of a crash recovery has them
			effect += " (" + strings.Join(strings.Fields(strings.Join(c.Spec.Object.Sets, ", ")), " ") + ")"
		}
		if isAdvice(c) {
			return prose.Either(isDueAdvice(c), "by hand, before this script runs: ", "only if the start fails again: ") + effect
		}
		return effect
	})
	return strings.Join(slices.Compact(effects), "; ")
}

// isDueAdvice reports whether the report asks for the fix of an earlier failure before the steps. The approval of the plan covers it.
func isDueAdvice(c analyze.Command) bool {
	return isAdvice(c) && !c.Later && !c.Spec.Traits.Has(step.IsFallback)
}

func (r *Recovery) row(label string, nodes []string, undo, effect string) (lines []string) {
	hosts := text.Wrap(r.text(strings.Join(nodes, ", ")), hostsWidth)
	effects := text.Wrap(r.text(effect), tableWidth-rowIndent)
	cell := func(column []string, i int) string {
		if i < len(column) {
			return column[i]
		}
		return ""
	}
	for i := range max(len(hosts), len(effects)) {
		line := fmt.Sprintf(rowFormat, cell([]string{label}, i), cell(hosts, i), cell([]string{undo}, i), cell(effects, i))
		lines = append(lines, strings.TrimRight(line, " "))
	}
	return lines
}
