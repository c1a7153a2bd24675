package command

import (
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
)

// bundled returns the first bundle among the inputs, nil if there is none.
func (a *analysis) bundled() *pathlist.Bundle {
	if in := lists.First(a.inputs, func(in *pathlist.Input) bool { return in.Stored != nil }); in != nil {
		return in.Stored.From
	}
	return nil
}

// wantFiles refuses bundles for a command that works on the files themselves.
func (a *analysis) wantFiles(command string) error {
	if b := a.bundled(); b != nil {
		return refuseBundle(b, command)
	}
	return nil
}

// refuseBundle says that a command works on the files that a bundle has not.
func refuseBundle(b *pathlist.Bundle, command string) error {
	return usage("%s is a bundle, but %s needs the data files: pass the directories that it was created from: %s",
		b.Path, command, recovery.Words(madeFrom(b)))
}

// directories are the arguments that name the inputs themselves, those that
// bundles were made from too.
func (a *analysis) directories() []string {
	var out []string
	for number, arg := range a.args {
		stored := lists.Where(a.inputs, func(in *pathlist.Input) bool { return in.Argument == number && in.Stored != nil })
		if len(stored) == 0 || stored[0].Outer != nil {
			out = append(out, arg.String())
		}
		for _, in := range lists.Where(stored, func(in *pathlist.Input) bool { return in.Stored.Number == 0 }) {
			out = append(out, madeFrom(in.Stored.From)...)
		}
	}
	return out
}

// madeFrom are the paths that the bundle was made from, as arguments.
func madeFrom(b *pathlist.Bundle) []string {
	if b.Origin != nil && b.Origin.Node.Data && !b.Origin.Node.WithoutTables {
		return []string{argument{b.Origin.Node.Name, b.Origin.DataFile()}.String()}
	}
	return lists.Map(b.Manifest.Inputs, func(in bundle.Input) string { return argument{in.Name, in.Path}.String() })
}
