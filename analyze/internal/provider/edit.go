package provider

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// IsEditable reports whether replacing lines can give grastate.dat any state. Otherwise a plan replaces the file.
func IsEditable(s *galera.StateFile) bool {
	hasAllLines := s != nil && s.UUIDField.Present && s.SeqnoField.Present && s.SafeField.Present
	return hasAllLines && len(s.Faults()) == 0
}

// StateLines returns the lines of a grastate.dat that have these keys, or all lines without any key.
func StateLines(s galera.SavedState, keys ...string) []string {
	return lists.Where(strings.Split(strings.TrimSuffix(string(s.Encode()), "\n"), "\n"), func(line string) bool {
		key, _, _ := strings.Cut(line, ":")
		return len(keys) == 0 || slices.Contains(keys, key)
	})
}

// SeqnoGuard holds while a grastate.dat has the seqno that was read, or is still missing or incomplete.
func SeqnoGuard(s *galera.StateFile, file string) []recovery.Guard {
	if s == nil {
		return []recovery.Guard{recovery.IsMissing(file)}
	}
	if _, err := strconv.ParseInt(s.SeqnoField.Raw, 10, 64); err == nil {
		return []recovery.Guard{recovery.HasValue(file, "seqno", s.SeqnoField.Raw)}
	}
	if !s.SafeField.Present { // the seqno may be there, in a last line without an end
		return []recovery.Guard{recovery.LacksNumber(file, "safe_to_bootstrap")}
	}
	return []recovery.Guard{recovery.LacksNumber(file, "seqno")}
}

// IdentityGuard tells nodes apart by their gvwstate.dat. A start that restores the view changes only the fourth part of the UUID.
func IdentityGuard(v *galera.ViewFile, file string) recovery.Guard {
	id := ""
	if v != nil && v.Complete && !v.MyUUID.IsZero() {
		id, _, _ = strings.Cut(v.MyUUID.String(), "-")
	}
	return recovery.HasIdentity(file, "my_uuid", id)
}
