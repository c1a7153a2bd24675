package nodestate

import "github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"

// damagedDonor explains a failed transfer by a page that a member's backup program could not read. It returns nil without such a member.
func (c *cluster) damagedDonor(e *Evidence, a *startlog.Attempt) *Cause {
	if a.Reached < startlog.Transferring {
		return nil
	}

	for _, peer := range c.nodes {
		report := peer.Log.Last().DamagedPageReport()
		if peer.BackupError.ReportsDamagedPage() {
			report = &peer.BackupError
		}
		if peer == e || report == nil {
			continue
		}

		// The final error explains the start in which it fell, even after a repair. Without that, no other member may have been the donor.
		isOfThisStart := report.ReportsDamagedPage() && e.isAbout(a, peer, report)
		isOnlyDonor := len(c.serving) == 1 && c.serving[0] == peer
		if isOfThisStart || peer.DamageStopsTransfers && isOnlyDonor { // it needs no Fix: the plan asks for a repair that is still due
			cause := &Cause{ID: "donor-damaged", Node: peer.Node, Clause: "the donor " + peer.Node + " has met a damaged page in its own tables", isOfPeer: true}
			return cause.quoting(report)
		}
	}
	return nil
}
