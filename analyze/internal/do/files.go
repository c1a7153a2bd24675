package do

import (
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// SetAside renames a file or a directory, so that the server ignores it.
type SetAside struct {
	Path   string
	Needs  string // what repair must have written, or it stays
	List   string // a list of files: it stays if the last one in there exists
	Guards []recovery.Guard
	Leaves []recovery.Guard
	Title  prose.Text
	Why    prose.Text
}

// On implements Operation.
func (o SetAside) On(h *recovery.Host) recovery.Action {
	return recovery.Action{
		Op: recovery.SetAside, Host: h, Path: o.Path, From: o.Needs, List: o.List, Guards: o.Guards, Leaves: o.Leaves,
		Title: o.Title, Why: o.Why,
	}
}

// Rename gives a file or a directory a name that is free.
type Rename struct {
	Path   string
	To     string
	Guards []recovery.Guard
	Title  prose.Text
	Why    prose.Text
}

// On implements Operation.
func (o Rename) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Rename, Host: h, Path: o.Path, To: o.To, Guards: o.Guards, Title: o.Title, Why: o.Why}
}

// Keep makes a copy beside a file.
type Keep struct {
	Path      string
	As        string // for a file: the copy lies beside this path instead, and is named after it
	Recursive bool   // it is a directory
	Why       prose.Text
}

// On implements Operation.
func (o Keep) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Keep, Host: h, Path: o.Path, To: o.As, Recursive: o.Recursive, Why: o.Why}
}

// Remove deletes a file.
type Remove struct {
	Path string
	Why  prose.Text
}

// On implements Operation.
func (o Remove) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Remove, Host: h, Path: o.Path, Why: o.Why}
}

// Empty creates a directory that the server may write to.
type Empty struct {
	Path string
	Why  prose.Text
}

// On implements Operation.
func (o Empty) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Empty, Host: h, Path: o.Path, Why: o.Why}
}

// Renew sets a directory aside, and leaves an empty one.
type Renew struct {
	Path      string
	Otherwise string // the file to set aside if the directory is a mount point
	Why       prose.Text
}

// On implements Operation.
func (o Renew) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Renew, Host: h, Path: o.Path, Also: o.Otherwise, Why: o.Why}
}

// CarryOver copies files into a directory from what Renew has set aside of it.
type CarryOver struct {
	Path  string
	Names []string
	Why   prose.Text
}

// On implements Operation.
func (o CarryOver) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.CarryOver, Host: h, Path: o.Path, Lines: o.Names, Why: o.Why}
}

// PutBack copies a file from what SetAside has made of its directory.
type PutBack struct {
	Path string
	Why  prose.Text
}

// On implements Operation.
func (o PutBack) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.PutBack, Host: h, Path: o.Path, Why: o.Why}
}

// Own gives a file the owner of another one.
type Own struct {
	Path      string
	Like      string
	Recursive bool
	Title     prose.Text
	Why       prose.Text
}

// On implements Operation.
func (o Own) On(h *recovery.Host) recovery.Action {
	return recovery.Action{
		Op: recovery.Own, Host: h, Path: o.Path, From: o.Like, Recursive: o.Recursive, Title: o.Title, Why: o.Why,
	}
}

// Permit lets the owner read and write a directory.
type Permit struct {
	Path      string
	Recursive bool
	Title     prose.Text
	Why       prose.Text
}

// On implements Operation.
func (o Permit) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Permit, Host: h, Path: o.Path, Recursive: o.Recursive, Title: o.Title, Why: o.Why}
}
