package pointintime

import (
	"maps"
	"slices"
)

// lacksWrittenTable reports whether the logs write a table that the backup has left out of one of its databases. A server's replay stops there.
func (s *schema) lacksWrittenTable() bool {
	isLacking := func(t *table) bool { return t.isMissing && t.isWritten && t.database.isInBackup }
	for _, twins := range s.tables {
		if slices.ContainsFunc(twins, isLacking) {
			return true
		}
	}
	return slices.ContainsFunc(slices.Collect(maps.Values(s.absent)), isLacking)
}

// divide separates the selection of a refusal whose cause includes a table that the backup cannot supply. Otherwise both results are nil.
func (s *schema) divide() (exact, inexact []Name) {
	if !s.lacksWrittenTable() && !slices.ContainsFunc(s.selected, (*table).isUnusable) {
		return nil, nil
	}

	isInexact := map[*table]bool{}
	for _, t := range s.replayed() {
		isInexact[t] = whyNotReplayable([]*table{t}) != ""
	}
	for _, t := range s.selected {
		if isInexact[t] {
			inexact = append(inexact, t.name())
		} else {
			exact = append(exact, t.name())
		}
	}
	return exact, inexact
}

// isUnusable reports whether the backup lacks a table, or has it in a form on which no log is replayed.
func (t *table) isUnusable() bool {
	return t.isMissing || t.origin != nil && t.origin.Fault != "" && !t.origin.HasOtherEngine
}
