package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/internal/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkUnexplainedDefinitions reports .frm files that a peer has and m does not, if neither dictionary
// can be read. A schema change between their positions may have created or dropped the table. Without
// such a change, checkTableFiles reports the file as lost.
func checkUnexplainedDefinitions(g *comparison, m *model) check.Problems {
	if m.Condition != sound {
		return nil
	}
	for _, peer := range g.usable() {
		if peer == m || peer.UUID != m.UUID || g.conflict(m, peer) {
			continue
		}
		missing := lists.Where(g.hiddenSharedDefinitions(peer, m), func(file string) bool { return m.IsMissing(file) && !slices.Contains(m.Lost, file) })
		if len(missing) == 0 {
			continue
		}
		p := check.New("LWG095", m.name(), g.fileEvidence(peer, missing, "not on "+m.name()),
			"%s has %s, and %s does not. InnoDB's dictionary cannot be read, so the files do not show whether a schema change explains that. "+
				"If none does, copy %s from %[1]s before the start.", peer.name(), ondisk.FileList(missing), m.name(), prose.Verb(len(missing), "it", "them"))
		return check.Problems{p.With(check.NeedsResync).LossUnknown(ondisk.FileList(missing) + " may be missing on " + m.name())}
	}
	return nil
}
