//go:build trials

// Package oracle judges a recovery by the record of acknowledged writes. What a recovery may lose follows from what
// the trial did to the cluster. The program's statement can only narrow that, never widen it.
package oracle

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
)

// The forms of a loss statement.
const (
	NothingLost = "nothing is lost"
	CountedLoss = "a counted loss"
	OtherLoss   = "a conditional or unknown loss"
)

// FormOf returns the form of a loss statement.
func FormOf(stated analyze.Losses) string {
	switch {
	case !stated.Known:
		return OtherLoss
	case stated.Entries == 0:
		return NothingLost
	}
	return CountedLoss
}

// CheckLoss returns an error if more writes are missing than an unconditional statement admits, or if a protected
// write is missing under any statement. A write is protected if nothing that the trial did can have destroyed it.
// Each write has to be one transaction or log entry.
func CheckLoss[ID comparable](stated analyze.Losses, missing, protected []ID) error {
	if stated.Known && uint64(len(missing)) > stated.Entries {
		return fmt.Errorf("the answer says %q, and %d acknowledged writes are missing", stated.Text, len(missing))
	}
	isMissing := map[ID]bool{}
	for _, id := range missing {
		isMissing[id] = true
	}
	for _, id := range protected {
		if isMissing[id] {
			return fmt.Errorf("the acknowledged write %v is missing although the outage kept it; the answer says %q", id, stated.Text)
		}
	}
	return nil
}
