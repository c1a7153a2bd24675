package verify

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

func (e *examination) examineDump() {
	s := e.Summary
	e.node.Position = cmp.Or(e.Describe(), "-")
	e.node.How = prose.Either(e.IsDir || len(s.Omissions) > 0, "an SQL dump", "a complete SQL dump") + prose.If(e.HasTime, " of %s", backups.DescribeTime(e.Time)) +
		", with " + prose.Count(s.Application.Tables, "table") + " and " + prose.Count(s.Application.Rows, "row")
	switch {
	case e.Fault != nil:
		e.addDefect(fileIsReadable, e.Fault, path.Base(e.Path))
		return
	case e.IsOfIncus:
		e.examineIncusDump()
	case !e.IsDir && s.Program == "":
		e.examineUnknownProgram()
	case !e.IsDir:
		e.examineStatements()
	case e.Layout == backups.TabFiles:
		e.show(fileIsReadable, "each table has its definition, and a file that ends with a whole row", path.Base(e.Path))
		e.assumeSuccess("--tab marks the end of neither the rows nor the run")
		e.node.isOfTab = true
		if len(e.PrintedFiles) > 0 {
			e.addCaveat("a restore does not load the routines and events in " + shortList(e.PrintedFiles) + ", the output of the job")
		}
	case s.IsComplete:
		e.show(fileIsReadable, "each file of the dump ends with a whole statement", path.Base(e.Path))
		e.assumeSuccess("mydumper writes its end time after an error too")
		if e.Layout != backups.CountedMydumperFiles {
			e.addCaveat("this release of mydumper states no numbers of rows, so a deleted file with rows goes unnoticed")
			if len(e.EmptyFiles) > 0 {
				e.addCaveat("empty files are taken for those of --build-empty-files: " + shortList(e.EmptyFiles))
			}
		}
	default:
		e.contradict(runFinished, "the dump did not finish: metadata, which mydumper completes last, is missing or has no end time", "metadata")
	}
	if skipped := s.Application.Tables - s.Application.Dumped; e.IsSchemaOnly() {
		e.addCaveat("the dump has only definitions, so it is no restorable point")
	} else if e.IsRowsOnly() {
		e.addCaveat("the dump has only rows, so it loads only into existing tables, and is no restorable point")
	} else if skipped > 0 && !e.IsDir {
		e.addCaveat("the dump has only the definition of " + prose.Count(skipped, "table") + e.nameOmitted())
	}
	if n := e.FilteredTables(); n > 0 {
		e.addCaveat("the dump is not complete: --where has selected the rows of " + prose.Count(n, "table"))
	}
	e.examineRefusal()
	e.examineValues()
	e.node.Caveats = append(e.node.Caveats, e.Inexactness("", e.names)...)
	if s.HasSeveralPositions {
		e.addCaveat(backups.SeveralPositions)
	}
	if s.LossyCharset != "" {
		e.addCaveat("the dump's character set " + s.LossyCharset + " cannot hold all characters of its tables, and rows have question marks; " +
			"dump with --default-character-set=utf8mb4")
	}
	if !e.HasTime && len(s.Times) > 1 {
		e.addDetail("the dump states its time in a translated or ambiguous form, so the latest meaning that fits its file is taken")
	} else if !e.HasTime {
		e.addDetail("the dump states no time, so its age is that of its name or file, which a copy may have renewed")
	}
}

// statementsLoad is a premise only where something stops the load of a dump.
const statementsLoad analyze.PremiseID = "backup-loads"

