package pseudonym

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/kit/secret/vocabulary"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

var (
	// uuidPattern includes the short form in Galera's messages.
	uuidPattern = regexp.MustCompile(`^(?i)[0-9a-f]{8}-[0-9a-f]{4}(?:(?:-[0-9a-f]{4}){2}-[0-9a-f]{12})?\b`)
	// safeShape matches quantities, times, checksums, IDs of findings, versions, and the files that servers number.
	safeShape = regexp.MustCompile(`^(?i)(?:\d+(?:[kmgt]i?b?|b|[mnu]?s|h|z|x|th|st|nd|rd|bit)?|\d+t\d+z?|p?t?(?:\d+[dhms])+\d*|` +
		`0x[0-9a-f]+|[0-9a-f]{8}|[0-9a-f]{16}|[0-9a-f]{64}|lw[a-z]\d{3}|v\d+|deb\d+(?:u\d+)?|\d*ubu(?:ntu)?\d+|el\d+|` +
		`(?:ibdata|ibtmp|ib|undo|logfile|redo|metadata|dblwr_|temp_|lib)\d+|mcrpl_[0-9a-f]{20})$`)
	// serverCompound matches the beginnings of options and file names that servers put together.
	serverCompound = regexp.MustCompile(`^(?i)(?:wsrep|innodb|ib|undo|gra|fts|aria|binlog|raft|smartengine|objectstore|loose|skip|xtrabackup|mariadb|ssl|gcs|file_key)_`)
	fullTextTable  = regexp.MustCompile(`^(?i)fts_[0-9a-f]{16}_(?:[0-9a-f]{16}_index_\d|config|(?:being_)?deleted(?:_cache)?)$`)
	// tableEnd matches what follows the name of a table in the name of a file, or in quotes.
	tableEnd = regexp.MustCompile(`^(?:\.(?:frm|ibd|isl|cfg|par|sdi|M[AY][DI]|CS[MV]|TR[GN])\b|[#'` + "`])")
	// encodedName matches a name in MariaDB's encoding of file names, and offsetSuffix what only looks like one.
	encodedName  = regexp.MustCompile(`^\w*@[\w@]+`)
	offsetSuffix = regexp.MustCompile(`^\w+@\d+$`)
)

func isWordRune(r rune) bool {
	if r < utf8.RuneSelf {
		return r == '_' || unicode.IsDigit(r) || unicode.IsLetter(r)
	}
	return !unicode.IsSpace(r) && !unicode.IsPunct(r)
}

func startsWithWord(text string) bool {
	r, size := utf8.DecodeRuneInString(text)
	return size > 0 && isWordRune(r)
}

// Text returns a name, a path or a line with a pseudonym for every token that is not a word of the vocabulary, a number, a UUID or a checksum.
// Punctuation stays, so the pseudonym of a path is the path of the pseudonyms.
func (t *Table) Text(text string) string { return t.replace(request{text, inSentence}) }

// Prose is Text for what this program has written about the site. Unlike a line of evidence, which the analysis
// still has to recognize, it loses a name in the middle of a sentence too.
func (t *Table) Prose(text string) string { return t.replace(request{text, inProse}) }

type request struct {
	text  string
	plain context // of the words without quotes or slashes
}

func (t *Table) replace(r request) string {
	if known, ok := t.texts[r]; ok {
		return known
	}
	text := r.text
	var out strings.Builder
	isWhole := !strings.Contains(text, " ") || t.names[strings.ToLower(text)]
	chunks := strings.SplitAfter(text, " ")
	for at, chunk := range chunks {
		bare := strings.TrimRight(chunk, " .,:;!?")
		isQuoted := strings.ContainsAny(bare, "/'\"`()@=.,") && !strings.HasSuffix(bare, "'s")
		switch {
		case r.plain == inProse && len(t.phrases) > 0 && t.phrases[t.phraseAt(chunks, at)]:
			t.chunk(&out, chunk, inSentence)
		case isWhole, strings.Contains(bare, "/"), isQuoted && r.plain == inProse:
			t.chunk(&out, chunk, inPath)
		case isQuoted, t.hasCompoundName(bare):
			t.chunk(&out, chunk, inQuotes)
		default:
			t.chunk(&out, chunk, r.plain)
		}
	}
	t.texts[r] = out.String()
	return t.texts[r]
}

