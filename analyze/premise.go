package analyze

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Support says how well the evidence supports a premise.
type Support uint8

// The levels of support, weakest first.
const (
	Unsupported  Support = iota // no code has examined the premise, or the files cannot decide it
	Contradicted                // the evidence shows the opposite
	Assumed                     // no provided file can tell, and the condition is stated
	Shown                       // the named evidence shows it
)

var supportNames = [...]string{"unknown", "contradicted", "assumed", "shown"}

func (s Support) String() string { return supportNames[min(s, Shown)] }

// MarshalJSON writes the name.
func (s Support) MarshalJSON() ([]byte, error) { return json.Marshal(s.String()) }

// UnmarshalJSON reads the name. One of a later release counts as unknown.
func (s *Support) UnmarshalJSON(data []byte) error {
	var name string
	if err := json.Unmarshal(data, &name); err != nil {
		return fmt.Errorf("support of a premise: %w", err)
	}
	*s = Support(max(0, slices.Index(supportNames[:], name)))
	return nil
}

// A PremiseID names one kind of premise. docs/report.md lists them.
type PremiseID string

// A Premise is one thing that has to be true for a good verdict. Only the methods of Claim make one.
type Premise struct {
	ID      PremiseID  `json:"id" redact:"keep"`
	Subject string     `json:"subject"` // a node, a backup or a table; "" for the whole
	Support Support    `json:"support"`
	Text    prose.Text `json:"text"` // a clause: what is shown, assumed or contradicted, or why nothing is known
	// Standing marks an assumption that holds for every outage, and so stays off the first screen.
	Standing bool       `json:"standing"`
	Evidence []Evidence `json:"evidence"`
	// Risk is a sentence on what is gone if an assumption about durability is false. Text then names no cost.
	Risk string `json:"risk,omitempty"`
	// Remedy is the way to end a doubt or a condition, as an imperative clause. The gate adds the usual one where it is missing.
	Remedy prose.Text `json:"remedy,omitempty"`
	// Advice is what a reader does for the Remedy, where that only names a page or an input. It is an imperative clause too.
	Advice string `json:"-"`
	// Finding is the ID of the page that the Remedy names, "" if it names none.
	Finding string `json:"-"`
	// NeedsLookUp is set by EndedByLookUp.
	NeedsLookUp bool `json:"-"`
	// IsRoutine marks a condition that even a healthy directory has after a clean stop.
	IsRoutine bool `json:"-"`
	// IsEarlier says that it is about data that was gone before any step: no plan discards that, or brings it back.
	IsEarlier bool `json:"earlier,omitempty"`

	isGeneral   bool
	isPredicate bool // Text is Subject and words that also fit several subjects
}

// A Claim is a premise about one subject before its evidence is weighed.
type Claim struct {
	ID      PremiseID
	Subject string
}

// Of returns the claim about a subject.
func (id PremiseID) Of(subject string) Claim { return Claim{ID: id, Subject: subject} }

func (c Claim) with(support Support, text string, evidence []Evidence) Premise {
	return Premise{ID: c.ID, Subject: c.Subject, Support: support, Text: text, Evidence: append([]Evidence{}, evidence...)}
}

// Shown returns the premise that evidence shows. Without any evidence it is unknown.
func (c Claim) Shown(text string, evidence []Evidence) Premise {
	if len(evidence) == 0 {
		return c.Unknown("no file shows that " + text)
	}
	return c.with(Shown, text, evidence)
}

// Assumed returns an assumption that is particular to this input. condition follows the word "if".
func (c Claim) Assumed(condition string, evidence ...Evidence) Premise {
	return c.with(Assumed, condition, evidence)
}

// AssumedOfSubject is Assumed for words that follow the subject, and also fit several subjects: "accepted no writes".
func (c Claim) AssumedOfSubject(predicate string, evidence ...Evidence) Premise {
	p := c.Assumed(c.Subject+" "+predicate, evidence...)
	p.isPredicate = true
	return p
}

// Standing returns an assumption that no outage's files could show, such as disks that honour flushes.
func (c Claim) Standing(condition string, evidence ...Evidence) Premise {
	p := c.with(Assumed, condition, evidence)
	p.Standing = true
	return p
}

// Unsynced returns the assumption of a server that acknowledges commits before they are on a disk.
func (c Claim) Unsynced(condition, risk string, evidence ...Evidence) Premise {
	p := c.with(Assumed, condition, evidence)
	p.Risk = risk
	return p
}

// Contradicted returns the premise whose opposite the evidence shows.
func (c Claim) Contradicted(text string, evidence ...Evidence) Premise {
	return c.with(Contradicted, text, evidence)
}

// Unknown returns the premise that the files leave open.
func (c Claim) Unknown(reason string, evidence ...Evidence) Premise {
	return c.with(Unsupported, reason, evidence)
}

// InGeneral marks the reason of an unknown premise as one that any more specific reason replaces on the first screen.
func (p Premise) InGeneral() Premise {
	p.isGeneral = true
	return p
}

// EndedBy names the way to end a doubt or a condition, as an imperative clause.
func (p Premise) EndedBy(remedy string) Premise {
	p.Remedy = remedy
	return p
}