// examineRefusal is about the statements that are whole, and still stop a load. dump and undo write their own.
func (e *examination) examineRefusal() {
	s := e.Summary
	if s.WideTable.Table != "" {
		e.addCaveat("the rows of " + e.quoteTable(s.WideTable) + " are too wide for InnoDB's strict mode (error 1118); restore and dump turn that off, " +
			"and a load by hand needs SET innodb_strict_mode = 0")
	}
	if table := s.LockedAlone; table.Table != "" {
		e.addCaveat("a plain load can stop at " + e.quoteTable(table) + ", because LOCK TABLES omits the sequence of its default; " +
			"lastwrite restore and dump avoid that, and so does --skip-add-locks in the job")
	}
	if o := s.NeedsComments; o.Kind != "" {
		e.addCaveat("a load by hand needs the client's option --comments: without it, a comment in the first line of the " + string(o.Kind) + " " +
			e.quoteTable(o.TableName) + " stops the load, or removes statements")
	}
	if s.Refusal.Kind == "" || e.rewritesStatements {
		return
	}

	remedy := prose.Either(s.Refusal.Kind == sqldump.VirtualDatabase, "leave that database out of the job", "make it with MySQL's own mysqldump")
	switch s.Refusal.Kind {
	case sqldump.HidingProgram:
		remedy = "find out who created it, and drop it"
	case sqldump.BinaryAddresses:
		remedy = "let the job use --default-character-set=utf8mb4"
	case sqldump.RepeatedTrigger, sqldump.TriggeredRows:
		remedy = "add --skip-triggers to the part of the job that dumps the definitions, and only to that"
	default:
	}
	subject := e.quoteTable(s.Refusal.Table)
	if s.Refusal.Object != "" {
		subject = "the " + string(s.Refusal.Object) + " " + subject
		remedy = "create it again without that ending"
	}
	text := fmt.Sprintf("the SQL dump does not load: line %d, for %s, %s; %s. lastwrite dump writes its databases so that they load",
		s.Refusal.Line, subject, s.Refusal.Kind, remedy)
	e.contradict(statementsLoad, text, path.Base(e.Path))
}

// valuesAreIntact is a premise only where values show signs of an alteration.
const valuesAreIntact analyze.PremiseID = "backup-values-intact"

func (e *examination) examineValues() {
	const keepBytes = "add --default-character-set=binary to the job, and dump again"

	switch s := e.Summary; {
	case len(s.MaskedMembers) > 0 && s.Alteration.Kind == "" && (e.IsDir || !e.rewritesStatements): // dump and undo doubt only those tables
		e.contradict(valuesAreIntact, "a load of the SQL dump would empty values: "+e.describeAlteration(s.MaskedMembers[0])+
			"; write the real members into CREATE TABLE in a copy of the dump, and make physical backups", path.Base(e.Path))
	case s.Alteration.Kind != "":
		remedy := prose.Either(e.IsDir, keepBytes, "let no program treat the dump as text, or add --hex-blob to the job")
		e.contradict(valuesAreIntact, "the SQL dump has destroyed binary values: "+e.describeAlteration(s.Alteration)+"; "+remedy, path.Base(e.Path))
	case s.PossibleAlteration.Kind != "":
		e.leaveOpen(valuesAreIntact, "the SQL dump may have altered values: if its job or an option file sets default-character-set, then "+
			e.describeAlteration(s.PossibleAlteration)+"; "+keepBytes)
	case s.Obstacle.Kind != "":
		e.leaveOpen(statementsLoad, "lastwrite cannot load the SQL dump: "+prose.If(s.Obstacle.Line > 0, "from line %d on, ", s.Obstacle.Line)+
			e.quoteTable(s.Obstacle.Table)+" "+string(s.Obstacle.Kind))
	case s.MayBeConverted:
		e.addCaveat("if the job or an option file sets default-character-set, question marks in the rows may stand for lost bytes; " +
			"--default-character-set=binary rules that out")
	}
}

func (e *examination) describeAlteration(a sqldump.Alteration) string {
	e.names.Add(analyze.ColumnName, a.Column)
	return fmt.Sprintf("from line %d on, those of %s.%s %s", a.Line, e.quoteTable(a.Table), a.Column, a.Kind)
}

func (e *examination) examineIncusDump() {
	s := e.Summary
	file := path.Base(e.Path)
	if s.Flaw.Kind != "" {
		e.contradict(fileIsReadable, fmt.Sprintf("the SQL dump is damaged: line %d %s", s.Flaw.Line, s.Flaw.Kind), file)
	} else {
		e.show(fileIsReadable, "the dump consists of whole statements", file)
	}

	if s.IsComplete {
		e.show(runFinished, "the dump ends with COMMIT", file)
	} else {
		e.contradict(runFinished, "the SQL dump is incomplete: it does not end with COMMIT, so SQLite would keep nothing of it", file)
	}
}

func (e *examination) quoteTable(name sqldump.TableName) string {
	e.names.Add(analyze.DatabaseName, name.Database)
	e.names.Add(analyze.TableName, name.Table)
	return strings.TrimPrefix(name.Database+"."+name.Table, ".")
}

