// Package rehearsal writes rehearse.sh, which restores a backup into a private directory and judges the result.
// It also writes load.sh, with which that shares the handling of dumps that have files for each table.
package rehearsal

import (
	_ "embed"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/tableread"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

//go:embed rehearse.sh
var engine string

// An Origin is the run of lastwrite that writes the script.
type Origin struct {
	Version   string
	Program   string // the path of the executable
	Directory string // in which the paths of the backups are valid
}

const header = `#!/bin/sh
# Rehearses a restore. Written by lastwrite %s.
#
#   to     %s
#   from   %s
#
# It restores into a new private directory, starts a server that has only a
# socket there, reads every table, and removes everything. It needs no root,
# reads no option file, and changes neither the backups nor another server.
#
#   sh rehearse.sh [--keep] [--dir DIR] [--keys FILE] [--query SQL]
#                  [--metrics FILE] [-- SERVER_OPTION...]
#
#   --keep     leaves the server running, and prints how to connect and to end it
#   --dir      has the private directory (default: $TMPDIR, or /var/tmp)
#   --keys     is the key file of an encrypted backup, if it has moved
#   --query    must return rows, none of which starts with 0, NULL or ''
#   --metrics  receives the result in the text format of Prometheus
#
# Exit status: 0 all held, 1 the restore failed, 3 wrong usage, 4 it cannot run here.

`

// Script returns the script of a rehearsal.
func Script(r restore.Rehearsal, o Origin) []byte {
	var b strings.Builder
	fmt.Fprintf(&b, header, escape.Text(o.Version), escape.Text(r.Point), escape.Text(r.From))

	release := prose.If(r.Release != [2]int{}, "%d.%d", r.Release[0], r.Release[1])
	writeDefinitions(&b, [][2]string{
		{"point", escape.Text(r.Point)}, {"origin", o.Directory}, {"lastwrite", prose.If(r.Copy.IsEmpty(), "%s", o.Program)},
		{"product", prose.Either(r.IsMariaDB, "MariaDB", "MySQL")}, {"release", release}, {"is_physical", prose.If(r.IsPhysical, "yes")},
		{"server", r.Server}, {"client", r.Client}, {"programs", strings.Join(r.Programs, " ")},
		{"needed_kib", fmt.Sprint(r.Bytes >> 10)}, {"needed_space", prose.Size(r.Bytes)},
		{"server_options", r.ServerOptions}, {"client_options", r.ClientOptions}, {"end_prepared", r.EndPrepared},
		{"loads", r.Loads}, {"compared", describeComparison(r) + describeValues(r)}, {"differs_mark", restore.DiffersMark},
		{"loaded_mark", restore.LoadedMark}, {"lenient_mark", restore.LenientMark},
		{"origin_of_sql", prose.Either(r.Copy.IsEmpty(), "the SQL that lastwrite dump has written from the backup", "the backup's SQL")},
		{"failed_preparation", describeFailedPreparation(r)},
		{"definers_sql", r.CreateDefiners()}, {"read_tables_sql", tableread.SQL}, {"replay_logging", r.ReplayLogging},
		{"expected_mark", restore.ExpectedMark}, {"count_rows_sql", r.CountRows}, {"altered_rows", fmt.Sprint(r.Tally.Altered)},
		{"changed_tables", strings.Join(lists.Map(r.Tally.Tables, labelOf), "\n")},
	}, []shell.Definition{
		define("copy_backup", r.Copy), define("prepare_copy", r.Prepare), define("initialize", r.Initialize),
		define("roll_back_xa", r.RollBackXA), define("has_all_checksums", shell.Cmd(tableread.Verdict)),
	})
	return []byte(b.String() + prose.If(r.HasDirectories, "\n%s", directories) + "\n" + engine + "\nmain \"$@\"\n")
}

func writeDefinitions(b *strings.Builder, settings [][2]string, functions []shell.Definition) {
	for _, setting := range settings {
		fmt.Fprintf(b, "%s=%s\n", setting[0], shell.Quote(setting[1]))
	}
	for _, function := range functions {
		b.WriteString("\n" + function.Code + "\n")
	}
}

func labelOf(t restore.ChangedTable) string { return escape.Text(t.Database + "." + t.Table) }

func define(name string, code shell.Code) shell.Definition {
	if code.IsEmpty() {
		code = shell.Cmd(":")
	}
	return shell.Definition{Name: name, Code: name + "() {\n" + code.Block() + "\n}"}
}

func describeFailedPreparation(r restore.Rehearsal) string {
	if r.Copy.IsEmpty() {
		return "lastwrite dump cannot write all of the backup as SQL."
	}
	return "the backup cannot be prepared, or has changed since this script was written."
}

func describeValues(r restore.Rehearsal) string {
	return prose.If(!r.IsPhysical && !r.JudgesValues, " Truncated values were not looked for, because lastwrite dump joins the rows with the logs.")
}

// describeComparison says what the script has found if the comparison with the backup has passed.
func describeComparison(r restore.Rehearsal) string {
	switch {
	case r.Tables == 0:
		return "No tables were compared with the backup."
	case r.Counted == 0:
		return "The server had the backup's " + prose.Count(r.Tables, "table") + ". Rows were not counted."
	}
	return "The server had the backup's " + prose.Count(r.Tables, "table") + ", and the same number of rows in " + prose.Either(r.Counted == r.Tables, "each", "each that has any") + "."
}
