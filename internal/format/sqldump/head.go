package sqldump

import (
	"bytes"
	"io"
	"regexp"

	"github.com/lastwrite/lastwrite/parse/plain"
)

// HeadSize is the number of bytes that Recognize and ReadHead need.
const HeadSize = 4096

// A Program writes dumps.
type Program string

// The programs whose last lines are known.
const (
	Mysqldump  Program = "mysqldump" // also mariadb-dump, and programs that copy its header
	PhpMyAdmin Program = "phpMyAdmin"
	Adminer    Program = "Adminer"
	HeidiSQL   Program = "HeidiSQL"
	Navicat    Program = "Navicat"
)

// A Head is what the first bytes of a dump state about its source.
type Head struct {
	Program  Program // "" if it is not known
	Host     string  // as the client named the server
	Database string  // the first one
	IsOfAll  bool    // made with --all-databases

	FirstOfAll string // the database that such a dump starts with, "" if the first bytes do not show it

	ending           *regexp.Regexp // of another program than mysqldump; nil if it writes none
	isEndingOptional bool
}

var (
	header = regexp.MustCompile(`(?m)^(Enter password: )?(-- (MariaDB|MySQL) dump \d|/\*M?!999999\\- enable the sandbox mode|/\*!40101 SET @OLD_CHARACTER_SET_CLIENT)`)
	// preamble is what may precede the header: comments, a wrapper's statements, and messages of a redirected standard error.
	preamble = regexp.MustCompile(`^(?i:\s|(--|#|(set|use|create|drop|start|begin|mysqldump|mariadb-dump)\b|.*(warning|deprecated|password)).*\n)*$`)
	hostLine = regexp.MustCompile(`(?m)^-- Host: (\S*)\s+Database: ?([^\r\n]*)`)
	firstUse = regexp.MustCompile("(?m)^USE `([^`]+)`")

	// signature is the name of another program in the comments that start a file. They translate the other comments.
	signature   = regexp.MustCompile(`^(?:\s|(?:--|#).*\n)*?(?:(?:--|#) (phpMyAdmin|Adminer|HeidiSQL) |/\*\s+(Navicat) )`)
	otherServer = regexp.MustCompile(`(?im)^(-- Adminer \S+|\s*Source Server Type\s*:|-- [^:\n]*:)\s+(PostgreSQL|SQLite|Oracle|MS SQL|SQL Server|Microsoft SQL|MongoDB)`)
	firstValue  = regexp.MustCompile(`(?m)^(?:--|#) [^:\n]+: +(\S+)\r?$`)
	navicatHost = regexp.MustCompile(`(?m)^ ?Source Host +: (\S+)`)

	phpMyAdminDatabase = regexp.MustCompile("(?m)^-- [^`\n]*(?::|：) *`([^`]+)`\r?$")
	navicatDatabase    = regexp.MustCompile(`(?m)^ ?Source (?:Schema|Database) +: ([^\r\n]+)`)
	oldPhpMyAdmin      = regexp.MustCompile(`(?m)^-- version [23]\.`)

	// phpmyadmin/phpmyadmin src/Plugins/Export/ExportSql.php: exportFooter undoes what exportHeader has set.
	collationRestored = regexp.MustCompile(`^/\*!40101 SET COLLATION_CONNECTION=@OLD_COLLATION_CONNECTION \*/;`)
	committed         = regexp.MustCompile(`^COMMIT;`)
	// vrana/adminer adminer/include/adminer.inc.php dumpFooter. Older releases do not name the zone.
	adminerTime = regexp.MustCompile(`^-- (\d{4}-\d\d-\d\d \d\d:\d\d:\d\d)(?: UTC)?\s*$`)
	// HeidiSQL/HeidiSQL source/tabletools.pas EXPORT_FILE_FOOTER. Navicat has no public source: its public dumps end so if they start with "= 0".
	charsetRestored = regexp.MustCompile(`^/\*!40101 SET CHARACTER_SET_CLIENT=@OLD_CHARACTER_SET_CLIENT \*/;`)
	checksRestored  = regexp.MustCompile(`^SET FOREIGN_KEY_CHECKS = 1;`)
)

// Recognize reports whether a file starts like the dump of a known program, whether or not a client can load it.
func Recognize(head []byte) bool { return ReadHead(head).Program != "" }

// ReadHead returns what the first bytes of a file state. Program is "" unless it is a known dump of MariaDB or MySQL.
func ReadHead(text []byte) Head {
	text, _ = io.ReadAll(plain.Decoded(bytes.NewReader(text))) // memory can be read
	if !bytes.Contains(text, []byte("-- ")) && !bytes.Contains(text, []byte("/*")) {
		return Head{}
	}
	if m := signature.FindSubmatch(text); m != nil {
		return readOtherHead(Program(string(m[1])+string(m[2])), text)
	}
	if at := header.FindIndex(text); at == nil || !preamble.Match(text[:at[0]]) {
		return Head{}
	}
	if m := hostLine.FindSubmatch(text); m != nil {
		h := Head{Program: Mysqldump, Host: string(m[1]), Database: string(m[2]), IsOfAll: len(m[2]) == 0}
		if h.IsOfAll {
			h.FirstOfAll = submatch(firstUse, text)
		}
		return h
	}
	return Head{Program: Mysqldump, Database: submatch(firstUse, text)}
}

func readOtherHead(program Program, text []byte) Head {
	if otherServer.Match(text) {
		return Head{}
	}
	has := func(statement string) bool { return bytes.Contains(text, []byte(statement)) }
	h := Head{Program: program, Database: submatch(firstUse, text)}
	switch program {
	case PhpMyAdmin:
		h.Host = submatch(firstValue, text)
		h.Database = submatch(phpMyAdminDatabase, text)
		h.isEndingOptional = oldPhpMyAdmin.Match(text)
		if has("SET @OLD_COLLATION_CONNECTION") {
			h.ending = collationRestored
		} else if has("START TRANSACTION;") {
			h.ending = committed
		}
	case Adminer:
		h.ending = adminerTime
	case HeidiSQL:
		h.Host = submatch(firstValue, text)
		if has("SET @OLD_CHARACTER_SET_CLIENT") {
			h.ending = charsetRestored
		}
	case Navicat:
		h.Host = submatch(navicatHost, text)
		h.Database = submatch(navicatDatabase, text)
		if has("SET FOREIGN_KEY_CHECKS = 0;") {
			h.ending = checksRestored
		}
	}
	return h
}

func submatch(syntax *regexp.Regexp, text []byte) string {
	if m := syntax.FindSubmatch(text); m != nil {
		return string(m[1])
	}
	return ""
}