// nameOmitted lists the tables whose rows the job leaves out, in parentheses.
func (e *examination) nameOmitted() string {
	var names []string
	for table, omission := range e.Summary.Omissions {
		if omission == sqldump.AllRows {
			names = append(names, e.quoteTable(table))
		}
	}
	slices.Sort(names)
	return prose.If(len(names) > 0, " (%s)", shortList(names))
}

func (e *examination) addCaveat(text string) { e.node.Caveats = append(e.node.Caveats, text) }

func (e *examination) addDetail(text string) { e.node.Details = append(e.node.Details, text) }

// assumeSuccess is for a run whose files look the same after a failure.
func (e *examination) assumeSuccess(reason string) {
	e.premises = append(e.premises, runFinished.Of("").Standing("the job ended with exit status 0; "+reason))
	e.node.How += ", if its job ended without an error"
	e.addCaveat(reason + ", so only the exit status of the job shows that no rows are missing")
}

// examineUnknownProgram accuses only what no program writes: the text may be the SQL of another server.
func (e *examination) examineUnknownProgram() {
	s := e.Summary
	isEmpty := s.Application.Tables+s.System.Tables == 0 && len(s.Rows) == 0
	switch {
	case s.IsComplete && s.Flaw.Kind == "":
		e.examineStatements()
	case isEmpty && s.Flaw.Kind != "":
		e.contradict(fileIsReadable, fmt.Sprintf("it holds no backup: it has no table, and line %d %s", s.Flaw.Line, s.Flaw.Kind), path.Base(e.Path))
	case s.IsTruncated && s.Flaw.Line >= s.Lines:
		e.contradict(fileIsReadable, fmt.Sprintf("the SQL dump is incomplete: it ends inside a statement, in line %d", s.Lines), path.Base(e.Path))
	case s.Flaw.Kind != "":
		e.leaveOpen(fileIsReadable, fmt.Sprintf("line %d was not understood as a dump of MariaDB or MySQL; if it is none, use --exclude", s.Flaw.Line))
	default:
		e.leaveOpen(runFinished, "the SQL dump may be incomplete: it consists of whole statements, but its program is not known, nor is its closing line")
	}
}

func (e *examination) examineStatements() {
	s := e.Summary
	file := path.Base(e.Path)
	switch {
	case s.IsUTF16:
		e.contradict(fileIsReadable, "the SQL dump is in UTF-16, which the client refuses; write it with --result-file", file)
	case s.UnreadCharset != "":
		e.leaveOpen(fileIsReadable, fmt.Sprintf("line %d of the SQL dump cannot be checked in the character set %s. To load it, give the client "+
			"--default-character-set=%[2]s; let the job use utf8mb4", cmp.Or(s.Flaw.Line, s.UndefinedLine), s.UnreadCharset))
	case s.Flaw.Kind != "":
		e.contradict(fileIsReadable, fmt.Sprintf("the SQL dump is damaged or incomplete: line %d %s", s.Flaw.Line, s.Flaw.Kind), file)
	case s.IsComplete, s.LacksEndMark:
		e.show(fileIsReadable, "the dump consists of whole statements", file)
	}
	switch {
	case s.IsComplete:
		e.show(runFinished, "the dump has its closing line", file)
	case !s.LacksEndMark || s.Application.Tables+s.System.Tables == 0:
		closing := prose.Either(s.Program == sqldump.Mysqldump, `its closing line ("Dump completed")`, "the closing line of "+string(s.Program))
		e.contradict(runFinished, fmt.Sprintf("the SQL dump is incomplete: it ends in line %d, without %s", s.Lines, closing), file)
	case s.Program == sqldump.Mysqldump:
		e.leaveOpen(runFinished, "the SQL dump may be incomplete: with --compact, nothing marks its end; dump without that option")
	default:
		e.leaveOpen(runFinished, "the SQL dump may be incomplete: in this release of "+string(s.Program)+", or with these options, nothing marks its end")
	}
	if s.IsComplete && s.Flaw.Kind == "" && s.UndefinedLine == 0 && e.HoldsNothing() {
		e.contradict(analyze.DataPresent, "the SQL dump has no database and no table; check the privileges of the account that makes it", file)
	}
	if s.UndefinedLine > 0 && s.UnreadCharset == "" && !e.IsRowsOnly() {
		text := fmt.Sprintf("line %d of the SQL dump has rows of a table that it does not create, although it creates others", s.UndefinedLine)
		e.contradict(analyze.DataPresent, text, file)
	}
}
