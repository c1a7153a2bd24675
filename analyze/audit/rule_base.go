package audit

import (
	"fmt"
	"slices"
)

// checkBaseStays vetoes operations that continue from other data than the plan says.
func (a *audit) checkBaseStays() {
	if a.does(a.base, Replace) {
		a.veto(BaseKept, a.base, fmt.Sprintf("the plan continues from %s, but discards its data", a.base.Name))
	}

	for _, n := range a.Nodes {
		receivesBase := a.base.IsBackup && a.does(n, Replace)
		if n != a.base && a.does(n, Bootstrap) && !receivesBase && !n.IsShared {
			a.veto(BaseKept, n, fmt.Sprintf("the plan continues from %s, but bootstraps %s", a.base.Name, n.Name))
		}
	}
}

// checkBaseEnd vetoes a plan that silently gives up the last writes of the base itself.
func (a *audit) checkBaseEnd() {
	kept := a.endAfterPlan(a.base)
	if slices.Contains(a.base.IdleFrom, kept+1) { // only the daemon has written since
		return
	}
	if writes := a.writesAfter(a.base, kept); writes > 0 && !a.base.IsRunning && !a.admits(a.base, writes) {
		a.veto(BaseKept, a.base, fmt.Sprintf("%s goes back from %d to %d, but the plan does not count that loss", a.base.Name, a.base.end().Index, kept))
	}
}

// checkWrittenPosition vetoes a seqno in a state file that is not that of the data. The provider trusts the file,
// so an IST then skips or repeats write sets. No stated loss excuses that: the nodes would differ from then on.
func (a *audit) checkWrittenPosition(n *Node) {
	if len(n.Witnesses) == 0 || a.does(n, Replace) || n.IsShared {
		return
	}

	end := n.recoverableEnd()
	for _, e := range a.effectsOn(n, SetPosition) {
		switch {
		case !n.hasRead(BinaryLog) && n.MayReach > end:
			a.veto(BaseKept, n, fmt.Sprintf("the plan sets the seqno of %s without the binary log that decides it", n.Name))
		case e.Index < end, e.Index > max(end, n.MayReach):
			a.veto(BaseKept, n, fmt.Sprintf("the plan sets the seqno of %s to %d, but its data is at %d", n.Name, e.Index, end))
		}
	}
}

// checkAddresses vetoes a plan that takes the base back to an address that both its log and its application have left.
func (a *audit) checkAddresses() {
	n := a.base
	if len(n.Views) < 2 || n.Address == "" || n.lastView().addressOf(n.ID) != n.Address {
		return
	}
	former := n.Views[len(n.Views)-2]

	result := n.lastView()
	if slices.ContainsFunc(a.effectsOn(n, DropEntry), func(e Effect) bool { return e.Index == result.Index }) {
		result = former
	}
	for _, e := range a.effectsOn(n, SetMembers) {
		result = View{Members: e.Members}
	}

	address := result.addressOf(n.ID)
	isReverted := address != "" && address != n.Address && address == former.addressOf(n.ID)
	if isReverted && !a.HasNewAddresses {
		a.veto(BaseKept, n, fmt.Sprintf("%s has moved to %s, but the plan restores its former address %s", n.Name, n.Address, address))
	}
}

func (v View) addressOf(id string) string {
	if i := slices.IndexFunc(v.Members, func(m Member) bool { return m.ID == id }); i >= 0 {
		return v.Members[i].Address
	}
	return ""
}
