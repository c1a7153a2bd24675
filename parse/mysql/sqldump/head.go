package sqldump

import (
	"bytes"
	"cmp"
	"regexp"

	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// HeadSize is the number of bytes that Recognize, ReadHead and OtherProduct need.
const HeadSize = 4096

// A Head is what the first bytes of a dump state about its source.
type Head struct {
	Program  Program // "" if it is not known
	Host     string  // as the client named the server
	Database string  // the first one
	IsOfAll  bool    // made with --all-databases

	FirstOfAll string // the database that such a dump starts with, "" if the first bytes do not show it

	// Times has the time that the dump states, in UTC, or all that it may mean, the earliest first. Read adds that of the closing line.
	Times []wallclock.Time

	form             *Form   // nil if the program is not known
	ending           *Ending // of another program than mysqldump; nil if it writes none
	isEndingOptional bool
}

var (
	// preamble is what may precede the header of mysqldump: comments, a wrapper's statements, and messages of a redirected standard error.
	preamble = regexp.MustCompile(`^(?i:\s|(--|#|(set|use|create|drop|start|begin|mysqldump|mariadb-dump)\b|.*(warning|deprecated|password)).*\n)*$`)
	hostLine = regexp.MustCompile(`(?m)^-- Host: (\S*)\s+Database: ?([^\r\n]*)`)
)

// Recognize reports whether a file starts like the dump of a known program, whether or not a client can load it.
func Recognize(head []byte) bool { return ReadHead(head).Program != "" }

// OtherProduct returns the database whose dump starts with these bytes, "" if it is MariaDB or MySQL, or is not known.
func OtherProduct(head []byte) string {
	head = plain.DecodedBytes(head)
	for _, product := range otherProducts {
		if bytes.Contains(head, []byte(product.mention)) && product.header.Match(head) {
			return cmp.Or(product.name, submatch(product.header, head))
		}
	}
	return ""
}

// ReadHead returns what the first bytes of a file state. Program is "" unless it is a known dump of MariaDB or MySQL.
func ReadHead(head []byte) Head {
	text := plain.DecodedBytes(head)
	if !bytes.Contains(text, []byte("-- ")) && !bytes.Contains(text, []byte("/*")) || OtherProduct(head) != "" {
		return Head{}
	}

	for _, form := range forms {
		if !bytes.Contains(text, []byte(form.mention)) {
			continue
		}

		switch at := form.Header.FindIndex(text); {
		case at == nil:
		case form != mysqldumpForm:
			return form.readHead(text)
		case preamble.Match(text[:at[0]]):
			return readMysqldumpHead(text)
		}
	}
	return Head{}
}

func readMysqldumpHead(text []byte) Head {
	h := Head{Program: Mysqldump, form: mysqldumpForm}
	m := hostLine.FindSubmatch(text)
	if m == nil { // --skip-comments
		h.Database = submatch(firstUse, text)
		return h
	}

	h.Host = string(m[1])
	h.Database = string(m[2])
	if h.Database == "" {
		h.IsOfAll = true
		h.FirstOfAll = submatch(firstUse, text)
	}
	return h
}

func (f *Form) readHead(text []byte) Head {
	h := Head{
		Program: f.program, Host: submatch(f.host, text), Database: submatch(f.database, text), Times: readTimes(submatch(f.time, text), wallclock.Zone{}),
		form: f, isEndingOptional: f.mayLackEnding != nil && f.mayLackEnding.Match(text),
	}
	for i, ending := range f.Endings {
		if bytes.Contains(text, []byte(ending.announcedBy)) {
			h.ending = &f.Endings[i]
			break
		}
	}
	return h
}

// reportsError reports whether a line is an error of the program that may have cost data.
func (f *Form) reportsError(line []byte) bool {
	return f.failure != nil && f.failure.Match(line) && (f.harmless == nil || !f.harmless.Match(line))
}

// submatch returns the first group of an expression, "" if it is nil, has no group or does not match.
func submatch(syntax *regexp.Regexp, text []byte) string {
	if syntax == nil {
		return ""
	}
	if m := syntax.FindSubmatch(text); len(m) > 1 {
		return string(m[1])
	}
	return ""
}
