package checks

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkUnexplainedDefinitions reports .frm files that a peer has and m does not, if neither dictionary
// can be read. A schema change between their positions may have created or dropped the table. Without
// such a change, checkTableFiles reports the file as lost.
func checkUnexplainedDefinitions(g *state.Comparison, m *state.Model) check.Problems {
	if m.Condition != state.Sound {
		return nil
	}
	for _, peer := range g.Usable() {
		if peer == m || peer.UUID != m.UUID || g.Conflict(m, peer) {
			continue
		}
		missing := lists.Where(g.HiddenSharedDefinitions(peer, m), func(file string) bool { return m.IsMissing(file) && !slices.Contains(m.Lost, file) })
		if len(missing) == 0 {
			continue
		}
		p := check.New("LWG095", m.Name(), fileEvidence(g, peer, missing, "not on "+m.Name()),
			"%s has %s, and %s does not. InnoDB's dictionary cannot be read, so the files do not show whether a schema change explains that. "+
				"If none does, copy %s from %[1]s before the start.", peer.Name(), ondisk.FileList(missing), m.Name(), prose.Verb(len(missing), "it", "them"))
		return check.Problems{p.With(check.NeedsResync).LossUnknown(ondisk.FileList(missing) + " may be missing on " + m.Name())}
	}
	return nil
}
