package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// An account has the consequences of all problems and comparisons of a draft.
type account struct {
	started map[string]*recovery.Host // the nodes that the actions start

	contradicted bool // a fate contradicts an effect
	fixes        check.Problems
	manualFixes  check.Problems // errors that prevent a start, with a task as their fix
	forbidden    []recovery.Action
	losses       []analyze.Loss
	premises     []analyze.Premise
	lossWarnings []string
	warnings     []string
	referrals    []analyze.Referral
	proof        analyze.Proof
}

// An outcome is what becomes of a problem. The worst one of its nodes counts.
type outcome uint8

const (
	resolved  outcome = iota // a step ends it, or its data is discarded
	disclosed                // it stays, and the plan states its cost
	open                     // the gate makes the loss unknown, unless the problem is harmless
)

func (d *Draft) account() *account {
	a := &account{started: map[string]*recovery.Host{}}
	for _, action := range lists.Where(d.Actions, startsServer) {
		a.started[action.Host.Node] = action.Host
	}
	a.proof = a.addCluster(d)
	for i := range d.Siblings {
		a.addCluster(&d.Siblings[i])
	}
	return a
}

// addCluster accounts for the nodes and problems of one cluster, and returns its proof.
func (a *account) addCluster(d *Draft) analyze.Proof {
	proof := analyze.Proof{Strategy: d.Strategy, Kept: slices.Clone(d.Uncopied)}
	a.contradicted = a.contradicted || d.overwritesUnproven()
	c := cluster{Draft: d, byName: map[string]*Node{}}
	var losses []analyze.Loss
	for i, n := range d.Nodes {
		c.byName[n.Name] = &d.Nodes[i]
		losses = append(append(losses, n.Comparison.Losses...), n.Losses...)
		if n.Fate == analyze.FateKept {
			proof.Kept = append(proof.Kept, n.Name)
		} else {
			proof.Discarded = append(proof.Discarded, n.Name)
		}
	}
	outcomes := map[analyze.FindingRef]outcome{}
	for _, p := range c.baseFirst() { // the headline names the first loss
		for _, n := range c.affectedBy(p) {
			outcomes[refOf(p)] = max(outcomes[refOf(p)], a.apply(c, n, p))
		}
	}
	for _, ref := range lists.Distinct(slices.Concat(d.Problems, d.Superseded), refOf) {
		switch outcomes[ref] {
		case resolved:
			proof.Handled = append(proof.Handled, ref)
		case disclosed:
			proof.Disclosed = append(proof.Disclosed, ref)
		}
	}
	if losses = append(losses, d.Losses...); d.SameSide != nil {
		recovery.CountOnce(losses, d.SameSide)
	}
	a.losses = append(a.losses, losses...)
	a.premises = append(a.premises, d.ownPremises()...)
	return proof
}

func refOf(p check.Problem) analyze.FindingRef { return analyze.FindingRef{ID: p.ID, Node: p.Node} }

// apply records the consequences of a problem for one of its nodes.
func (a *account) apply(c cluster, n *Node, p check.Problem) outcome {
	host := a.started[n.Name]
	if p.Never != nil && host != nil {
		a.forbidden = append(a.forbidden, recovery.Each([]*recovery.Host{host}, *p.Never)...)
	}
	isRestored := c.restores(n, p)
	if stays := n.Fate == analyze.FateKept || p.Has(check.OutsideData) && host != nil; !stays {
		if isRestored || !p.Has(check.MayBeAhead) {
			return resolved
		}
		doubt := cmp.Or(p.Impact.LossUnknown, n.Name+" may have been ahead")
		premise := analyze.InHistory.Of(n.Name).Unknown(doubt, p.Evidence...).EndedBy(p.Doubt(n.Name).Remedy)
		premise.Finding = p.ID
		a.premises = append(a.premises, premise)
		return disclosed
	}
	catchesUp := n.Name != c.Base && (isRestored || p.Impact.Harmless != "")
	if p.Loss != nil && !catchesUp {
		a.addLoss(p)
	}
	if !isRestored && p.Impact.LossUnknown != "" {
		a.premises = append(a.premises, p.Doubt(n.Name))
	}
	if isRestored || p.Has(n.Repairs) {
		return resolved
	}
	a.contradicted = a.contradicted || a.contradicts(c, n, p)
	switch {
	case len(p.Fix) > 0 && (host != nil || n.Name == ""):
		a.fixes = append(a.fixes, onHost(p, host))
		return resolved
	case n.repairsFiles(p):
		return resolved
	}
	return a.leave(p, host)
}

