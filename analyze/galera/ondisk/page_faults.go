package ondisk

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// A FaultKind says what is wrong with the file of a table.
type FaultKind string

// The kinds of faults. Bundles store these words.
const (
	DamagedPages    FaultKind = "damaged"   // no start restores them
	RestorablePages FaultKind = "mended"    // torn, and the next start restores them
	DisplacedPages  FaultKind = "displaced" // valid, but at the wrong offsets
	PagesAhead      FaultKind = "ahead"     // newer than the end of the redo log
	DamagedOther    FaultKind = "other"     // a definition, or a file of Aria or MyISAM
)

// OrDamaged returns the kind, and DamagedPages for one that only a later version knows.
func (k FaultKind) OrDamaged() FaultKind {
	if slices.Contains([]FaultKind{RestorablePages, DisplacedPages, PagesAhead, DamagedOther}, k) {
		return k
	}
	return DamagedPages
}

// A PageFault is one result of checking the file of a table.
type PageFault struct {
	File     string         `json:"file"`
	Kind     FaultKind      `json:"kind" redact:"keep"`
	Summary  string         `json:"summary"`
	Evidence []parse.Damage `json:"evidence"`
}

// maxFaultEvidence is how many places a fault keeps.
const maxFaultEvidence = 2

// PageFaults returns what the check of the pages has found in the files of tables, and the damage that the reader of rows has met beyond it.
func (m *Directory) PageFaults() []PageFault {
	faults := slices.Clip(m.checkedFaults())
	if m.Digests == nil {
		return faults
	}

	for _, name := range m.Digests.Damaged {
		file := m.Layout.DataFile(name)
		if !slices.ContainsFunc(faults, func(f PageFault) bool { return f.File == file && f.Kind != RestorablePages }) {
			damage := parse.Damage{Span: parse.Span{File: file}, Kind: parse.BadValue, Want: "readable rows", Got: "a damaged page"}
			faults = append(faults, PageFault{file, DamagedPages, "at least 1 page", []parse.Damage{damage}})
		}
	}
	return faults
}

// checkedFaults returns the result of a deep run, or else that of the check within a budget.
func (m *Directory) checkedFaults() (faults []PageFault) {
	if m.PageCheck != nil && len(m.Pages) == 0 {
		return m.PageCheck.Faults
	}

	for i := range m.Pages {
		faults = append(faults, m.Pages[i].faults(m.Engine.End)...)
	}
	return faults
}

// faults judges a checked file. logEnd is the last LSN of the redo log, 0 if it is unknown.
func (t *Tablespace) faults(logEnd uint64) (faults []PageFault) {
	if t.Other != nil {
		return []PageFault{{t.Other.File, DamagedOther, t.Other.Summary, []parse.Damage{t.Other.Damage}}}
	}

	add := func(kind FaultKind, summary string, evidence []parse.Damage) {
		faults = append(faults, PageFault{t.File, kind, summary, evidence[:min(len(evidence), maxFaultEvidence)]})
	}

	broken := t.Damaged - min(t.Check.Mended+t.Displaced, t.Damaged)
	switch {
	case t.Unknown:
		add(DamagedPages, "not a valid tablespace", t.Damage)
	case broken > 0:
		add(DamagedPages, fmt.Sprintf("%d of %d pages%s", broken, t.Pages, prose.If(t.Zeroed == t.Damaged, ", all zeros")), t.PageDamage(false))
	case t.Damaged == 0 && len(t.Damage) > 0:
		add(DamagedPages, describeFileDamage(t.Damage[0]), t.Damage)
	}

	if t.Displaced > 0 {
		add(DisplacedPages, prose.Count(t.Displaced, "page"), t.PageDamage(true))
	}
	if t.Check.Mended > 0 {
		add(RestorablePages, fmt.Sprint(t.Check.Mended), t.PageDamage(false))
	}

	if logEnd > 0 && len(t.Newest) > 0 && t.Newest[0].LSN > logEnd {
		page, size := t.Newest[0], int64(t.Space.Physical)
		add(PagesAhead, fmt.Sprintf("LSN %d", page.LSN), []parse.Damage{{
			Span: parse.Span{File: t.File, Offset: int64(page.Number-t.First) * size, Length: size, Field: fmt.Sprintf("page[%d].lsn", page.Number)},
			Kind: parse.BadValue, Want: fmt.Sprintf("at most %d", logEnd), Got: fmt.Sprint(page.LSN),
		}})
	}
	return faults
}

func describeFileDamage(d parse.Damage) string {
	if d.Kind == parse.Truncated {
		return fmt.Sprintf("truncated: %s of %s", d.Got, d.Want)
	}
	return fmt.Sprintf("%s instead of %s", d.Got, d.Want)
}
