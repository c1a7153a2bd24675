package markdown

import (
	"cmp"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

func backupTime(m report.Moment) string {
	return prose.Either(m.Time.IsZero(), "unknown", m.Clock().String())
}

func verdictCell(verdict, reason string) string {
	return text(verdict + prose.If(reason != "", ": %s", reason))
}

// backups writes the result of verify.
func (p *page) backups(folder *report.Backups) {
	p.line("# " + text(folder.Summary.Text))
	p.line("Checked: " + codes(folder.Paths))
	p.notes(folder.Remarks)
	if point := folder.Newest; point == nil {
		p.line("No backup is known to be restorable.")
	} else {
		p.line(text(folder.PointHeading() + ": " + backupTime(point.Moment) + prose.If(point.Position != "", ", %s", point.Position) + ", from " + point.Needs + "." +
			prose.If(point.Caveat != "", " %s.", point.Caveat)))
	}
	if len(folder.Series) > 1 {
		p.table([]string{"Series", folder.PointHeading(), "Verdict"}, lists.Map(folder.Series, func(s report.Series) []string {
			newest := "none"
			if s.Newest != nil {
				newest = backupTime(s.Newest.Moment)
			}
			return []string{text(s.Name), text(newest), verdictCell(s.Verdict, s.Reason)}
		}))
	}
	p.table([]string{"Backup", "Time", "Position", "Size", "Kind", "Verdict"}, lists.Map(folder.Entries, func(b report.Backup) []string {
		return []string{
			text(b.Name), text(backupTime(b.Moment)), cell(cmp.Or(b.Position, "-")), cell(b.SizeText()), text(b.KindText()),
			verdictCell(b.Verdict, b.Reason),
		}
	}))
	for _, logs := range folder.Logs {
		p.item(0, "Binary logs: "+code(logs.First)+prose.If(logs.Count > 1, " to %s", code(logs.Last)))
	}
	for _, gap := range folder.Gaps {
		p.item(0, text("Gap in the binary logs: "+gap.Text+"."+prose.If(gap.EndsReplay, " The replay ends there.")))
	}
}