// addLoss lists the loss that a problem declares. Nodes that lack the same table lose it once.
func (a *account) addLoss(p check.Problem) {
	a.lossWarnings = append(a.lossWarnings, p.Warning)
	isSame := func(l analyze.Loss) bool { return l == *p.Loss || l.Entries == 0 && l.Text == p.Loss.Text }
	if !slices.ContainsFunc(a.losses, isSame) {
		a.losses = append(a.losses, *p.Loss)
		premise := analyze.FilesComplete.Of(p.Loss.Node).Contradicted(p.Loss.Text, p.Evidence...)
		premise.IsEarlier = p.Loss.IsEarlier
		a.premises = append(a.premises, premise)
	}
}

// contradicts reports whether the plan would start a node on data that the problem rules out.
func (a *account) contradicts(c cluster, n *Node, p check.Problem) bool {
	startsOnOwnData := func(peer Node) bool {
		return peer.Name != c.Base && peer.Fate == analyze.FateKept && a.started[peer.Name] != nil
	}
	if n.Name != c.Base {
		return p.Has(check.NeedsResync) && startsOnOwnData(*n)
	}
	return p.Has(check.BlocksStart) || p.Has(check.ResyncsPeers) && slices.ContainsFunc(c.Nodes, startsOnOwnData)
}

// leave tells the operator about a problem that no step repairs. host is nil if its node is not started.
func (a *account) leave(p check.Problem, host *recovery.Host) outcome {
	a.warnings = append(a.warnings, p.Warning)
	if p.IsPrecondition {
		a.referrals = append(a.referrals, analyze.Referral{Finding: p.ID, Warning: p.Warning, IsPrecondition: true})
	}

	switch {
	case p.Loss != nil, p.Warning != "" && p.Has(check.NeedsFix):
		return disclosed
	case len(p.Fix) > 0:
		a.warn(p, "this plan does not restart the node, so fix it before the next start")
		return disclosed
	case p.Severity != analyze.Error:
	case p.Has(check.NeedsFix|check.BlocksStart) && host != nil:
		a.manualFixes = append(a.manualFixes, p.FixedBy(manualFix(p, host)))
		a.warn(p, "this plan cannot repair it, so fix it by hand before you start")
	case p.Impact.Harmless != "" && p.Effects == 0:
		a.warn(p, p.Impact.Harmless)
	case p.Impact.LossUnknown != "" && p.Node == "":
		a.warn(p, p.Impact.LossUnknown+". Read that page before you start")
		a.refer(p, "")
	default:
		const reason = "no step of this plan handles it"
		a.warn(p, reason+", so read that page before you start")
		a.refer(p, prose.If(p.Impact.LossUnknown == "", reason)) // otherwise the loss statement says what is at stake
	}
	if p.Impact.LossUnknown != "" {
		return disclosed
	}
	return open
}

// refer marks the last warning as one that sends the reader to the page of its problem.
func (a *account) refer(p check.Problem, reason string) {
	if _, hasPage := catalog.Get(p.ID); hasPage {
		a.referrals = append(a.referrals, analyze.Referral{Finding: p.ID, Warning: a.warnings[len(a.warnings)-1], Reason: reason})
	}
}

func (a *account) warn(p check.Problem, advice string) {
	if page, ok := catalog.Get(p.ID); ok {
		a.warnings = append(a.warnings, fmt.Sprintf("%s%s (%s): %s.", prose.If(p.Node != "", "%s: ", p.Node), page.Title, p.ID, advice))
	}
}
