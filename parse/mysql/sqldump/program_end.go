package sqldump

import (
	"bytes"
	"regexp"
	"slices"
)

// The dump programs wrap a trigger or an event in a version comment, and append its end and the delimiter to the text that the server has
// stored (MariaDB/server client/mysqldump.c dump_trigger and dump_events_for_db; MariaDB 10.11.19 puts a newline before them, MySQL 9.6 does
// not). The author's comments and last semicolon can break that wrapping.

// The refusals of stored programs (measured with MariaDB 10.11 and MySQL 9.6).
const (
	CommentedEnd   RefusalKind = "ends with a comment that hides the end of its statement (error 1064)"
	FinalSemicolon RefusalKind = "ends with a semicolon inside the dump's version comment (error 1064)"
)

var (
	// afterProgram matches what the programs write after a stored program. The text of none has such a line.
	afterProgram = regexp.MustCompile(`^\s*(DELIMITER |/\*!5\d+ (SET|DROP) |CREATE DEFINER=)`)
	// versionEnd matches the end of a version comment, with the white space and the comments before it.
	versionEnd = regexp.MustCompile(`^(\s|(--\s|#).*\n|/\*[^!]([^*]|\*+[^*/])*\*+/)*\*/\s*$`)
)

// A programEnd has what readStatement has seen of the end of a statement, in offsets of the dump.
type programEnd struct {
	isCommented bool  // a comment has the delimiter
	semicolon   int64 // the last one outside of strings and comments, 0 if there is none
	commentEnd  int64 // of the first block comment, 0 if there is none
}

// skipCommentedEnd skips a line comment that has swallowed the delimiter of a stored program, if one is next. The rest of the dump is
// then still read as its program meant it.
func (p *parser) skipCommentedEnd() bool {
	const lookahead = 32 << 10
	if p.delimiter == ";" || !p.in.startsWith("#") && !p.in.startsWith("--") {
		return false
	}

	comment, rest, _ := bytes.Cut(p.in.peek(lookahead), newline)
	comment = bytes.TrimRight(comment, " \r")
	isComment := hasPrefix(comment, "#") || len(comment) > len("--") && comment[len("--")] <= ' '
	if !isComment || !bytes.HasSuffix(comment, []byte(p.delimiter)) || !afterProgram.Match(rest[:min(len(rest), maxPeeked)]) {
		return false
	}

	p.in.at += len(comment)
	p.end.isCommented = true
	return true
}

// repairEnd notes why a client cannot load a stored program, and returns a text that it can load. The text has no delimiter, and
// starts at an offset of the dump.
func (p *parser) repairEnd(text []byte, start int64) []byte {
	isWrapped := hasPrefix(text, "/*!")
	if p.end.isCommented {
		p.refuseProgram(CommentedEnd, text)
		text = bytes.TrimRight(text, " ")
		if isWrapped {
			text = slices.Concat(bytes.TrimSuffix(text, []byte("*/")), []byte("\n*/"))
		} else {
			text = slices.Concat(text, newline)
		}
	}
	if !isWrapped {
		return text
	}

	// A client that strips comments takes the end of the first one for that of the version comment, if the two start in one line. It then
	// drops all up to the end of the next comment, also statements (client/mysql.cc add_line, ss_comment; measured with MariaDB 10.11).
	if at := p.end.commentEnd - start; at > 0 && at <= int64(len(text)) && p.NeedsComments.Kind == "" {
		if line := text[bytes.LastIndexByte(text[:at], '\n')+1 : at]; bytes.Contains(line, []byte("/*!")) {
			p.NeedsComments = p.objectOf(text)
		}
	}

	if at := p.end.semicolon - start; at > 0 && at < int64(len(text)) && versionEnd.Match(text[at+1:]) {
		p.refuseProgram(FinalSemicolon, text)
		text = slices.Concat(text[:at], text[at+1:])
	}
	return text
}

func (p *parser) refuseProgram(kind RefusalKind, text []byte) {
	if p.Refusal.Kind == "" {
		object := p.objectOf(text)
		p.Refusal = Refusal{Kind: kind, Line: p.in.line(), Table: object.TableName, Object: object.Kind}
	}
}
