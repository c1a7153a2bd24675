package invocation

import (
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Bundled returns the first bundle among the inputs, nil if there is none.
func (a *Analysis) Bundled() *pathlist.Bundle {
	if in := lists.First(a.Inputs, func(in *pathlist.Input) bool { return in.Stored != nil }); in != nil {
		return in.Stored.From
	}
	return nil
}

// WantFiles refuses bundles for a command that works on the files themselves.
func (a *Analysis) WantFiles(command string) error {
	if b := a.Bundled(); b != nil {
		return refuseBundle(b, command)
	}
	return nil
}

// refuseBundle says that a command works on the files that a bundle has not.
func refuseBundle(b *pathlist.Bundle, command string) error {
	return Usage("%s is a bundle, but %s needs the data files: pass the directories that it was created from: %s",
		b.Path, command, recovery.Words(madeFrom(b)))
}

// Directories are the arguments that name the inputs themselves, those that
// bundles were made from too.
func (a *Analysis) Directories() []string {
	var out []string
	for number, arg := range a.Args {
		stored := lists.Where(a.Inputs, func(in *pathlist.Input) bool { return in.Argument == number && in.Stored != nil })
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
		return []string{Argument{b.Origin.Node.Name, b.Origin.DataFile()}.String()}
	}
	return lists.Map(b.Manifest.Inputs, func(in bundle.Input) string { return Argument{in.Name, in.Path}.String() })
}
