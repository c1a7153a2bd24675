package loghistory

import (
	"cmp"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// A scheme is a way to name rotated files. Where one log has several, they are ordered as here.
type scheme int

const (
	dated    scheme = iota // error.log-20260314
	numbered               // error.log.1, the highest number is the oldest
	old                    // error.log-old
	current
)

// A rotation is what the name of a file says about its place in a log.
type rotation struct {
	stem         string // the name of the current file
	scheme       scheme
	number       int64 // or the digits of the date
	isCompressed bool
}

var (
	compressedSuffix = regexp.MustCompile(`\.(?:gz|bz2|xz|zst|lz4)$`)
	// rotatedSuffix matches what logrotate adds by default and with dateext, also by month, with the hour or with %s
	// (logrotate/logrotate logrotate.8.in), and the name that people give the previous file.
	rotatedSuffix = regexp.MustCompile(`(?:[-._](\d{4}-?\d\d-?\d\d(?:[-_T]?\d{2,10})?|20\d\d-?(?:0[1-9]|1[0-2]))|\.(\d{1,5})|[-._]old)$`)

	dateSeparators = strings.NewReplacer("-", "", "_", "", "T", "")
)

// Stem returns the name of a log file without what rotation and compression have added.
func Stem(name string) string { return rotationOf(name).stem }

// logName matches the names of servers' logs, and of the texts that people save.
var logName = regexp.MustCompile(`(?i)\.(?:log|err|txt|out)$|^(?:syslog|messages)$`)

// IsLogName reports whether a name without rotation can be that of any log.
func IsLogName(stem string) bool { return logName.MatchString(stem) }

func rotationOf(name string) rotation {
	r := rotation{stem: compressedSuffix.ReplaceAllString(name, ""), scheme: current}
	r.isCompressed = r.stem != name

	match := rotatedSuffix.FindStringSubmatch(r.stem)
	if match == nil {
		return r
	}
	r.stem = strings.TrimSuffix(r.stem, match[0])
	switch date, number := match[1], match[2]; {
	case date != "":
		const width = 18 // the most digits that match
		digits := dateSeparators.Replace(date)
		r.scheme = dated
		r.number, _ = strconv.ParseInt(digits+strings.Repeat("0", width-len(digits)), 10, 64) // they fit
	case number != "":
		r.scheme = numbered
		r.number, _ = strconv.ParseInt(number, 10, 64) // they fit
	default:
		r.scheme = old
	}
	return r
}

// rotationBeforeExtension parses a name such as error.1.log.gz, which logrotate's "extension" and "addextension" make.
// The logs of 10.0.0.1 and 10.0.0.2 have that form too, so the caller has to find the current file.
func rotationBeforeExtension(name string) (r rotation, ok bool) {
	plain := compressedSuffix.ReplaceAllString(name, "")
	extension := path.Ext(plain)
	if !IsLogName(extension) {
		return r, false
	}

	r = rotationOf(strings.TrimSuffix(plain, extension))
	r.stem += extension
	r.isCompressed = plain != name
	return r, r.scheme == numbered || r.scheme == dated
}

// compare orders the files of one log, the oldest first. It is 0 for a file and its compressed copy.
func (r rotation) compare(other rotation) int {
	if r.scheme == numbered && other.scheme == numbered {
		return cmp.Compare(other.number, r.number)
	}
	return cmp.Or(cmp.Compare(r.scheme, other.scheme), cmp.Compare(r.number, other.number))
}

// continues reports whether the names show no missing file between an earlier one and this one. Dates cannot
// show one, because logrotate skips empty logs.
func (r rotation) continues(earlier rotation) bool {
	switch {
	case earlier.scheme == numbered && r.scheme == numbered:
		return earlier.number == r.number+1
	case earlier.scheme == numbered && r.scheme == current:
		return earlier.number <= 1
	}
	return r.scheme == current || r.scheme == earlier.scheme
}
