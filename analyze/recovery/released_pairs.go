package recovery

import (
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// Other programs may state a replacement as a SetAside and a later Place, PlaceTree or Clone. They get the same commands as for
// a Replace. A Procedure does not look for such pairs.

// ForAnyHost lets guarded actions that install repaired directories work on a new host too.
//
// Deprecated: Set Procedure.InstallsCopies.
func ForAnyHost(actions []Action, steps []analyze.Step, unchanged func(*Host) []Guard) []Action {
	return forAnyHost(joinPairs(actions), steps, unchanged)
}

// joinPairs gives each such pair its Replacement.
func joinPairs(actions []Action) []Action {
	var out []Action
	for i, a := range actions {
		if a.Op == PutBack && addKey(out, a) {
			continue
		}
		r, install := replacementBy(a)
		at := -1
		if r != nil {
			at = lastUse(out, a.Host, install.Path)
		}
		if at < 0 || !isPair(out[at], out[at+1:], a, actions[i+1:]) {
			out = append(out, a)
			continue
		}

		out[at].Replacement = r
		if out[at].isMountPoint() || slices.ContainsFunc(out[at:], Action.startsServer) {
			out = append(out, install)
			continue
		}
		whole := out[at]
		whole.Op, whole.Host, whole.From, whole.Later = Replace, a.Host, r.From, a.Later
		out = append(slices.Delete(out, at, at+1), whole)
	}
	return out
}

// replacementBy describes the copy of an action that can end a pair, and the action as its second part. r is nil for any other.
func replacementBy(a Action) (r *Replacement, install Action) {
	if a.Replacement != nil || !slices.Contains([]Op{Place, PlaceTree, Clone}, a.Op) {
		return nil, a
	}

	r = &Replacement{IsFile: a.Op == Place, From: a.From, Does: a.Does, Why: a.Why}
	if a.Op == Clone {
		r.Source, r.SourcePath, r.Without = a.Source, a.Path, a.Lines
		a.Op, a.Path = PlaceTree, a.Host.Data
	}
	a.Replacement = r
	return r, a
}

func isPair(first Action, between []Action, second Action, rest []Action) bool {
	switch {
	case first.Op != SetAside:
		return false
	case second.Op == Place: // a Replace renames without a condition, and to a name that no later action knows
		return len(between) == 0 && first.List == "" && lastUse(rest, first.Host, path.Clean(first.Path)+Aside) < 0
	case second.Op == Clone: // any other action may be what makes the source ready
		return !slices.ContainsFunc(between, func(a Action) bool { return !a.changes() })
	}
	return true
}

// addKey makes a PutBack a part of the replacement of its directory, and reports whether that has just ended.
func addKey(actions []Action, key Action) bool {
	at := lastUse(actions, key.Host, path.Dir(key.Path))
	if at < 0 || actions[at].Replacement == nil || actions[at].Op == SetAside {
		return false
	}
	isOther := func(a Action) bool { return a.Host.Node != key.Host.Node || a.Op != PutBack && a.Replacement == nil }
	if slices.ContainsFunc(actions[at:], isOther) {
		return false
	}

	r := actions[at].Replacement
	withKey := *r // r may be the caller's
	withKey.Keys = append(slices.Clip(r.Keys), path.Base(key.Path))
	for i, a := range actions {
		if a.Replacement == r {
			actions[i].Replacement = &withKey
		}
	}
	return true
}

// lastUse returns the index of the last action that changes a file of a host, -1 if there is none.
func lastUse(actions []Action, h *Host, file string) int {
	for i, a := range slices.Backward(actions) {
		if a.Host.Node == h.Node && slices.Contains(a.changedFiles(), path.Clean(file)) {
			return i
		}
	}
	return -1
}
