package analyze

import "github.com/lastwrite/lastwrite/kit/prose"

// An AnswerKind says what a person has to do.
type AnswerKind string

// The kinds of answers. The first four are also the kinds of plans, in the
// order of what they touch.
const (
	Fine    AnswerKind = "fine"    // nothing: every node starts with everything
	Begin   AnswerKind = "start"   // start the directories as they are, in the right order
	Edit    AnswerKind = "edit"    // a line or the name of a small file changes first
	Repair  AnswerKind = "repair"  // bytes are damaged or missing, and can be mended
	Choose  AnswerKind = "choose"  // two sides hold data that the other has not
	Wait    AnswerKind = "wait"    // a member that may be ahead was not given
	Restore AnswerKind = "restore" // nothing can be mended
)

// HasPlan reports whether an answer of this kind follows one plan.
func (k AnswerKind) HasPlan() bool { return k != Wait && k != Choose && k != Restore }

// An Answer is what a person is to do about a cluster. Every report begins
// with it, and it is the first plan.
type Answer struct {
	Kind     AnswerKind `json:"kind"`
	Headline prose.Text `json:"headline"`
	Loses    Losses     `json:"loses"`
	Now      []Command  `json:"now"`            // in order
	Then     []Command  `json:"then"`           // once the first node serves again
	Never    []Command  `json:"never"`          // what must not be done; Why has its cost
	Save     []string   `json:"save,omitempty"` // before Now: command lines that save what is discarded
	// Inspect are optional commands, before Now, that read the rows of damaged or diverged tables.
	Inspect  []Command `json:"inspect,omitempty"`
	WaitsFor []string  `json:"waits_for"` // members that may be ahead and were not given

	// Block is the answer as people read it. The analysis leaves it nil: each format derives it from the redacted report.
	Block *AnswerBlock `json:"block,omitempty"`
	// Parts divide Headline for the Block.
	Parts AnswerParts `json:"-"`

	// Happened is what the evidence proves about the outage. Where only Headline tells that, it is its beginning.
	Happened prose.Text `json:"happened,omitempty"`
	// Reason says why the plan departs from the vendor's guide, "" if it does not or Headline says why.
	Reason prose.Text `json:"reason,omitempty"`

	Choices []Choice `json:"choices,omitempty"` // with Choose: the plans that exclude each other
}

// A Choice is one of the plans between which a person has to decide.
type Choice struct {
	Plan  string `json:"plan"` // its ID
	Loses Losses `json:"loses"`
	Run   string `json:"run"` // the command line that prints its steps
}
