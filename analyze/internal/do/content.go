package do

import (
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Write writes a file that has Lines and nothing else.
type Write struct {
	Path   string
	Lines  []string
	Guards []recovery.Guard
	Leaves []recovery.Guard
	Why    prose.Text
}

// On implements Operation.
func (o Write) On(h *recovery.Host) recovery.Action {
	return recovery.Action{
		Op: recovery.Write, Host: h, Path: o.Path, Lines: o.Lines, Guards: o.Guards, Leaves: o.Leaves, Why: o.Why,
	}
}

// Append adds lines to a file.
type Append struct {
	Path  string
	Lines []string
	Does  prose.Text
	Why   prose.Text
}

// On implements Operation.
func (o Append) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Append, Host: h, Path: o.Path, Lines: o.Lines, Edits: o.Does, Why: o.Why}
}

// Edit backs up a file, and replaces lines of it.
type Edit struct {
	Path   string
	Lines  []string // "key: value", each in the place of the line with its key
	Only   string   // "key: pattern" of the only line with that key that stays
	Also   string   // another file that has such lines
	Guards []recovery.Guard
	Why    prose.Text
}

// On implements Operation.
func (o Edit) On(h *recovery.Host) recovery.Action {
	return recovery.Action{
		Op: recovery.Edit, Host: h, Path: o.Path, Lines: o.Lines, Only: o.Only, Also: o.Also, Guards: o.Guards,
		Why: o.Why,
	}
}

// EditList backs up a JSON file, and replaces lists in it.
type EditList struct {
	Path  string
	Lists []recovery.List
	Why   prose.Text
}

// On implements Operation.
func (o EditList) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.EditList, Host: h, Path: o.Path, Lists: o.Lists, Why: o.Why}
}

// Configure backs up an option file, and changes options in it.
type Configure struct {
	Path    string
	Options []string // "name = value", or a name to comment out
	Why     prose.Text
}

// On implements Operation.
func (o Configure) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Configure, Host: h, Path: o.Path, Lines: o.Options, Why: o.Why}
}

// CutLine backs up a file, and deletes its lines that end with Suffix.
type CutLine struct {
	Path   string
	Suffix string
	Why    prose.Text
}

// On implements Operation.
func (o CutLine) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.CutLine, Host: h, Path: o.Path, Text: o.Suffix, Why: o.Why}
}

// Cut backs up a file, and truncates it.
type Cut struct {
	Path   string
	Size   int64
	Guards []recovery.Guard
	Why    prose.Text
}

// On implements Operation.
func (o Cut) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Cut, Host: h, Path: o.Path, Size: o.Size, Guards: o.Guards, Why: o.Why}
}
