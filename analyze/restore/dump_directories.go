package restore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A DumpDirectory is a dump with files for each table: by mydumper, or one database of mariadb-dump --tab or --dir.
// It replaces no server, and is loaded into a running one.
type DumpDirectory struct {
	analyze.KeptFile
	IsOfMydumper bool
	Databases    []string // of the application
	PrintedFiles []string // the saved output of the job, which can set up replication. Only its sequences, and the functions that views call, are loaded
	Definers     ddl.Definers
}

// IsAlias reports whether mydumper has put a name of its own in the place of one that suits no file.
func IsAlias(name string) bool { return strings.HasPrefix(name, "mydumper_") }

// A Load puts directories into a running server. Its code runs as that of a Rehearsal does.
type Load struct {
	Point, From   string
	Client        string
	ClientOptions string
	Programs      []string
	Copy, Prepare shell.Code

	ListObstacles    string // the SQL that lists the databases which must not exist
	NeedsEmptyServer bool
	Definers         ddl.Definers
}

// LoadDirectories takes the logs from the source, whose Dump only describes the directories.
func LoadDirectories(s analyze.RestoreSource, directories []DumpDirectory) Load {
	run := standaloneRun(s, directories)
	l := Load{
		Point: s.Set.Reaches, From: s.Set.Sources, Client: run.program("mariadb", "mysql"), ClientOptions: run.replayClientOptions(),
		Copy: run.staging.sendToWork(), Prepare: shell.And(run.preparationCode(), shell.Cmd(removeCopies)),
	}
	l.Programs, l.Definers = run.staging.programs, definersOf(directories)

	databases := analyze.Gather(directories, func(d DumpDirectory) []string { return d.Databases })
	l.ListObstacles = "SELECT schema_name FROM information_schema.schemata WHERE schema_name IN (" + strings.Join(lists.Map(databases, hexText), ", ") + ")"

	// The logs have the changes of all databases, whichever the dump has.
	if l.NeedsEmptyServer = len(run.logs) > 0 || slices.ContainsFunc(databases, IsAlias); l.NeedsEmptyServer {
		l.ListObstacles += " UNION SELECT table_schema FROM information_schema.tables WHERE table_schema " + ofApplication
	}
	return l
}

// RehearseDirectories returns the rehearsal of LoadDirectories.
func RehearseDirectories(s analyze.RestoreSource, directories []DumpDirectory, tally Tally) Rehearsal {
	x := rehearsalRun(s, directories, tally).rehearseCopies()
	x.HasDirectories, x.Definers = true, definersOf(directories)
	x.ServerOptions += " --local-infile=ON"
	return x
}

func definersOf(directories []DumpDirectory) (all ddl.Definers) {
	for _, d := range directories {
		all.Merge(d.Definers)
	}
	return all
}

// directoriesOfDump holds the copies until they are loaded, because the SQL reads rows from their files.
const directoriesOfDump = "dump"

// appendDirectories calls the functions of report/rehearsal/directories.sh.
func (r *restoreRun) appendDirectories() shell.Code {
	code := []shell.Code{shell.Cmd("mkdir " + directoriesOfDump + " && chmod -R u+rwX copy" + prose.If(len(r.staging.places) > 0, " files"))}
	for i, d := range r.directories {
		copied := fmt.Sprintf("%s/%d", directoriesOfDump, i+1)
		convert := "sql_of_mydumper " + copied
		if !d.IsOfMydumper {
			database, _ := sqltext.Identifier(d.Databases[0]) // the caller refuses other names
			convert = recovery.Line("sql_of_tab %s %s", copied, database)
		}
		code = append(code, recovery.Commandf("mv -T %s %s", r.stagedDirectories[i], copied))
		for _, name := range d.PrintedFiles {
			code = append(code, recovery.Commandf("keep_printed %s", copied+"/"+name))
		}
		code = append(code, shell.Cmd(convert, ">> "+recovery.DecodedSQL))
	}
	return shell.And(append(code, shell.Cmd("sql_of_views >> "+recovery.DecodedSQL))...)
}