// A context says how likely a word of the vocabulary is a name.
type context uint8

const (
	inSentence context = iota
	inProse            // a sentence of this program
	inQuotes
	inPath // or alone
)

// chunk writes the tokens between two spaces.
func (t *Table) chunk(out *strings.Builder, text string, in context) {
	previous := "" // token, unless more than a dot or a slash has followed it
	for at := 0; at < len(text); {
		rest := text[at:]
		size := 0
		replacement := ""
		if at == 0 || !isWordRune(rune(text[at-1])) {
			size, replacement = t.structureAt(rest)
		}
		if size == 0 {
			size = len(rest) - len(strings.TrimLeftFunc(rest, isWordRune))
			replacement = t.tokenBetween(previous, rest[:size], rest[size:], in)
		}
		if size > 0 {
			previous = rest[:size]
		} else {
			_, size = utf8.DecodeRuneInString(rest)
			if replacement = rest[:size]; !strings.Contains("/.`", replacement) {
				previous = ""
			}
		}
		out.WriteString(replacement)
		at += size
	}
}

// tokenBetween returns a token or its pseudonym, in view of its neighbors.
func (t *Table) tokenBetween(previous, token, after string, in context) string {
	isDictionaryFile := strings.HasPrefix(after, ".sdi")                                          // TABLE_ID.sdi
	if previous == "performance_schema" && isDictionaryFile || fullTextTable.MatchString(token) { // only the server makes these
		return token
	}
	name := token
	if isDictionaryFile {
		name = strings.TrimSuffix(strings.TrimRight(token, "0123456789"), "_")
	}
	return t.token(name, in, t.isTable(previous, name, after)) + token[len(name):]
}

// isTable reports whether a token is a table because it follows its database. If that is a reserved word, the two may
// be directories instead, and the text after them decides.
func (t *Table) isTable(previous, token, after string) bool {
	if token == "db" || !t.tables[strings.ToLower(token)] || !t.databases[strings.ToLower(frm.NameOfFile(previous))] { // every database has a db.opt
		return false
	}
	return t.isName(strings.ToLower(previous), inPath) || !vocabulary.IsReserved(previous) || token != "mysql" && tableEnd.MatchString(after)
}

// structureAt returns the length and the replacement of the UUID, address or encoded file name with which a text begins, 0 if there is none.
func (t *Table) structureAt(text string) (int, string) {
	if len(text) > 8 && text[8] == '-' {
		if uuid := uuidPattern.FindString(text); uuid != "" {
			return len(uuid), uuid
		}
	}
	if size, address := t.addressAt(text); size > 0 {
		return size, address
	}
	if !strings.HasPrefix(strings.TrimLeftFunc(text, isWordRune), "@") {
		return 0, ""
	}
	file := encodedName.FindString(text)
	name := frm.NameOfFile(file)
	_, instance, _ := strings.Cut(file, "@") // of a unit, or the host of an account
	if name == file || frm.FileName(name) != file || offsetSuffix.MatchString(file) || vocabulary.Has(instance) {
		return 0, ""
	}
	var out strings.Builder
	t.chunk(&out, name, inPath)
	return len(file), frm.FileName(out.String())
}

// token returns a token or its pseudonym.
func (t *Table) token(token string, in context, isTable bool) string {
	lower := strings.ToLower(token)
	switch {
	case strings.Trim(token, "0123456789_") == "", pseudonymPattern.MatchString(token):
		return token
	case isTable:
		return t.word(token)
	case vocabulary.Has(lower):
		if !t.isName(lower, in) {
			return token
		}
	case !t.names[lower] && (t.own[lower] || isSafeShape(lower)):
		return token
	}
	return t.word(token)
}

func isSafeShape(token string) bool {
	if !serverCompound.MatchString(token) {
		return safeShape.MatchString(token)
	}
	for part := range strings.SplitSeq(token, "_") {
		if part != "" && !vocabulary.Has(part) && !safeShape.MatchString(part) {
			return false
		}
	}
	return true
}

// TableOf returns the pseudonym of a table, as Text writes it after its database.
func (t *Table) TableOf(database, table string) string {
	var alone, qualified strings.Builder
	t.chunk(&alone, database+"/", inPath)
	t.chunk(&qualified, database+"/"+table+".frm", inPath)
	return strings.TrimSuffix(strings.TrimPrefix(qualified.String(), alone.String()), ".frm")
}
