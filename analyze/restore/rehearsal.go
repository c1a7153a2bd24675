package restore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
)

// A Rehearsal is a restore into a private directory, with a server that nothing else can reach.
// Its code runs in that directory, except Copy, which runs where the paths of the backups are valid.
type Rehearsal struct {
	Point, From string // as on the page of the restore
	IsPartial   bool   // some databases lack changes from before the point

	IsMariaDB      bool
	Release        [2]int // of the server that was backed up, zero if it is not known
	IsPhysical     bool
	HasDirectories bool // Prepare needs the functions for a DumpDirectory
	Server, Client string
	Programs       []string // the others that it needs
	Bytes          int64    // of free space, at least

	Copy       shell.Code // empty if Prepare reads the backups itself
	Prepare    shell.Code // leaves replay.sql, and the directory data unless Initialize does
	Initialize shell.Code
	RollBackXA shell.Code // precedes replay.sql, and calls the client as the function ask
	Loads      string     // what replay.sql does, as a heading

	ServerOptions, ClientOptions string
	ReplayLogging                string // the server's options for its binary log, until the restart
	EndPrepared                  string // the options of a run that ends the prepared transactions, "" if there are none

	Tables, Counted int // that replay.sql looks for, and those of them whose rows it counts

	Tally     Tally
	CountRows string // a line of SQL for each table in Tally, which prints its number and its rows

	JudgesValues bool // a value that the server changes before LoadedMark is a fault

	Definers ddl.Definers // empty if the backup has its accounts
}

// CreateDefiners returns the SQL for accounts that stand in for those which the operator creates before a restore. They cannot log in.
func (x Rehearsal) CreateDefiners() (sql string) {
	for _, a := range x.Definers.All() {
		user, isPlainUser := sqltext.Identifier(a.User)
		host, isPlainHost := sqltext.Identifier(a.Host)
		if isPlainUser && isPlainHost {
			sql += fmt.Sprintf("CREATE USER IF NOT EXISTS %s@%s /*M!100402 ACCOUNT LOCK */ /*!50706 ACCOUNT LOCK */; GRANT ALL ON *.* TO %[1]s@%[2]s;\n", user, host)
		}
	}
	return sql
}

// serverFiles is the room that an empty server takes, mostly for its redo log.
const serverFiles = 200 << 20

// Rehearse returns the rehearsal of a restore. It shares the code that copies, prepares and decodes with the real one.
func Rehearse(s analyze.RestoreSource, tally Tally) Rehearsal {
	return rehearsalRun(s, nil, tally).rehearseCopies()
}

func (r *restoreRun) rehearseCopies() Rehearsal {
	x := r.rehearsal()
	x.Point, x.From = r.Set.Reaches, r.Set.Sources
	x.Copy, x.Prepare = r.staging.sendToWork(), shell.And(r.preparationCode(), shell.Cmd(removeCopies))
	x.Programs = slices.Concat(x.Programs, r.staging.programs)
	x.Loads = prose.Join(r.loading())
	if !x.IsPhysical {
		x.Bytes += r.Bytes // the SQL stays until it is loaded
		x.judgeValues()
	}
	return x
}

// RehearseLoad returns the rehearsal of a restore that is one command of lastwrite. arguments are quoted, and make it print the SQL.
// Of the source's Set, only the tables and the number of transactions count. dumped has the tables before the logs.
func RehearseLoad(s analyze.RestoreSource, dumped []analyze.KeptTable, tally Tally, arguments string) Rehearsal {
	run := rehearsalRun(s, nil, tally)
	x := run.rehearsal()
	x.Point, x.From, x.Loads = s.Set.Reaches, s.Set.Sources, "load the databases"
	x.Prepare = shell.And(shell.Cmd("write_sql "+arguments+" > "+recovery.DecodedSQL), run.appendComparison(), appendSQL(run.expectLoaded(dumped)))
	x.Bytes += s.Bytes

	// The SQL of a replay reads ROW_COUNT(), which a request for the warnings would reset.
	if s.Set.Transactions == 0 {
		x.judgeValues()
	}
	return x
}

// judgeValues makes the client print all warnings. By default a statement keeps only its first ones, and a generated column causes one in each row.
func (x *Rehearsal) judgeValues() {
	x.JudgesValues = true
	x.ServerOptions += " --max-error-count=65535"
	x.ClientOptions += " --show-warnings"
}

func rehearsalRun(s analyze.RestoreSource, directories []DumpDirectory, tally Tally) *restoreRun {
	run := standaloneRun(s, directories)
	run.isRehearsal, run.tally = true, tally
	return run
}

func standaloneRun(s analyze.RestoreSource, directories []DumpDirectory) *restoreRun {
	host := recovery.NewHost("", s.Product, "", "", "") // only its programs matter
	host.Standalone = true

	return Restore{Set: s.Set, Host: host, Release: s.Release, Bytes: s.Bytes, directories: directories}.Run()
}

