package verify

import (
	"cmp"
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
)

func (e *examination) examineDump() {
	s := e.Summary
	e.node.Position = cmp.Or(e.Describe(), "-")
	e.node.How = "a complete SQL dump" + prose.If(e.HasTime, " of %s", backups.Clock(e.Time)) + ", with " + prose.Count(s.Application.Tables, "table")
	switch {
	case e.Fault != nil:
		e.addDefect(fileIsReadable, e.Fault, path.Base(e.Path))
		return
	case !e.IsDir:
		e.examineStatements()
		e.node.How += " and " + prose.Count(s.Application.Rows, "row")
	case s.IsComplete:
		e.show(fileIsReadable, "each file of the dump ends with a whole statement", path.Base(e.Path))
		e.show(runFinished, "mydumper wrote its end time, which it does last", "metadata")
		e.addCaveat("mydumper lists no files, so a deleted file with rows goes unnoticed")
	default:
		e.contradict(runFinished, "the dump did not finish: metadata, which mydumper completes last, is missing or has no end time", "metadata")
	}
	if skipped := s.Application.Tables - s.Application.Dumped; e.IsSchemaOnly() {
		e.addCaveat("the dump has only definitions, so it is no restorable point")
	} else if skipped > 0 && !e.IsDir {
		e.addCaveat("the dump has only the definition of " + prose.Count(skipped, "table"))
	}
	if s.LossyCharset != "" {
		e.addCaveat("the dump's character set " + s.LossyCharset + " cannot hold all characters of its tables, and rows have question marks; " +
			"dump with --default-character-set=utf8mb4")
	}
	if !e.HasTime {
		e.addCaveat("the dump states no time, so its age is that of its name or file, which a copy may have renewed")
	}
}

func (e *examination) addCaveat(text string) { e.node.Caveats = append(e.node.Caveats, text) }

func (e *examination) examineStatements() {
	s := e.Summary
	file := path.Base(e.Path)
	switch {
	case s.IsUTF16:
		e.contradict(fileIsReadable, "the SQL dump is in UTF-16, which the client refuses; write it with --result-file", file)
	case s.Flaw.Kind != "":
		e.contradict(fileIsReadable, fmt.Sprintf("the SQL dump is damaged or incomplete: line %d %s", s.Flaw.Line, s.Flaw.Kind), file)
	case s.IsComplete, s.IsCompact:
		e.show(fileIsReadable, "the dump consists of whole statements", file)
	}
	switch {
	case s.IsComplete:
		e.show(runFinished, "the dump has its closing line", file)
	case s.IsCompact && s.Application.Tables+s.System.Tables > 0:
		e.leaveOpen(runFinished, "the SQL dump may be incomplete: with --compact, nothing marks its end; dump without that option")
	default:
		e.contradict(runFinished, fmt.Sprintf("the SQL dump is incomplete: it ends in line %d, without its closing line (\"Dump completed\")", s.Lines), file)
	}
	if s.UndefinedLine > 0 {
		text := fmt.Sprintf("line %d of the SQL dump has rows of a table that it does not create, as with --no-create-info", s.UndefinedLine)
		e.contradict(analyze.DataPresent, text, file)
	}
}
