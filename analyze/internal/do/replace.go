package do

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// ReplaceFile puts a repaired file in the place of the host's own, which is renamed only once the copy is complete.
type ReplaceFile struct {
	Path   string
	From   string // slash separated, below the directory that repair wrote
	Guards []recovery.Guard

	AboutCopy, AboutOriginal string // for the person who runs the two steps

	// KeepIn is the directory that gets the original, "" for that of Path. Path must have no earlier originals, which would move too.
	KeepIn string
}

// On implements Operation.
func (o ReplaceFile) On(h *recovery.Host) recovery.Action {
	return recovery.Action{
		Op: recovery.Replace, Host: h, Path: o.Path, From: o.From, Guards: o.Guards, Why: o.AboutOriginal,
		Replacement: &recovery.Replacement{IsFile: true, From: o.From, Why: o.AboutCopy, KeepIn: o.KeepIn},
	}
}

// A Directory is one that a plan replaces. The host's own is renamed only once the copy is complete.
type Directory struct {
	Host  *recovery.Host
	Path  string
	From  string   // slash separated, below the directory that repair wrote
	Clone Clone    // in the place of From
	Keys  []string // the names of the files that the copy takes from the original
	Does  prose.Text

	AboutCopy, AboutOriginal string // for the person who runs the two steps
}

// Replace returns one action for each directory. A mount point cannot be renamed, so it needs two: all are emptied first.
func Replace(dirs ...Directory) []recovery.Action {
	var emptying, replacing []recovery.Action
	for _, d := range dirs {
		first, second := d.parts()
		if d.Host.Mounted() && path.Clean(d.Path) == d.Host.Mount {
			emptying, replacing = append(emptying, first), append(replacing, second)
			continue
		}

		first.Op, first.From = recovery.Replace, d.From
		replacing = append(replacing, first)
	}
	return append(emptying, replacing...)
}

// ReplaceInParts is Replace for a node that must have no data while others start. The first part makes the copies and sets
// the originals aside; the second puts the copies in their place.
func ReplaceInParts(dirs ...Directory) (first, second []recovery.Action) {
	for _, d := range dirs {
		aside, install := d.parts()
		first, second = append(first, aside), append(second, install)
	}
	return first, second
}

func (d Directory) parts() (aside, install recovery.Action) {
	r := &recovery.Replacement{
		From: d.From, Source: d.Clone.Source, SourcePath: d.Clone.SourcePath, Without: d.Clone.Without,
		Keys: d.Keys, Does: d.Does, Why: d.AboutCopy,
	}
	return recovery.Action{Op: recovery.SetAside, Host: d.Host, Path: d.Path, Replacement: r, Why: d.AboutOriginal},
		recovery.Action{Op: recovery.PlaceTree, Host: d.Host, Path: d.Path, Replacement: r, From: d.From}
}
