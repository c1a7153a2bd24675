package checks

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// CheckPages reports the damage that was found in the files of tables.
func CheckPages(_ *state.Comparison, m *state.Model) (found check.Problems) {
	byKind := map[ondisk.FaultKind]pageList{}
	for _, fault := range m.PageFaults() {
		kind := fault.Kind.OrDamaged()
		byKind[kind] = byKind[kind].with(fault)
	}
	damaged, mended := byKind[ondisk.DamagedPages], byKind[ondisk.RestorablePages]
	displaced, ahead := byKind[ondisk.DisplacedPages], byKind[ondisk.PagesAhead]

	damagedPages := "tables of " + m.Name() + " have damaged pages"
	if len(damaged.files) > 0 {
		found = append(found, check.New("LWG049", m.Name(), state.DamageEvidence(m, damaged.evidence),
			"Damaged: %s. Neither the doublewrite buffer nor the redo log can restore these pages, so the server crashes or rejects the table when "+
				"it reads one.", damaged).
			With(check.NeedsResync|check.Demoted|state.DamagedTables).LossUnknown(damagedPages))
	}
	if len(mended.files) > 0 {
		found = append(found, check.New("LWG050", m.Name(), state.DamageEvidence(m, mended.evidence),
			"Torn pages: %s. The server repairs them at the next start, from the doublewrite buffer or the redo log.", mended))
	}
	if len(displaced.files) > 0 {
		found = append(found, check.New("LWG051", m.Name(), state.DamageEvidence(m, displaced.evidence),
			"Valid pages at the wrong offsets: %s. The pages that belong there are missing from this copy.", displaced).
			With(check.NeedsResync|check.Demoted|state.DamagedTables).LossUnknown(damagedPages))
	}
	if len(ahead.files) > 0 {
		why := "The files are not from the same point in time: they were copied while the server was running, or the redo log belongs to another copy."
		if m.Engine.Beyond != nil {
			why = "They were written after the point at which the redo log is damaged."
		}
		found = append(found, check.New("LWG052", m.Name(), state.DamageEvidence(m, ahead.evidence),
			"The redo log ends at LSN %d, but some pages have later changes: %s. %s A start does not repair this; "+
				"MariaDB rejects a table when it reads such a page.", m.Engine.End, ahead, why).
			With(check.NeedsResync|check.Demoted|state.DamagedTables).LossUnknown(damagedPages))
	}
	return append(found, damagedOtherFiles(m, byKind[ondisk.DamagedOther])...)
}

func checkLoggedCorruption(g *state.Comparison, m *state.Model) check.Problems {
	return check.LoggedCorruption(m.Node, state.NodesOf(g.Nodes))
}

// damagedOtherFiles reports the faults in definitions and in the files of Aria and MyISAM.
func damagedOtherFiles(m *state.Model, damaged pageList) check.Problems {
	if len(damaged.files) == 0 {
		return nil
	}
	return check.Problems{check.New("LWG180", m.Name(), state.DamageEvidence(m, damaged.evidence),
		"Damaged: %s. The server cannot read such a table, or drops rows when it repairs it.", damaged).
		With(check.NeedsResync | check.Demoted | state.DamagedTables).LossUnknown("tables of " + m.Name() + " have damaged files")}
}

// A pageList collects what a finding says about tablespaces.
type pageList struct {
	files    []string
	evidence []parse.Damage
}

func (l pageList) with(fault ondisk.PageFault) pageList {
	l.files = append(l.files, fmt.Sprintf("%s (%s)", fault.File, fault.Summary))
	if len(l.evidence) < ondisk.MaxNamed {
		l.evidence = append(l.evidence, fault.Evidence...)
	}
	return l
}

// String names the first tablespaces and counts the rest.
func (l pageList) String() string {
	if len(l.files) <= ondisk.MaxNamed {
		return strings.Join(l.files, ", ")
	}
	return fmt.Sprintf("%s and %s", strings.Join(l.files[:ondisk.MaxNamed], ", "), prose.Count(len(l.files)-ondisk.MaxNamed, "other"))
}
