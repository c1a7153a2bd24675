package phrase

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/report"
)

// Tool returns the program that made a report, with its version.
func Tool(d *report.Document) string { return strings.TrimSpace(d.Tool.Name + " " + d.Tool.Version) }

// Given returns an input as it was on the command line.
func Given(in *report.Input) string {
	if in.Node != "" {
		return in.Node + "=" + in.Path
	}
	return in.Path
}

// Custody returns the paragraphs of a report's chain of custody, but for the
// digests of the inputs.
func Custody(c *report.Custody) []string {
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
func Kept(in report.CustodyInput) string {
	switch {
	case in.After == "":
		return "unreadable after the analysis"
	case in.Before == in.After:
		return "unchanged"
	}
	return "CHANGED"
}
