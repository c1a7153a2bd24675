package sqlout

import (
	"strings"
	"unicode"
)

const allowVariable = "@lastwrite_allow_partial"

// AllowPartial is the statement with which the operator accepts a load that lacks something.
const AllowPartial = "SET " + allowVariable + " = 1"

// IsPartialAllowed is the SQL condition for that, in the dialect MySQL.
const IsPartialAllowed = allowVariable + " <=> 1"

// PartialOption returns the option of the client that accepts a partial load.
func (d Dialect) PartialOption() string {
	if d == SQLite {
		return "-cmd '.parameter set " + allowVariable + " 1'"
	}
	return "--init-command='" + AllowPartial + "'"
}

// FailAsPartial returns the last statement of SQL that lacks something. It fails unless the operator has accepted that.
func (d Dialect) FailAsPartial(missing string) string {
	return d.failUnless(d.isPartialAllowed(), message("the load has reached its end but is incomplete: "+missing))
}

// RefuseAsPartial is FailAsPartial for the start of the SQL, where the server is still unchanged.
func (d Dialect) RefuseAsPartial(missing string) string {
	return d.failUnless(d.isPartialAllowed(), message("nothing was loaded; "+AllowPartial+" loads all but "+missing))
}

// RefuseUnlessAllowed is RefuseAsPartial for SQL that is whole, but made of incomplete input.
func (d Dialect) RefuseUnlessAllowed(reason string) string {
	return d.failUnless(d.isPartialAllowed(), message("nothing was loaded: "+reason+"; "+AllowPartial+" accepts that"))
}

func (d Dialect) isPartialAllowed() string {
	if d == SQLite { // its shell binds NULL to a parameter that is not set
		return allowVariable + " IS 1"
	}
	return IsPartialAllowed
}

// failUnless returns a statement that fails with our text. Outside of stored programs, only an invalid value does.
func (d Dialect) failUnless(condition, text string) string {
	if d == SQLite {
		return "SELECT json_extract('{}', '" + text + "') WHERE NOT (" + condition + ");\n"
	}
	return "SET SESSION sql_mode = IF(" + condition + ", @@SESSION.sql_mode, '" + text + "');\n"
}

// message returns text that needs no quoting in any session. A server prints an invalid sql_mode only up to its first comma.
func message(text string) string {
	return "lastwrite: " + strings.Map(func(r rune) rune {
		switch {
		case r == ',':
			return -1
		case r <= unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r) || strings.ContainsRune(" .:;_-@=*", r)):
			return r
		}
		return '?'
	}, text)
}

// MaxComments is how many bytes of comments may follow each other between two statements. A stream can end in longer ones.
const MaxComments = atomicWrite / 2

// AroundComments returns the halves of a statement without effect, which encloses longer comments.
func (d Dialect) AroundComments() (before, after string) {
	if d == SQLite {
		return "SELECT 0 WHERE (\n", "0);\n"
	}
	return "DO (\n", "0);\n"
}