// EndedByLookUp says that only the application's last writes can end a doubt, whatever the usual remedy is.
func (p Premise) EndedByLookUp() Premise {
	p.NeedsLookUp = true
	return p
}

// Earlier marks a premise as one about the past, which the page states apart from what the plan discards.
func (p Premise) Earlier() Premise {
	p.IsEarlier = true
	return p
}

// Holds reports whether the premise allows a good verdict without a condition.
func (p Premise) Holds() bool { return p.Support == Shown || p.Support == Assumed && p.Standing }

// A Basis is the premises of one verdict, which is as strong as the weakest of them.
type Basis []Premise

// NewBasis returns the premises for the claims that a verdict needs, in their order. A claim that no
// premise settles is unknown. If any premise of a claim does not hold, only those that do not are listed.
func NewBasis(required []Claim, settled []Premise) Basis {
	byClaim := map[Claim][]Premise{}
	for _, p := range settled {
		claim := p.ID.Of(p.Subject)
		byClaim[claim] = append(byClaim[claim], p)
	}
	basis := Basis{}
	isListed := map[Claim]bool{}
	add := func(claim Claim) {
		if isListed[claim] {
			return
		}
		isListed[claim] = true
		premises := byClaim[claim]
		if len(premises) == 0 {
			premises = []Premise{claim.Unknown(claim.unexamined()).InGeneral()}
		}
		if weak := lists.Where(premises, func(p Premise) bool { return !p.Holds() }); len(weak) > 0 {
			premises = weak
		}
		for i, p := range premises {
			if !slices.ContainsFunc(premises[:i], func(q Premise) bool { return q.Text == p.Text && q.Risk == p.Risk }) {
				basis = append(basis, p)
			}
		}
	}
	for _, claim := range required {
		add(claim)
	}
	for _, p := range settled {
		add(p.ID.Of(p.Subject))
	}
	return basis
}

func (c Claim) unexamined() string {
	if c.Subject == "" {
		return fmt.Sprintf("the premise %q was not examined", c.ID)
	}
	return fmt.Sprintf("the premise %q was not examined for %s", c.ID, c.Subject)
}

// Holds reports whether the verdict needs no condition. An empty basis proves nothing.
func (b Basis) Holds() bool {
	return len(b) > 0 && !slices.ContainsFunc(b, func(p Premise) bool { return !p.Holds() })
}

// Texts returns the distinct clauses of the premises with the given support, without standing assumptions.
func (b Basis) Texts(support Support) []string {
	stated := lists.Where(b, func(p Premise) bool { return p.Support == support && !p.Standing })
	subjects := map[string][]string{}
	for _, p := range lists.Where(stated, func(p Premise) bool { return p.isPredicate }) {
		subjects[p.predicate()] = append(subjects[p.predicate()], p.Subject)
	}
	return lists.Distinct(stated, func(p Premise) string {
		if p.isPredicate {
			return prose.Join(subjects[p.predicate()]) + p.predicate()
		}
		return p.Text
	})
}

func (p Premise) predicate() string { return strings.TrimPrefix(p.Text, p.Subject) }

// Doubt returns why a loss cannot be stated, "" if no premise is unknown.
func (b Basis) Doubt() string {
	unknown := lists.Where(b, func(p Premise) bool { return p.Support == Unsupported && p.ID != WitnessesAgree })
	reasons := lists.Where(unknown, func(p Premise) bool { return !p.isGeneral })
	if len(reasons) == 0 {
		reasons = lists.Where(unknown, func(p Premise) bool { return p.ID == unknown[0].ID })
	}
	return prose.Join(Basis(reasons).Texts(Unsupported))
}

// Condition returns the assumptions that are particular to the input, as what follows the word "if".
func (b Basis) Condition() string { return prose.Join(b.Texts(Assumed)) }

// DataPresent is the premise of a good copy: its files hold the database.
const DataPresent PremiseID = "data-present"

// DataPremise says whether the files of the node hold its database.
func (n *Node) DataPremise() Premise {
	if witness, ok := n.Model.(DataWitness); ok {
		return witness.DataPremise()
	}
	return DataPresent.Of(n.Name).Contradicted("it has no data files that a server can open")
}

// The premises of "Nothing is lost".
const (
	MembersPresent  PremiseID = "members-present"   // every member that could be ahead was provided
	InHistory       PremiseID = "in-history"        // a node is the equal or the ancestor of the base
	NoOutsideWrites PremiseID = "no-outside-writes" // no node has writes that bypassed replication
	FilesComplete   PremiseID = "files-complete"    // the kept data has the files that its own metadata lists
	CommitsDurable  PremiseID = "commits-durable"   // the servers wrote acknowledged commits to a disk
	DisksFlush      PremiseID = "disks-flush"       // the disks kept what the servers flushed
	LatestState     PremiseID = "latest-state"      // each directory is the latest state of its node
	Balanced        PremiseID = "balanced"          // each range of the input is in the result, or is superseded
	StepsKeepData   PremiseID = "steps-keep-data"   // the steps themselves give up nothing
)

// WitnessesAgree is the premise of "healthy": the reply, the unit and the log of a member say that it serves.
const WitnessesAgree PremiseID = "witnesses-agree"
