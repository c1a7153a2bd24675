package binlog

import (
	"regexp"
	"slices"
	"strings"
)

// A Class says what kind of statement a query is, in words of a fixed list:
// "BEGIN", "CREATE TABLE", "GRANT", "INSERT". Statements themselves may hold
// passwords and data and are never kept.
type Class string

// Classes that are no words of SQL.
const (
	Compressed Class = "compressed"
	OtherClass Class = "other"
)

// Classes that begin or end transactions.
const (
	Begin    Class = "BEGIN"
	Commit   Class = "COMMIT"
	Rollback Class = "ROLLBACK"

	XAStart    Class = "XA START"
	XACommit   Class = "XA COMMIT"
	XARollback Class = "XA ROLLBACK"
)

// Words returns the class for people, "" if it is no words of SQL.
func (c Class) Words() string {
	if c == Compressed || c == OtherClass {
		return ""
	}
	return string(c)
}

// told are the classes, of one word or two.
var told = []Class{
	Begin, Commit, Rollback, "ROLLBACK TO", "SAVEPOINT", "RELEASE", XAStart, "XA BEGIN", "XA END", "XA PREPARE", XACommit, XARollback,
	"CREATE", "CREATE TABLE", "CREATE DATABASE", "CREATE USER", "ALTER", "ALTER TABLE", "ALTER DATABASE", "ALTER USER",
	"DROP", "DROP TABLE", "DROP DATABASE", "DROP USER", "RENAME", "RENAME TABLE", "TRUNCATE", "GRANT", "REVOKE", "SET", "SET PASSWORD",
	"INSERT", "UPDATE", "DELETE", "REPLACE", "LOAD", "CALL", "SELECT", "DO",
	"ANALYZE", "OPTIMIZE", "REPAIR", "FLUSH", "INSTALL", "UNINSTALL", "IMPORT", "CHECK",
}

// statementHead is how much of a statement is looked at.
const statementHead = 512

// words are the first two of a statement, after blanks and comments.
var words = regexp.MustCompile(`(?s)^` + gap + `([A-Za-z_]+)(?:` + gap + `([A-Za-z_]+))?`)

const gap = `(?:[\s;(=]|/\*.*?\*/|(?:--|#)[^\n]*\n)*`

// Classify tells the kind of a statement.
func Classify(statement []byte) Class {
	if string(statement) == string(Begin) { // nearly always
		return Begin
	}
	m := words.FindSubmatch(statement[:min(len(statement), statementHead)])
	if m == nil {
		return OtherClass
	}
	verb, object := strings.ToUpper(string(m[1])), strings.ToUpper(string(m[2]))
	for _, class := range []Class{Class(verb + " " + object), Class(verb)} {
		if slices.Contains(told, class) {
			return class
		}
	}
	return OtherClass
}
