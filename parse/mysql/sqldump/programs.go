package sqldump

import "regexp"

// A Program writes dumps.
type Program string

// The programs whose dumps are known.
const (
	Mysqldump    Program = "mysqldump" // also mariadb-dump, and programs that copy its header
	Mydumper     Program = "mydumper"
	MysqldumpPHP Program = "mysqldump-php"
	PhpMyAdmin   Program = "phpMyAdmin"
	Adminer      Program = "Adminer"
	HeidiSQL     Program = "HeidiSQL"
	Navicat      Program = "Navicat"
	Sequel       Program = "Sequel Ace or Pro"
	SQLyog       Program = "SQLyog"
)

// A Form is how a program writes its dumps. An expression is nil if the program writes no such thing.
type Form struct {
	program Program

	// mention is a text that every match of Header has. The search for it is a hundred times faster.
	mention string
	// Header matches the first bytes. The first groups of host, database and time have their values there.
	Header               *regexp.Regexp
	host, database, time *regexp.Regexp

	// Endings are the closing lines that the program may write. The first one that applies counts.
	Endings []Ending
	// mayLackEnding matches the first bytes of the releases that do not always write one.
	mayLackEnding *regexp.Regexp

	// failure matches a line with which the program reports an error, and then carries on.
	failure *regexp.Regexp
	// harmless matches those of them that cost no data of the application.
	harmless *regexp.Regexp

	// EmptyTable is what the program writes for a table without rows, besides its definition.
	EmptyTable EmptyTable
}

// An Ending is a closing line. Its first group, if it has one, is a time.
type Ending struct {
	announcedBy string // a statement in the first bytes; "" if the line is always written
	Line        *regexp.Regexp
	isUTC       bool
}

// An EmptyTable is the trace of a table without rows.
type EmptyTable int

// The traces.
const (
	NoTrace      EmptyTable = iota // so a table that was exported without its rows looks the same
	EmptySection                   // the comment and the statements that surround rows
	EmptyFile                      // or no file
)

// Expressions that several programs share. Those that translate their comments keep the order and the punctuation.
const (
	leadingComments = `^(?:\s|(?:--|#).*\n)*?`
	isoTime         = `\d{4}-\d\d-\d\d +\d?\d:\d\d:\d\d`
)

var (
	re = regexp.MustCompile

	firstUse          = re("(?m)^USE `([^`]+)`")
	firstValue        = re(`(?m)^(?:--|#) [^:\n]+: +(\S+)\r?$`)
	collationRestored = Ending{announcedBy: "SET @OLD_COLLATION_CONNECTION", Line: re(`^/\*!40101 SET COLLATION_CONNECTION=@OLD_COLLATION_CONNECTION \*/;`)}
)

// forms describes the programs. Others copy the statements in the header of mysqldump, so it is tried last.
var forms = []*Form{
	{
		// phpmyadmin/phpmyadmin libraries/classes/Plugins/Export/ExportSql.php (5.2): exportHeader, exportFooter, getTableDef and exportData.
		// The words of an error are translated, but the server's number is not. The tables pma__* are the program's own.
		program: PhpMyAdmin, mention: "phpMyAdmin", Header: re(leadingComments + `(?:--|#) phpMyAdmin `),
		host:     firstValue,
		database: re("(?m)^-- [^`\n]*(?::|：) *`([^`]+)`\r?$"),
		time:     re(`(?m)^(?:--|#) [^:：\n]+(?::|：) *([^\n]*\d[^\n]* \d\d?[:.]\d\d\b[^\r\n]*)`),

		Endings:       []Ending{collationRestored, {announcedBy: "START TRANSACTION;", Line: re(`^COMMIT;`)}},
		mayLackEnding: re(`(?m)^-- version [23]\.`),
		failure:       re(`^(--|#) (Error reading (data|structure)\b|.*#\d{4} - )`),
		harmless:      re(`^[^#]*\.pma__`),
	},
	{
		// vrana/adminer adminer/dump.inc.php, and dumpData and dumpFooter in adminer/include/adminer.inc.php. Between its first and
		// last line, it writes a comment only for the server's bare message. Older releases do not name the zone.
		program: Adminer, mention: "Adminer", Header: re(leadingComments + `(?:--|#) Adminer `),
		database: firstUse,
		Endings:  []Ending{{Line: re(`^-- (` + isoTime + `)(?: UTC)?\s*$`), isUTC: true}},
		failure:  re(`^-- .*\pL`),
		harmless: re(`^-- Adminer `),
	},
	{
		// HeidiSQL/HeidiSQL source/tabletools.pas: DoExport and EXPORT_FILE_FOOTER; source/const.inc MsgSQLError. It states no time.
		// It writes the error of a definition, but not one that occurs while it reads rows.
		program: HeidiSQL, mention: "HeidiSQL", Header: re(leadingComments + `(?:--|#) HeidiSQL `),
		host: firstValue, database: firstUse,
		Endings: []Ending{{announcedBy: "SET @OLD_CHARACTER_SET_CLIENT", Line: re(`^/\*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT \*/;`)}},
		failure: re(`^/\* [^*(]*\(\d{4}\) ?(:|：)`),
	},
	{
		// Sequel-Ace/Sequel-Ace Source/Controllers/DataExport/Exporters/SPSQLExporter.m exportOperation, which comes from Sequel Pro.
		program: Sequel, mention: "Sequel", Header: re(leadingComments + `# Sequel (?:Ace|Pro) (?:SQL )?dump`),
		host:     re(`(?m)^# [^:\n]+: (\S+) \(MySQL `),
		database: re(`(?m) \(MySQL .*\n# [^:\n]+: ([^\r\n]+)`),
		time:     re(`(?m)^# [^:\n]+: (` + isoTime + ` [+-]\d{4})`),
		Endings:  []Ending{collationRestored},
		failure:  re(`^# Error: `),
	},
	{
		// webyog/sqlyog-community MySQLDump::Title, Header and Footer. It states no time. "(ALL)" stands for all databases.
		program: SQLyog, mention: "SQLyog", Header: re(`^\s*/\*\s+SQLyog `),
		database: re(`(?m)^MySQL - .* : Database - ([^(\r\n][^\r\n]*)`),
		Endings:  []Ending{{announcedBy: "SET @OLD_SQL_NOTES", Line: re(`^/\*!40111 SET SQL_NOTES=@OLD_SQL_NOTES \*/;`)}},
	},
	{
		// Navicat has no public source. This is the form of its dumps in public repositories.
		program: Navicat, mention: "Navicat", Header: re(leadingComments + `/\*\s+Navicat `),
		host:     re(`(?m)^ ?Source Host +: (\S+)`),
		database: re(`(?m)^ ?Source (?:Schema|Database) +: ([^\r\n]+)`),
		time:     re(`(?m)^ ?Date: ([^\r\n]+)`),
		Endings:  []Ending{{announcedBy: "SET FOREIGN_KEY_CHECKS = 0;", Line: re(`^SET FOREIGN_KEY_CHECKS = 1;`)}},
	},
	{
		// druidfi/mysqldump-php Mysqldump.php: getDumpFileHeader and getDumpFileFooter.
		program: MysqldumpPHP, mention: "mysqldump-php", Header: re(leadingComments + `-- mysqldump-php `),
		host:     re(`(?m)^-- Host: (\S+)`),
		database: re(`(?m)^-- Host: \S*\s+Database: ([^\r\n]+)`),
		Endings:  []Ending{{Line: re(`^-- Dump completed(?: on: (.+))?$`)}},
	},
	mysqldumpForm,
}

