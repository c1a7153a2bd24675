package analyze

import "strings"

// A LossKind is the form of a loss statement.
type LossKind string

// The forms.
const (
	LosesNothing LossKind = "nothing" // perhaps on a condition
	LosesData    LossKind = "data"
	LossUnstated LossKind = "other" // it is unknown, depends on a choice, or includes an earlier recovery
)

// Losses sum up what an answer gives up.
type Losses struct {
	Known   bool   `json:"known"` // proven: everybody who could be ahead was read
	Entries uint64 `json:"entries"`
	Text    string `json:"text"`

	Kind   LossKind `json:"kind,omitempty" redact:"keep"`
	Amount string   `json:"amount,omitempty"` // LosesData: what is lost, as in "5 transactions"
	Caveat string   `json:"caveat,omitempty"` // the end of Text: its conditions and risks

	// Discards and Earlier divide the statement if something was, or may have been, lost before the plan. Both are sentences.
	Discards string `json:"discards,omitempty"`
	Earlier  string `json:"earlier,omitempty"`

	// IsPastUnchecked says that a cluster is left running, and that nobody has looked for the losses of its earlier outages.
	IsPastUnchecked bool `json:"-"`
	// Notes are further sentences for the label Loss: the settings that are lost, the last write, and earlier losses that are settled.
	// They change neither Kind nor Known.
	Notes []string `json:"-"`
}

// Upgraded returns losses with the fields that reports and records of earlier releases lack. Those have only a text.
func (l Losses) Upgraded() Losses {
	if l.Kind != "" {
		return l
	}
	l.Kind = LossUnstated
	if rest, ok := strings.CutPrefix(l.Text, "loses "); ok {
		l.Kind = LosesData
		l.Amount, _, _ = strings.Cut(rest, " if ")
		l.Caveat = rest[len(l.Amount):]
	} else if strings.HasPrefix(l.Text, "nothing ") {
		l.Kind = LosesNothing
		_, l.Caveat, _ = strings.Cut(l.Text, " is lost")
	}
	return l
}
