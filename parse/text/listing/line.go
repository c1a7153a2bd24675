package listing

import (
	"math"
	"regexp"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/lastwrite/lastwrite/kit/sieve"
	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

// clean takes off what surrounds a line: colours, the end of the line, and the marks
// of a quotation.
func clean(s string) string {
	s = logline.WithoutColours(s)
	if !ascii(s) {
		s = strings.ToValidUTF8(strings.ReplaceAll(s, "\u00a0", " "), "\uFFFD")
	}
	s = strings.TrimSpace(s)
	for strings.HasPrefix(s, "> ") {
		s = strings.TrimSpace(s[len("> "):])
	}
	return s
}

func ascii(s string) bool {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}

// forms holds the rules for whole lines, all of which look at their beginning first.
var forms sieve.Set

// files returns the files that a line lists.
func files(s string) []File {
	if f, ok := long(s); ok {
		return []File{f}
	}
	if hasPermissions(s) {
		return nil // cut, or damaged
	}
	fields := strings.Fields(s)
	if len(fields) == 2 {
		if f, ok := sized(fields[0], fields[1]); ok {
			return []File{f}
		}
	}
	return row(s, fields)
}

// permitted splits a line of ls -l, tar tv and, after two numbers, find -ls, into the
// kind of the file and what follows its permissions.
func permitted(s string) (kind byte, rest string, ok bool) {
	for range 2 { // the inode and the blocks of find -ls
		if s == "" || !isDigit(s[0]) {
			break
		}
		end := 1
		for end < len(s) && ofNumber(s[end]) {
			end++
		}
		number := s[end:]
		if number != "" && strings.IndexByte("KMGT", number[0]) >= 0 {
			number = number[1:]
		}
		after := strings.TrimLeft(number, " ")
		if len(after) == len(number) {
			return 0, "", false
		}
		s = after
	}
	const form = "-rwxrwxrwx"
	if len(s) <= len(form) || strings.IndexByte("-bcdlps", s[0]) < 0 {
		return 0, "", false
	}
	for i := 1; i < len(form); i++ {
		if strings.IndexByte("-rwxsStT", s[i]) < 0 {
			return 0, "", false
		}
	}
	rest = s[len(form):]
	if strings.IndexByte(".+@", rest[0]) >= 0 { // what SELinux and lists of rights add
		rest = rest[1:]
	}
	after := strings.TrimLeft(rest, " ")
	return s[0], after, len(after) < len(rest)
}

func ofNumber(c byte) bool { return isDigit(c) || c == ',' || c == '.' }

// rowStart matches permissions, even if a word processor has joined their dashes or a table has replaced the blank after them.
var rowStart = regexp.MustCompile(`^[-.bcdlps](?:r[-rwxsStT]{1,8}|[-rwxsStT]{9})[.+@]?[\s|]+\w`)

func hasPermissions(s string) bool {
	_, _, ok := permitted(s)
	return ok || rowStart.MatchString(s)
}

// mostWords is how many words of a line are looked at.
const mostWords = 24

// long reads a line with a size, a date and a name, whatever is before.
func long(s string) (File, bool) {
	kind, rest, permissions := permitted(s)
	if !permissions {
		kind, rest = '-', s
		if end := strings.IndexFunc(s, unicode.IsSpace); end < 0 || parseSize(s[:end]) < 0 {
			return File{}, false // as nearly every line of another text
		}
	}
	var words [mostWords]string
	var ends [mostWords]int
	w := words[:split(rest, &words, &ends)]
	for i := 1; i < len(w); i++ {
		first, ok := dateBefore(w, i) // the first word of the date
		if !ok || first < 1 || !permissions && first != 1 {
			continue
		}
		size := parseSize(w[first-1])
		if size < 0 {
			continue
		}
		last := i
		for last+2 < len(w) && (isZone(w[last+1]) || isClock(w[i]) && isYear(w[last+1])) {
			last++
		}
		if last+1 == len(w) {
			return File{}, false // cut before the name
		}
		name := strings.TrimSpace(rest[ends[last]:])
		if kind == 'l' {
			name, _, _ = strings.Cut(name, " -> ")
		}
		name = strings.Trim(name, `'"`)
		if !strings.HasSuffix(name, "/") {
			name = strings.TrimRight(name, "*=@|") // ls -F
		}
		return File{Name: name, Size: size, IsDir: kind == 'd'}, true
	}
	return File{}, false
}

// split finds the words of a line and where each ends, and returns how many there are.
func split(s string, words *[mostWords]string, ends *[mostWords]int) (n int) {
	const none = -1
	from := none // of the word
	for i, c := range s {
		switch {
		case !unicode.IsSpace(c):
			if from == none {
				from = i
			}
		case from != none:
			words[n], ends[n], from = s[from:i], i, none
			if n++; n == mostWords {
				return n
			}
		}
	}
	if from != none {
		words[n], ends[n] = s[from:], len(s)
		n++
	}
	return n
}

// dateBefore reports whether a date ends with the word i, and where it begins:
// "2026-03-01 04:05", "Mar 1 04:05", "1. März 2025", "3月 1 04:05", "24.12.2026 04:05".
func dateBefore(w []string, i int) (first int, ok bool) {
	if isClock(w[i]) && date.MatchString(w[i-1]) {
		return i - 1, true
	}
	if !isClock(w[i]) && !isYear(w[i]) {
		return 0, false
	}
	if isClock(w[i]) && strings.Count(w[i-1], "-")+strings.Count(w[i-1], "/") >= 1 && w[i-1][0] >= '0' && w[i-1][0] <= '9' {
		return i - 1, true
	}
	if i < 2 {
		return 0, false
	}
	return i - 2, isDay(w[i-1]) && isMonth(w[i-2]) || isDay(w[i-2]) && isMonth(w[i-1])
}

// date is one with numbers alone, in any order.
var date = regexp.MustCompile(`^(?:\d{4}[-./]\d\d?[-./]\d\d?|\d\d?[-./]\d\d?[-./](?:\d{4}|\d\d))$`)

func isClock(s string) bool {
	colon := strings.IndexByte(s, ':')
	if colon < 0 || colon > 2 || len(s) < colon+3 {
		return false
	}
	for _, c := range []byte(s) {
		if !isDigit(c) && c != ':' && c != '.' {
			return false
		}
	}
	return true
}

func isYear(s string) bool {
	century := len(s) == 4 && (s[:2] == "19" || s[:2] == "20")
	return century && isNumber(s[2:])
}

func isZone(s string) bool {
	return len(s) == 5 && (s[0] == '+' || s[0] == '-') && isNumber(s[1:])
}

func isDay(s string) bool {
	if s != "" && !isDigit(s[len(s)-1]) {
		s = strings.TrimRight(s, ".日일,")
	}
	return len(s) <= 2 && isNumber(s)
}

// isNumber reports whether a text is digits and nothing else.
func isNumber(s string) bool {
	for _, c := range []byte(s) {
		if !isDigit(c) {
			return false
		}
	}
	return s != ""
}

func isDigit(c byte) bool { return '0' <= c && c <= '9' }

// isMonth takes the name of a month in any language.
func isMonth(s string) bool {
	letters := strings.TrimLeft(s, "0123456789")
	r := []rune(strings.TrimSuffix(letters, "."))
	if len(r) == 0 || len(r) > 10 || len(s)-len(letters) > 2 {
		return false
	}
	for _, c := range r {
		if !unicode.IsLetter(c) && !unicode.IsMark(c) && c != utf8.RuneError { // a letter of another encoding
			return false
		}
	}
	return true
}

// sized reads "name size" of stat and "size name" of du and ls -s. What du and
// ls count is not the length of the file, so that only 0 says something.
func sized(a, b string) (File, bool) {
	if size := parseSize(b); size >= 0 && nameLike(a) && isNumber(b) && !isNumber(a) {
		return File{Name: a, Size: size}, true
	}
	if size := parseSize(a); size >= 0 && nameLike(b) {
		if size != 0 {
			size = -1
		}
		return File{Name: b, Size: size}, true
	}
	return File{}, false
}

// row reads names that are beside each other, or one name alone.
func row(s string, fields []string) []File {
	wrapped := strings.HasSuffix(s, ",") && telling(fields)
	commas := (strings.Contains(s, ", ") || wrapped) && strings.Count(s, ",") >= len(fields)-1 // ls -m
	var out []File
	for _, name := range fields {
		if commas {
			name = strings.TrimSuffix(name, ",")
		}
		name = strings.Trim(name, `'"`)
		if !nameLike(name) {
			return nil
		}
		if strings.IndexByte("*=@|", name[len(name)-1]) >= 0 { // ls -F
			name = name[:len(name)-1]
		}
		out = append(out, File{Name: name, Size: -1})
	}
	columns := commas || strings.Contains(s, "  ") || strings.Contains(s, "\t")
	if len(fields) > 1 && !columns && !telling(fields) {
		return nil // a sentence
	}
	return out
}

// telling reports whether most words are names of files rather than words of a
// sentence: blanks in columns get lost when a text is pasted.
func telling(words []string) bool {
	n := 0
	for _, w := range words {
		if strings.ContainsAny(strings.TrimRight(w, ".,:"), "0123456789._-/") {
			n++
		}
	}
	return 2*n > len(words)
}

// nameLike reports whether a word can be the name of a file of a database.
func nameLike(s string) bool {
	if s == "" || strings.HasSuffix(s, ",") || strings.HasSuffix(s, ":") {
		return false
	}
	if strings.HasSuffix(s, ".") && s != "." && s != ".." { // the end of a sentence
		return false
	}
	for _, r := range strings.TrimRight(s, "*=@|") {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("._-+:#~/@$%,", r) {
			return false
		}
	}
	return strings.ContainsFunc(s, func(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) })
}

