package do

import (
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Place installs a repaired file where the host has none.
type Place struct {
	Path   string
	From   string // slash separated, below the directory that repair wrote
	Guards []recovery.Guard
	Why    prose.Text
}

// On implements Operation.
func (o Place) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Place, Host: h, Path: o.Path, From: o.From, Guards: o.Guards, Why: o.Why}
}

// PlaceTree installs a repaired directory where the host has none.
type PlaceTree struct {
	Path string
	From string // slash separated, below the directory that repair wrote
	Why  prose.Text
}

// On implements Operation.
func (o PlaceTree) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.PlaceTree, Host: h, Path: o.Path, From: o.From, Why: o.Why}
}

// Clone copies a directory of a stopped node to the data directory of a host that has none.
type Clone struct {
	Source     *recovery.Host
	SourcePath string
	Without    []string // the files that are not copied
	Why        prose.Text
}

// On implements Operation.
func (o Clone) On(h *recovery.Host) recovery.Action {
	return recovery.Action{Op: recovery.Clone, Host: h, Source: o.Source, Path: o.SourcePath, Lines: o.Without, Why: o.Why}
}
