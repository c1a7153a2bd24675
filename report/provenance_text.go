package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// Maker returns the program that made a report, with its version.
func (d *Document) Maker() string { return strings.TrimSpace(d.Tool.Name + " " + d.Tool.Version) }

// Given returns an input as it was on the command line.
func (in *Input) Given() string {
	if in.Node != "" {
		return in.Node + "=" + in.Path
	}
	return in.Path
}

// Paragraphs returns the paragraphs of a report's chain of custody, but for the
// digests of the inputs.
func (c *Custody) Paragraphs() []string {
	program := "Read by " + c.Program + "."
	if c.ProgramSHA256 != "" {
		program = fmt.Sprintf("Read by %s (SHA-256 of the executable: %s).", c.Program, c.ProgramSHA256)
	}
	return []string{
		fmt.Sprintf("Read from %s to %s (UTC). %s", c.Started, c.Finished, program),
		"Files were opened read-only, symlinks were not followed, and no server was started. Each digest was computed twice: " +
			"during the analysis and after it. The digest of an archive or bundle is the SHA-256 of the file. " +
			"The digest of a directory is the SHA-256 of the digests, sizes and paths of its files; " +
			"lastwrite verify DIR --write-manifest FILE lists them in hashdeep format.",
	}
}

// Kept tells what became of an input between the two digests.
func (in CustodyInput) Kept() string {
	switch {
	case in.After == "":
		return "unreadable after the analysis"
	case in.Before == in.After:
		return "unchanged"
	}
	return "CHANGED"
}

// ChangedFiles returns the files that changed while they were read, as paths
// below the inputs as given.
func (d *Document) ChangedFiles() []string {
	var out []string
	for _, in := range d.Inputs {
		for _, file := range in.Changed {
			out = append(out, in.Path+"/"+file)
		}
		if !in.Unchanged && len(in.Changed) == 0 {
			out = append(out, in.Path)
		}
	}
	return out
}

// MergedNotes returns the notes of a report with those that say the same of several
// paths as one.
func MergedNotes(list []Note) []Note {
	var out []Note
	var same []int
	for _, n := range list {
		i := slices.IndexFunc(out, func(o Note) bool { return o.Severity == n.Severity && o.Text == n.Text })
		if i < 0 {
			out, same = append(out, n), append(same, 0)
			continue
		}
		same[i]++
	}
	for i, n := range same {
		if n > 0 {
			more := fmt.Sprintf(" (and %d similar)", n)
			out[i].Text += more
			out[i].Refusal.Cause += prose.If(out[i].Refusal.Cause != "", "%s", more)
		}
	}
	return out
}
