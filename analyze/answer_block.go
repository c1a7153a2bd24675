package analyze

import "github.com/lastwrite/lastwrite/kit/prose"

// An AnswerBlock is an answer as people read it. Every format prints the same one, and leaves out its empty fields.
type AnswerBlock struct {
	Headline prose.Text `json:"headline"` // the news, in one line
	Tone     Tone       `json:"tone" redact:"keep"`

	Cause []BlockLine `json:"cause,omitempty"`

	Loss     []BlockLine   `json:"loss,omitempty"`
	LossTone Tone          `json:"loss_tone,omitempty" redact:"keep"` // of the first line of Loss
	Options  []BlockOption `json:"options,omitempty"`                 // of a choice; they continue Loss

	First []BlockLine `json:"first,omitempty"` // the preconditions
	Do    []BlockLine `json:"do,omitempty"`
	Never []BlockLine `json:"never,omitempty"` // each continues the word "never"
	Next  []BlockLine `json:"next,omitempty"`  // what to type
}

// A Tone says how good a piece of news is. It has one color in every format, and the words say it too.
type Tone string

// The tones. A text without one has no color.
const (
	ToneSound  Tone = "sound"  // green
	ToneDoubt  Tone = "doubt"  // yellow
	ToneFailed Tone = "failed" // red; also for a loss
)

// A BlockLine is a paragraph of an AnswerBlock, and the command that it introduces.
type BlockLine struct {
	Text prose.Text `json:"text"`
	Run  string     `json:"run,omitempty"`
}

// A Refusal says why an input gives no plan, and what to do with it instead.
type Refusal struct {
	Cause, Loss, Do string
	Next            BlockLine
}

// A BlockOption is one of the plans between which a person has to decide.
type BlockOption struct {
	Name  string `json:"name"`
	Plan  string `json:"plan"`            // its ID
	Keeps string `json:"keeps,omitempty"` // what tells it from the others, if its name and its loss do not
	Loses string `json:"loses"`
}

// AnswerParts are the parts of an answer's Headline, each under the label that it gets in the block.
type AnswerParts struct {
	Causes []CausePart // from the findings and the ends of the nodes
	State  []string    // what the plan says about the situation
	First  []string
	Fix    string // the task of a command that First has in full, "" for none
	Do     prose.Text
	Later  []string // the tasks that are due during the steps

	// MayServe is what to do first about servers that seem to run. IfUp is the command line for the case that they do.
	MayServe prose.Text
	IfUp     string
	Serving  []string // the nodes that MayServe tells to leave running
	ToClose  []string // the nodes to take away from the clients, because another side takes writes too
	// NoScript says why the plan has no script, and what would give one. It is a clause, "" if there is a script or no step.
	NoScript prose.Text

	Decision          prose.Text // the Headline without its Causes
	Account           prose.Text // as in TitleParts, if the Headline begins with it
	TellsWhatHappened bool       // the Headline has the answer's Happened

	// Options name the Choices, in their order. Assumption is what all their losses rest on, "" for nothing.
	Options    []OptionPart
	Assumption prose.Text

	Referrals []Referral
}

// A CausePart is one or more sentences on why servers are down.
type CausePart struct {
	Text     prose.Text
	Findings []string `redact:"keep"` // the IDs of those that say no more than Text
	IsNews   bool     // it precedes the errors, even without Findings
}

// An OptionPart describes a Choice.
type OptionPart struct {
	Name  string     // the node from which it continues, or a number
	Does  prose.Text // "" if Name says it
	Keeps string     // as in TitleParts
	Loses string     // without the assumption that all options share
}

// A Referral is a warning of a plan that sends the reader to the page of an error.
type Referral struct {
	Finding string     `redact:"keep"`
	Warning string     // as the plan has it
	Reason  prose.Text // "" if the loss statement gives it

	IsPrecondition bool // the warning itself has the task
}

// TitleParts are the sentences of a plan's Title by the labels of the answer block.
type TitleParts struct {
	IsDivided   bool         // otherwise all of Title belongs under Do
	State       []prose.Text // sentences on what is the matter
	First       []prose.Text // preconditions
	Do          prose.Text   // the instructions
	Preparation prose.Text   // the part of Do that is in Plan.Does
	Account     prose.Text   // the one of State that says which file is missing, with its period

	Keeps  prose.Text // no part of Title: sentences on what tells the plan from the other options of a choice
	IfLost []string   // no part of Title: the absent members that another plan replaces once they are declared lost

	Referrals []Referral
}