// MariaDB/server client/mysqldump.c: write_header, write_footer, dump_table and maybe_die. Its errors go to standard error, so
// they are in a dump only after 2>&1. With --skip-comments it has other first and last lines, which contents.go knows.
var mysqldumpForm = &Form{
	program:    Mysqldump,
	Header:     re(`(?m)^(Enter password: )?(-- (MariaDB|MySQL) dump \d|/\*M?!999999\\- enable the sandbox mode|/\*!40101 SET @OLD_CHARACTER_SET_CLIENT)`),
	Endings:    []Ending{{Line: re(`^-- Dump completed(?: on (` + isoTime + `))?\s*$`)}},
	failure:    re(`^\S*(mariadb-dump|mysqldump)(\.exe)?: (Error|Got err|Couldn't)`),
	EmptyTable: EmptySection,
}

// MydumperForm describes a directory, whose first and last lines are in the file "metadata". Errors leave no trace there
// (mydumper/mydumper src/mydumper/mydumper_start_dump.c start_dump; m_close_file in mydumper_file_handler.c, with --build-empty-files).
var MydumperForm = &Form{
	program:    Mydumper,
	Header:     re(`^(?:# )?Started dump at: `),
	Endings:    []Ending{{Line: re(`^(?:# )?Finished dump at: (` + isoTime + `)`)}},
	EmptyTable: EmptyFile,
}

// otherProducts match the first bytes of dumps that MariaDB and MySQL cannot load. The first group is the product, unless the row names it.
var otherProducts = []struct {
	name, mention string
	header        *regexp.Regexp
}{
	// postgres/postgres src/bin/pg_dump/pg_backup_archiver.c: TEXT_DUMP_HEADER, TEXT_DUMPALL_HEADER and WriteHead.
	{"PostgreSQL", "PGDMP", re(`^PGDMP`)},
	{"PostgreSQL", "PostgreSQL", re(leadingComments + `-- PostgreSQL database (?:cluster )?dump`)},
	// What .dump of the shell of SQLite 3.40 writes.
	{"SQLite", "PRAGMA", re(`^(?:/\*.*\*/\r?\n)?PRAGMA foreign_keys=OFF;\r?\nBEGIN TRANSACTION;`)},
	// Adminer, Navicat and HeidiSQL also export other products, and name them in their headers. A host may have such a name too.
	{"", "Adminer", re(leadingComments + `-- Adminer \S+ ` + productName)},
	{"", "Navicat", re(leadingComments + `/\*\s+Navicat [^*]*?Source Server Type *: ` + productName)},
	{"", "HeidiSQL", re(leadingComments + `-- [^:\n]*: +` + productName + ` \d.*\n(?:--.*\n)*?-- HeidiSQL `)},
}

const productName = `((?i:PostgreSQL|SQLite|Oracle|MS SQL|(?:Microsoft )?SQL Server|MongoDB))`
