// Package plan builds the plans of all families. A strategy returns a Draft: a fate for each
// node, and the actions that only it knows. Build applies the effects of all problems, and
// derives the losses, the proof, the title and the forbidden starts. A variant of a plan is
// another draft.
package plan

import (
	"github.com/lastwrite/lastwrite/analyze/audit"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Relation says whether the files of a node hold writes that the base lacks.
type Relation uint8

// The relations. Only Contained proves that nothing is lost with the node.
const (
	NotCompared Relation = iota
	Contained            // the base has every committed write that the node's files show
	Ahead                // its position, cache or log may go beyond the base
	Forked               // it has another history
)

// A Comparison is the result of comparing a node with the base. It must not depend on why the
// node is discarded.
type Comparison struct {
	Relation Relation
	Losses   []analyze.Loss // the writes that only the node has; none if they cannot be listed
	// Premises are about analyze.InHistory: the evidence for Contained, or what is assumed in its place or beside Losses.
	// A lower position is no evidence.
	Premises []analyze.Premise
}

// Ancestor returns the comparison of a node whose writes the base has, as far as the premises go.
func Ancestor(premises ...analyze.Premise) Comparison {
	return Comparison{Relation: Contained, Premises: premises}
}

// A Node is what a strategy decides about one node.
type Node struct {
	Name       string
	Fate       analyze.Fate
	Source     string         // with FateRebuilt: where its data comes from, if not from the base
	Comparison Comparison     // not needed for the base
	Losses     []analyze.Loss // what the steps give up besides, such as unreplicated tables

	NeededBytes uint64 // as in analyze.NodeFate
	analyze.Transfer
	NeedsSST       bool // it joins, and gets a full copy from a member that Galera chooses
	CanAwaitDonors bool // a step can test those members before this node starts

	// These say which problems end with the strategy's own steps. A repair lets the node start and
	// proves nothing about its data, so the declared loss stays in the plan.
	Repairs   check.Effect    // problems with one of these effects
	Rewrites  []string        // problems in one of these files
	Remaining *check.Problems // all but these, which the checks find in the repaired directory
	// Restores is as Repairs, but the missing data also comes back, or is counted in Losses.
	Restores check.Effect
}

// A Draft is what a strategy proposes. One without nodes only asks for something: see Ask.
type Draft struct {
	Strategy string // a literal; the contract test demands a case for each
	ID       string
	Kind     analyze.AnswerKind // Build raises it if the plan has to change more
	Title    Title
	Base     string
	Nodes    []Node
	Uncopied []string // the nodes that are known only from excerpts; they keep their data

	// Premises settle analyze.MembersPresent, NoOutsideWrites and CommitsDurable for the cluster, and FilesComplete for
	// the base. A claim that is left open makes the loss unknown.
	Premises []analyze.Premise
	// Witnesses are the premises of "healthy", see SetIdleTitle.
	Witnesses []analyze.Premise

	Problems   check.Problems // of all nodes and of the cluster
	Superseded check.Problems // reported for another base, and examined again for this one
	Restores   check.Effect   // as Node.Restores, for the cluster and all nodes
	Siblings   []Draft        // base, nodes and problems of other clusters that the same actions recover

	Losses     []analyze.Loss         // those that no single comparison shows
	Uncounted  []analyze.Loss         // see analyze.Plan
	SameSide   func(a, b string) bool // whether two nodes have the same entries at equal positions
	Doubts     []string               // why the loss of the strategy's own steps is unknown; "" is ignored
	Conditions []string               // what has to be true for its steps to lose no more; "" is ignored
	Warnings   []string
	WayOut     string // as in analyze.Plan
	Never      []analyze.Command

	KeepsMembership, NeedsOnlyMajority bool // as in analyze.Plan

	Preface   []analyze.Command                     // precede the actions
	Actions   []recovery.Action                     // Build adds the fixes that the strategy has not placed
	Placement []recovery.Action                     // the same with the copies that repair writes
	Guards    func(*recovery.Host) []recovery.Guard // hold while a host is as it was analyzed
	// Identities is Guards for a draft that tests only the hosts of its stops.
	Identities func(*recovery.Host) []recovery.Guard
	servers    []*analyze.Node // of its Subject

	// Joiners are the nodes whose Actions and fixes wait until the cluster serves, except for their stops.
	Joiners []string
	// Fallbacks are as in analyze.Procedure.
	Fallbacks []Draft

	Restore   *analyze.RestoreSummary
	Manual    bool   // a script could not recognize its hosts
	Delegated string // the title, if the plan of another cluster has the commands

	// These are as in analyze.Plan.
	Server         string
	Steps          []analyze.Step
	Promise        []analyze.Promise
	Replay         *analyze.Replay
	AskFirst       string
	Sought         bool
	Restored       bool
	Secondary      bool
	EmbedsDatabase bool
	Origin         *audit.Origin
}

// Ask returns a draft that only requests files or a decision. doubt says why the loss is unknown.
func Ask(id, title, doubt string, actions ...recovery.Action) Draft {
	return Draft{ID: id, Kind: analyze.Wait, Title: Title{Lead: title}, Doubts: []string{doubt}, Actions: actions}
}

// Because returns the draft with sentences on what is the matter in front of its title.
func (d Draft) Because(state string) Draft {
	d.Title.Tell(state)
	return d
}

// AskForFiles returns recovery.AskForFiles as a draft.
func AskForFiles(title string, hosts []*recovery.Host) Draft {
	p := recovery.AskForFiles(title, hosts)
	d := Ask(p.ID, title, p.Unproven)
	d.Losses, d.Preface = p.Loses, p.Commands
	d.Uncopied = lists.Map(hosts, func(h *recovery.Host) string { return h.Node })
	return d
}

// AskForNewerProgram returns analyze.NeedsNewer as a draft.
func AskForNewerProgram(nodes []string) Draft {
	p := analyze.NeedsNewer(nodes)
	return Ask(p.ID, p.Title, p.Unproven)
}

// IsFeasible reports whether the fates agree with the effects. Build omits other drafts.
func (d *Draft) IsFeasible() bool { return !d.account().contradicted }

// KnownLosses returns the losses that the plan will list, for choosing between drafts.
func (d *Draft) KnownLosses() []analyze.Loss { return d.account().losses }

// LosesNoMoreThan reports whether another draft states each loss, doubt and condition of this one.
func (d *Draft) LosesNoMoreThan(other *Draft) bool {
	statement := func(d *Draft) *analyze.Plan {
		a := d.account()
		return &analyze.Plan{Loses: a.losses, Basis: d.basis(a)}
	}
	return statement(d).LosesNoMoreThan(statement(other))
}

// CanStandIn reports whether the consent to another draft covers this one: it loses no more, and discards no further node.
func (d *Draft) CanStandIn(other *Draft) bool {
	discardsMore := slices.ContainsFunc(d.Nodes, func(n Node) bool {
		return n.Fate.IsReplaced() && !slices.ContainsFunc(other.Nodes, func(o Node) bool { return o.Name == n.Name && o.Fate == n.Fate })
	})
	return !discardsMore && d.IsFeasible() && d.LosesNoMoreThan(other)
}

// NeedsResync returns the problems because of which a node must get a full copy of the base.
func NeedsResync(ofNode, ofBase check.Problems) check.Problems {
	return append(ofNode.With(check.NeedsResync), ofBase.With(check.ResyncsPeers)...)
}

// withSiblings returns the draft and its siblings.
func (d *Draft) withSiblings() []Draft { return append([]Draft{*d}, d.Siblings...) }