// thousands takes the marks out of long numbers.
var thousands = strings.NewReplacer(".", "", ",", "")

// parseSize reads a length: "8372", "8.0M", "8,0M", "1,234,567". It is -1 if there
// is none.
func parseSize(s string) int64 {
	if number, ok := plainNumber(s); ok {
		return number
	}
	digits := strings.TrimRight(s, "KMGTPkmgiB")
	unit := strings.TrimRight(s[len(digits):], "iB")
	if digits == "" || len(digits) > 24 || strings.Trim(digits, "0123456789.,") != "" {
		return -1
	}
	if len(unit) > 1 || digits[0] == '.' || digits[0] == ',' {
		return -1
	}
	if unit == "" {
		n, err := strconv.ParseInt(thousands.Replace(digits), 10, 64)
		if err != nil || len(digits) >= 4 && strings.Contains(digits, ".") && digits[len(digits)-4] != '.' {
			return -1
		}
		return n
	}
	f, err := strconv.ParseFloat(strings.ReplaceAll(digits, ",", "."), 64)
	bytes := f * math.Pow(1024, float64(1+strings.Index("KMGTP", strings.ToUpper(unit))))
	if err != nil || bytes >= math.MaxInt64/2 {
		return -1
	}
	return int64(bytes)
}

// plainNumber reads what nearly all sizes are: a few digits.
func plainNumber(s string) (number int64, ok bool) {
	const most = 18 // digits that any number may have
	if s == "" || len(s) > most {
		return 0, false
	}
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return 0, false
		}
		number = 10*number + int64(s[i]-'0')
	}
	return number, true
}
