package analyze

import (
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// Releases before 0.36.0 stored a loss only in words. This file alone reads those. Its texts are a stored format: never reword them.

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

// RecordedLosses returns the loss statement that the operator has accepted for a script.
func RecordedLosses(r nodestate.Record) Losses {
	l := Losses{Text: r.Loss, Kind: LossKind(r.LossKind), Amount: r.LossAmount, Entries: r.LossEntries, Keys: r.LossKeys}.Upgraded()
	if l.Kind == LosesData {
		_, l.Caveat, _ = strings.Cut(l.Text, l.Amount) // a record has no line for it
	}
	if isWorded(r) && l.Kind == LosesData {
		l.Entries = countIn(l.Amount)
	}
	return l
}

func isWorded(r nodestate.Record) bool { return r.Loss != "" && len(r.LossKeys) == 0 }

// countIn returns the number with which a stored amount begins, 0 if there is none.
func countIn(amount string) uint64 {
	for _, prefix := range []string{"at least ", "the last "} {
		amount = strings.TrimPrefix(amount, prefix)
	}
	number, _, _ := strings.Cut(amount, " ")
	count, _ := strconv.ParseUint(strings.ReplaceAll(number, ",", ""), 10, 64)
	return count
}

// IsSameWithoutKeys compares two statements of which one is from a report or an early record, and so has no keys.
func (l Losses) IsSameWithoutKeys(other Losses) bool {
	if l.Kind == LosesData && other.Kind == LosesData {
		return l.Amount == other.Amount || l.Entries > 0 && l.Entries == other.Entries
	}
	return l.Text == other.Text
}

// storedWords are those with which the statement in an early record announces each kind of event.
var storedWords = map[nodestate.LossCause]string{
	nodestate.Overwrite:       "an SST has ",
	nodestate.Erasure:         "an SST may have erased newer data",
	nodestate.ReplacedHistory: "an SST may have erased writes",
	nodestate.ReplacedTables:  "an SST may have overwritten newer tables",
	nodestate.Quarantine:      "", // it was only counted, and every plan of those releases counted it
}

// hasWordsFor reports whether an early record announces an event of some kind. It does not say which one.
func hasWordsFor(r nodestate.Record, cause nodestate.LossCause) bool {
	words, isEvent := storedWords[cause]
	return isWorded(r) && isEvent && strings.Contains(r.Loss, words)
}
