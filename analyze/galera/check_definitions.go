package galera

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// checkUnexplainedDefinitions reports .frm files that a peer has and that a node which may be the most
// advanced lacks, if encryption hides both dictionaries. A schema change between the two positions may
// have dropped the table. Without such a change, checkTableFiles reports the file as lost.
func checkUnexplainedDefinitions(g *group) (found check.Problems) {
	for _, m := range g.usable() {
		if !slices.Contains(g.verdict.MostRecent, m.name()) || m.Condition != sound {
			continue
		}
		for _, peer := range g.usable() {
			if peer == m || peer.UUID != m.UUID || g.conflict(m, peer) {
				continue
			}
			missing := lists.Where(g.hiddenSharedDefinitions(peer, m), func(file string) bool { return m.isMissing(file) && !slices.Contains(m.Lost, file) })
			if len(missing) == 0 {
				continue
			}
			found = append(found, check.New("LWG095", "", g.fileEvidence(peer, missing, "not on "+m.name()),
				"%s has %s, and %s does not. InnoDB's dictionary is encrypted, so the files do not show whether a schema change removed %s. "+
					"If none did, copy %[4]s from %[1]s before the start.", peer.name(), fileList(missing), m.name(), prose.Verb(len(missing), "it", "them")).
				LossUnknown(fileList(missing)+" may be missing on "+m.name()))
			break
		}
	}
	return found
}
