package audit

import (
	"fmt"
	"slices"
)

// checkIsMember vetoes a plan that stops or changes the database of another application.
func (a *audit) checkIsMember(n *Node) {
	if n.IsOutsider && n != a.base && a.does(n, Stop, Edit, Replace) {
		a.veto(OnlyMembers, n, fmt.Sprintf("nothing shows that %s is a member, but the plan stops or changes it", n.Name))
	}
}

// checkWasNotRemoved vetoes the start of a former Raft member, unless the plan changes the configuration.
func (a *audit) checkWasNotRemoved(n *Node) {
	if !a.IsRaft || !a.does(n, Start) || a.does(n, Replace) || a.does(a.base, SetMembers, DropEntry) {
		return
	}

	now := a.base.lastView()
	wasMember := slices.ContainsFunc(n.Views, func(v View) bool { return v.Index < now.Index && v.addressOf(n.ID) != "" })
	isMember := slices.ContainsFunc(now.Members, func(m Member) bool { return m.ID == n.ID || m.Address == n.Address })
	votes := slices.ContainsFunc(n.lastView().Members, func(m Member) bool { return m.ID == n.ID && m.Commits })
	isReadmitted := !votes && slices.Contains(a.base.Listed, n.Address)
	if wasMember && !isMember && !isReadmitted && now.Index <= a.base.end().Index { // a later entry is a recovery's, which may renumber the members
		a.veto(OnlyMembers, n, fmt.Sprintf("%s was removed from the cluster, but the plan starts it", n.Name))
	}
}

// checkMembersPresent vetoes a plan that forces a new cluster although members without a directory may have committed more.
// That includes those declared lost. A normal start needs no such check: the servers wait for those members.
func (a *audit) checkMembersPresent() {
	if a.base == nil || a.base.HasLeft || a.plan.DoubtsMembers || !a.does(a.base, Bootstrap, SetMembers) {
		return
	}
	view := a.base.lastView()
	voters := view.voters()

	missing := len(voters)
	seen := map[string]bool{}
	for _, n := range a.Nodes {
		if a.mayBeIn(view, n) && !seen[n.ID] {
			missing--
			seen[n.ID] = n.ID != "" // two copies of one member count once
		}
	}

	enoughToCommit := 1
	if a.IsRaft {
		enoughToCommit = majority(len(voters))
	}
	if missing >= enoughToCommit {
		a.veto(OnlyMembers, a.base, fmt.Sprintf("no directory stands for %d of the %d members that %s last had, but the plan does not say so",
			missing, len(voters), a.base.Name))
	}
}

// mayBeIn reports whether a directory can be that of a member of the base's last view.
func (a *audit) mayBeIn(view View, n *Node) bool {
	isNode := func(m Member) bool { return m.ID == n.ID || m.Name != "" && (m.Name == n.Name || m.Name == n.Alias) }
	if slices.ContainsFunc(view.Members, isNode) {
		return true
	}

	// A Galera node gets a new ID with each start. But one that left before the view cannot have been in it.
	hasLeftBefore := n.HasLeft && n.History == a.base.History && n.end().Index < view.Index
	return !hasLeftBefore && !n.IsOutsider
}

func (n *Node) lastView() View {
	if len(n.Views) == 0 {
		return View{}
	}
	return n.Views[len(n.Views)-1]
}

func (v View) voters() (ids []string) {
	for _, m := range v.Members {
		if m.Commits {
			ids = append(ids, m.ID)
		}
	}
	return ids
}