func (r *restoreRun) rehearsal() Rehearsal {
	options := strings.Fields(strings.Join(r.replayOptions(), " "))
	logging := lists.Where(options, selectsLog)

	x := Rehearsal{
		IsMariaDB: r.isMariaDB(), Release: r.Release, IsPhysical: len(r.backups) > 0, Bytes: r.Bytes + serverFiles,
		Server: r.program("mariadbd", "mysqld"), Client: r.program("mariadb", "mysql"),
		ServerOptions: strings.Join(slices.DeleteFunc(options, selectsLog), " "), ClientOptions: r.replayClientOptions(),
		EndPrepared:   prose.If(r.Set.Prepared > 0, "%s", r.preparedOption()),
		ReplayLogging: strings.Join(logging, " "), Tally: r.tally, CountRows: countRows(r.tally),
		RollBackXA: r.rollBackXA("ask"),
		Tables:     len(r.Set.Tables), Counted: len(lists.Where(r.Set.Tables, isCounted)),
	}

	// No option file says whether the logs have GTIDs, and only this mode takes transactions of both kinds.
	if !r.isMariaDB() && !r.isBefore(5, 7) {
		x.ServerOptions += " --gtid-mode=OFF_PERMISSIVE"
	}

	switch installer := r.program("mariadb-install-db", "mysql_install_db"); {
	case x.IsPhysical:
	case r.isMariaDB():
		x.Programs = []string{installer}
		x.Initialize = shell.Cmd("initialize_with " + installer + " --skip-test-db --force --auth-root-authentication-method=normal")
	default:
		x.Initialize = shell.Cmd("initialize_with mysqld --initialize-insecure")
	}
	return x
}

func selectsLog(option string) bool {
	return option == "--skip-log-bin" || strings.HasPrefix(option, "--log-bin")
}

// isCounted is false for a table without rows in the backup: it may be a view, or a MERGE table that shows the rows of others.
func isCounted(t analyze.KeptTable) bool { return t.Rows > 0 }

// These start the lines that the comparison prints.
const (
	DiffersMark = "lastwrite-differs" // a difference follows
	LoadedMark  = "lastwrite-loaded"  // the backup is in the server, and the logs are not
	LenientMark = "lastwrite-lenient" // the name of a column follows for which an exact dump can cause a warning of truncation
)

// listLenientColumns finds generated columns, and those of type ENUM, whose error value is dumped as an empty string
// and stored again with a warning (MariaDB/server sql/field.cc Field_enum::store).
const listLenientColumns = "SELECT DISTINCT '" + LenientMark + "', column_name FROM information_schema.columns " +
	"WHERE table_schema " + ofApplication + " AND (data_type = 'enum' OR extra LIKE '%VIRTUAL%' OR extra LIKE '%STORED%');"

// appendComparison adds the statements that compare the server with the backup. They precede the logs, which change both tables and rows.
func (r *restoreRun) appendComparison() shell.Code {
	if !r.isRehearsal {
		return shell.Code{}
	}

	statements := []string{"SET NAMES utf8mb4;", "SELECT '" + LoadedMark + "';"}
	if len(r.backups) == 0 {
		statements = append(statements, listLenientColumns)
	}
	return appendSQL(append(statements, analyze.Gather(r.Set.Tables, comparisonOf)...))
}

func appendSQL(statements []string) shell.Code {
	if len(statements) == 0 {
		return shell.Code{}
	}
	return shell.Cmd(`printf '%s\n'`).With(lists.Map(statements, recovery.Quote)...).With(">> " + recovery.DecodedSQL)
}

// comparisonOf returns statements that print a line if a table is missing, or has other rows than the backup. Texts are in hexadecimal,
// so that no SQL mode of the dump changes their meaning.
func comparisonOf(t analyze.KeptTable) []string {
	label := fmt.Sprintf("'%s', %s", DiffersMark, hexText(escape.Text(t.Database+"."+t.Table)))
	entry := entryOf(t.Database, t.Table)
	statements := []string{fmt.Sprintf("SELECT %s, 'is missing' FROM DUAL WHERE NOT EXISTS (SELECT 1 FROM %s);", label, entry)}

	name, isValid := qualifiedName(t.Database, t.Table)
	if !isCounted(t) || !isValid {
		return statements
	}

	// The dump of a system-versioned table can have its history too, which COUNT(*) omits.
	isPlain := "EXISTS (SELECT 1 FROM " + entry + " AND table_type = 'BASE TABLE')"
	return append(statements, fmt.Sprintf("SELECT %s, 'has', COUNT(*), 'rows, and the backup has %d' FROM %s HAVING COUNT(*) <> %d AND %s;",
		label, t.Rows, name, t.Rows, isPlain))
}

func entryOf(database, table string) string {
	return fmt.Sprintf("information_schema.tables WHERE table_schema = %s AND table_name = %s", hexText(database), hexText(table))
}

func qualifiedName(database, table string) (_ string, isValid bool) {
	database, isDatabaseValid := sqltext.Identifier(database)
	table, isTableValid := sqltext.Identifier(table)
	return database + "." + table, isDatabaseValid && isTableValid
}

func hexText(text string) string { return fmt.Sprintf("_utf8mb4 x'%x'", text) }

// appendDatabase selects the database for a dump that names none. Only a rehearsal loads such a dump.
func (r *restoreRun) appendDatabase() shell.Code {
	name, isValid := sqltext.Identifier(r.Set.Dump.Into)
	if r.Set.Dump.Into == "" || !isValid {
		return shell.Code{}
	}
	return shell.Cmd(`printf '%s\n'`, recovery.Quote("CREATE DATABASE "+name+";"), recovery.Quote("USE "+name+";"), ">> "+recovery.DecodedSQL)
}
