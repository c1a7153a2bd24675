package galera

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// checkPages reports the damaged pages that a deep run found.
func checkPages(_ *comparison, m *model) (found check.Problems) {
	var damaged, mended, displaced, ahead pageList
	for i := range m.Pages {
		t := &m.Pages[i]
		broken := t.Damaged - min(t.Check.Mended+t.Displaced, t.Damaged)
		switch {
		case t.Unknown:
			damaged.add(t.File+" (not a valid tablespace)", t.Damage)
		case broken > 0:
			damaged.add(fmt.Sprintf("%s (%d of %d pages%s)", t.File, broken, t.Pages, prose.If(t.Zeroed == t.Damaged, ", all zeros")), t.PageDamage(false))
		case t.Damaged == 0 && len(t.Damage) > 0:
			damaged.add(fmt.Sprintf("%s (%s)", t.File, whatElse(t.Damage[0])), t.Damage)
		}
		if t.Displaced > 0 {
			displaced.add(fmt.Sprintf("%s (%s)", t.File, prose.Count(t.Displaced, "page")), t.PageDamage(true))
		}
		if t.Check.Mended > 0 {
			mended.add(fmt.Sprintf("%s (%d)", t.File, t.Check.Mended), t.PageDamage(false))
		}
		if end := m.Engine.End; end > 0 && len(t.Newest) > 0 && t.Newest[0].LSN > end {
			p := t.Newest[0]
			ahead.add(fmt.Sprintf("%s (LSN %d)", t.File, p.LSN), []parse.Damage{{
				Span: parse.Span{File: t.File, Offset: int64(p.Number-t.First) * int64(t.Space.Physical), Length: int64(t.Space.Physical), Field: fmt.Sprintf("page[%d].lsn", p.Number)},
				Kind: parse.BadValue, Want: fmt.Sprintf("at most %d", end), Got: fmt.Sprint(p.LSN),
			}})
		}
	}
	damagedPages := "tables of " + m.name() + " have damaged pages"
	if len(damaged.files) > 0 {
		found = append(found, check.New("LWG049", m.name(), damageEvidence(m, damaged.evidence),
			"Damaged: %s. Neither the doublewrite buffer nor the redo log can restore these pages, so the server crashes or rejects the table when "+
				"it reads one.", damaged).
			With(check.NeedsResync|check.Demoted|damagedTables).LossUnknown(damagedPages))
	}
	if len(mended.files) > 0 {
		found = append(found, check.New("LWG050", m.name(), damageEvidence(m, mended.evidence),
			"Torn pages: %s. The server repairs them at the next start, from the doublewrite buffer or the redo log.", mended))
	}
	if len(displaced.files) > 0 {
		found = append(found, check.New("LWG051", m.name(), damageEvidence(m, displaced.evidence),
			"Valid pages at the wrong offsets: %s. The pages that belong there are missing from this copy.", displaced).
			With(check.NeedsResync|check.Demoted|damagedTables).LossUnknown(damagedPages))
	}
	if len(ahead.files) > 0 {
		why := "The files are not from the same point in time: they were copied while the server was running, or the redo log belongs to another copy."
		if m.Engine.Beyond != nil {
			why = "They were written after the point at which the redo log is damaged."
		}
		found = append(found, check.New("LWG052", m.name(), damageEvidence(m, ahead.evidence),
			"The redo log ends at LSN %d, but some pages have later changes: %s. %s A start does not repair this; "+
				"MariaDB rejects a table when it reads such a page.", m.Engine.End, ahead, why).
			With(check.NeedsResync|check.Demoted|damagedTables).LossUnknown(damagedPages))
	}
	return append(found, damagedOtherFiles(m)...)
}

func checkLoggedCorruption(g *comparison, m *model) check.Problems {
	return check.LoggedCorruption(m.Node, nodesOf(g.nodes))
}

// damagedOtherFiles reports what a deep run found in definitions and in the files of Aria and MyISAM.
func damagedOtherFiles(m *model) check.Problems {
	var damaged pageList
	for i := range m.Pages {
		if f := m.Pages[i].Other; f != nil {
			damaged.add(fmt.Sprintf("%s (%s)", f.File, f.Summary), []parse.Damage{f.Damage})
		}
	}
	if len(damaged.files) == 0 {
		return nil
	}
	return check.Problems{check.New("LWG180", m.name(), damageEvidence(m, damaged.evidence),
		"Damaged: %s. The server cannot read such a table, or drops rows when it repairs it.", damaged).
		With(check.NeedsResync | check.Demoted | damagedTables).LossUnknown("tables of " + m.name() + " have damaged files")}
}

// A pageList collects what a finding says about tablespaces.
type pageList struct {
	files    []string
	evidence []parse.Damage
}

func (l *pageList) add(file string, evidence []parse.Damage) {
	l.files = append(l.files, file)
	if len(l.evidence) < ondisk.MaxNamed {
		l.evidence = append(l.evidence, evidence[:min(len(evidence), 2)]...)
	}
}

// String names the first tablespaces and counts the rest.
func (l pageList) String() string {
	if len(l.files) <= ondisk.MaxNamed {
		return strings.Join(l.files, ", ")
	}
	return fmt.Sprintf("%s and %s", strings.Join(l.files[:ondisk.MaxNamed], ", "), prose.Count(len(l.files)-ondisk.MaxNamed, "other"))
}

func whatElse(d parse.Damage) string {
	if d.Kind == parse.Truncated {
		return fmt.Sprintf("truncated: %s of %s", d.Got, d.Want)
	}
	return fmt.Sprintf("%s instead of %s", d.Got, d.Want)
}
