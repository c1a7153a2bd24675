package command

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report/text"
)

// writeNotes adds the script, the notes, the plan and a manifest to a repaired directory.
// It is written in dir, and will be called out.
func writeNotes(ctx context.Context, dir, out string, f *repair.File, script *installer, a *invocation.Analysis, hashing source.Progress) error {
	var plan bytes.Buffer
	if err := f.AsCarriedOut().Write(&plan); err != nil {
		return err
	}
	if script.recovery != nil {
		if err := saveScript(filepath.Join(dir, repaired.ScriptName), script.recovery); err != nil {
			return err
		}
	}
	return errors.Join(
		invocation.WriteNewMode(filepath.Join(dir, repaired.PlanName), plan.Bytes(), 0o600), // it may hold a database
		invocation.WriteNew(filepath.Join(dir, repaired.NotesName), notesText(f, script, a, out)),
		writeManifest(ctx, dir, hashing))
}

// notesText is what an operator reads with the directories in hand, which are
// below out.
func notesText(f *repair.File, script *installer, a *invocation.Analysis, out string) []byte {
	var b bytes.Buffer
	line := invocation.Printer{Writer: &b}.Line
	line("%s", f.Plan.Title)
	line("created by %s; plan.json lists every step", f.Tool)
	line("")

	if losses := f.Plan.StatedLosses(); len(losses) > 0 {
		line("DATA LOSS")
		for _, l := range losses {
			line("  %s", lossText(l))
		}
		for _, run := range f.Plan.Save {
			line("  Save it before the first command: %s", run)
		}
		line("")
	}
	procedure := f.Plan.Installed()
	never := lists.Map(phrase.Rules(f.Plan.Never), func(rule string) string { return "NEVER " + rule })
	if notices := append(never, phrase.Notices(procedure)...); len(notices) > 0 {
		line("READ FIRST")
		for _, w := range notices {
			line("  - %s", w)
		}
		line("")
	}

	d := newDelivery(&f.Plan, out, isOnOwnHost(a, f))
	script.note(line, a, d.out+"/"+repaired.ScriptName)
	switch {
	case script.recovery != nil:
		line("WITHOUT THE SCRIPT, follow the rest of this file instead.")
		line("")
	case hasStepsInPlace(a, &f.Plan):
		noteStepsInPlace(line, &f.Plan)
	case f.Plan.Script != "":
		line("FOR A SCRIPT that runs the steps, run this in the directory where the plan was created:")
		line("  %s", f.Plan.Script)
		line("")
	}

	d.note(line, func(node string) string { return hostOf(a, node) })
	if f.Plan.Placement != nil {
		line("ON A NEW HOST, first install the server, restore the keys and option files, and empty its data directory.")
		line("")
	}

	if isNumbered := slices.ContainsFunc(procedure.Commands, func(c analyze.Command) bool { return c.Step > 0 }); f.Plan.Placement != nil || !isNumbered {
		line("THIS IS ANOTHER PROCEDURE than that of the report and of recover.sh. Its steps have numbers of their own.")
	} else {
		line("THIS IS THE PROCEDURE of the plan %s, with the step numbers of its report and of its recover.sh.", f.Plan.ID)
	}
	line("")

	line("STEPS, in this order, as root. Paste each block whole.")
	noteBlocks(line, "Check", f.Prechecks, d)
	noteBlocks(line, "Step", procedure.Commands, d)
	if len(f.Plan.Steps) == 0 {
		return b.Bytes() // no directories to care for
	}

	line("")
	line("OWNER AND MODE are set by the steps. If you install a copy in another way, give it to")
	line("  the server's user, with mode 0700 for directories and 0600 for files.")
	line("")
	line("KEYS AND OPTION FILES are never copied. Restore these from the original host:")
	keys := keysOf(a, conclude.RepairedNodes(&f.Plan))
	for _, k := range keys {
		line("  %s", k)
	}
	if len(keys) == 0 {
		line("  none were found in the input")
	}
	return b.Bytes()
}

// noteBlocks writes steps as reports do, with their instructions as comments.
func noteBlocks(line func(string, ...any), label string, commands []analyze.Command, d *delivery) {
	steps := phrase.Sequence(commands)
	number := 0
	for k, s := range steps {
		// Programs run the blocks under these headings, so a precondition has that of its step.
		next := lists.First(steps[k:], func(s phrase.Step) bool { return s.Number > 0 })
		number = max(number, next.Number)

		line("")
		line("# %s %d on %s", label, number, s.Where)
		if s.Number == 0 {
			line("# %s the step itself:", prose.Either(next.Number > 0, "Before", "After"))
		}
		for _, paragraph := range s.Paragraphs() {
			noteText(line, "# ", paragraph.Text)
			for i, block := range paragraph.Commands {
				if i > 0 {
					line("# Then:")
				}
				for row := range strings.SplitSeq(answer.WithOutputPath(block, d.pathFor(s.Commands)), "\n") {
					line("%s", row)
				}
			}
		}
	}
}

// noteText writes a paragraph, with a margin before each of its lines.
func noteText(line func(string, ...any), margin, paragraph string) {
	const width = 98
	for _, row := range text.Wrap(escape.Text(paragraph), width) {
		line("%s%s", margin, row)
	}
}

// files returns a node, nil if there is none, and the files below its directory.
func files(a *invocation.Analysis, node string) (n *analyze.Node, list []source.ManifestFile) {
	if n = a.Node(node); n == nil {
		return nil, nil
	}
	for _, f := range a.Inputs[n.Input].Manifest.Files {
		if n.Dir == "." || strings.HasPrefix(f.Path, n.Dir+"/") {
			list = append(list, f)
		}
	}
	return n, list
}

// keysOf lists the keys and passwords that lie beside the databases, by name
// only.
func keysOf(a *invocation.Analysis, nodes []string) []string {
	var out []string
	for _, name := range nodes {
		_, files := files(a, name)
		for _, f := range files {
			if recovery.IsSecret(f.Path) {
				out = append(out, name+": "+f.Path)
			}
		}
	}
	return out
}

// writeManifest lists every file below a directory that lastwrite wrote, with its digest.
func writeManifest(ctx context.Context, dir string, p source.Progress) error {
	t, err := source.Open(ctx, dir, source.Options{LiveOK: true})
	if err != nil {
		return err
	}
	defer t.Close()

	m, err := t.Sweep(ctx, nil, p)
	if err != nil {
		return err
	}
	m.Files = slices.DeleteFunc(m.Files, func(f source.ManifestFile) bool { return f.Path == repair.Marker })
	var b bytes.Buffer
	_ = m.WriteHashdeep(&b) // memory takes it
	return os.WriteFile(filepath.Join(dir, repaired.ManifestName), b.Bytes(), 0o600)
}
