package catalogue

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// An osError is an error of Linux: include/uapi/asm-generic/errno.h, with the text of glibc's strerror.
type osError struct {
	number int
	text   string // in lower case
	pageID string
}

const (
	// pathMissing yields to a specific page, which knows what the missing file means.
	pathMissing = "path-missing"
	// otherOSError is the page of errors that have no one cause. Galera also uses their numbers for errors of its own.
	otherOSError = "system-error"
)

var osErrors = []osError{
	{1, "operation not permitted", otherOSError},
	{2, "no such file or directory", pathMissing},
	{5, "input/output error", "io-error"},
	{9, "bad file descriptor", otherOSError},
	{11, "resource temporarily unavailable", otherOSError},
	{12, "cannot allocate memory", "out-of-memory"},
	{13, "permission denied", "permission-denied"},
	{16, "device or resource busy", otherOSError},
	{17, "file exists", otherOSError},
	{18, "invalid cross-device link", otherOSError},
	{20, "not a directory", "wrong-file-type"},
	{21, "is a directory", "wrong-file-type"},
	{22, "invalid argument", otherOSError},
	{23, "too many open files in system", "open-file-limit"},
	{24, "too many open files", "open-file-limit"},
	{27, "file too large", "file-size-limit"},
	{28, "no space left on device", "disk-full"},
	{30, "read-only file system", "read-only-file-system"},
	{36, "file name too long", otherOSError},
	{37, "no locks available", otherOSError},
	{40, "too many levels of symbolic links", "wrong-file-type"},
	{95, "operation not supported", otherOSError},
	{98, "address already in use", "port-in-use"},
	{99, "cannot assign requested address", "address-not-local"},
	{116, "stale file handle", "io-error"},
	{117, "structure needs cleaning", "io-error"},
	{122, "disk quota exceeded", "quota-exceeded"},
}

// These expressions apply to normalized lines.
var (
	errorNumber = regexp.MustCompile(`err(?:or number (\d+)|(?:no|code)[:= ]+(\d+)(?:$|[).;]))`)
	// InnoDB, in storage/innobase/os/os0file.cc.
	resizeErrorNumber = regexp.MustCompile(`innodb: (?:preallocating|ftruncate of) .* failed with error (\d+)`)
	// beforeErrorText tells an error from advice, such as "check that the disk is not full or a disk quota exceeded".
	beforeErrorText = regexp.MustCompile(`(?:^|[:(=,-] ?|\d |means )$`)
	// MariaDB prints the exit status of an SST script with strerror (sql/wsrep_utils.cc), and Galera passes it on.
	// searchd denies permission to its own users (manticoresearch src/auth/auth_perms.cpp).
	// Linux returns ENOSPC and EMFILE for the limits of inotify too: inotify_add_watch(2), inotify_init(2). "dial unix" is a client's error.
	misleadingErrorText = regexp.MustCompile(`permission denied for user |completed with error|script aborted with error|sst (?:sending |request )?failed|` +
		`state transfer (?:to|from) .* failed|application state transfer|inotify|dial unix`)
	portOperation = regexp.MustCompile(`\bbind[(:]|failed to listen|dial tcp`)
	pathOperation = regexp.MustCompile(`unix|\.sock|mount`)

	noteLevel    = regexp.MustCompile(`\[(?:note|info|system)\]|l(?:eve|v)l=(?:info|debug|dbug)`)
	warningLevel = regexp.MustCompile(`\[warning\]|l(?:eve|v)l=warn`)
)

// findOSError returns the operating system error that a normalized line reports, or nil.
func findOSError(line string) *osError {
	for i, e := range osErrors {
		if e.pageID == otherOSError {
			continue
		}
		if at := strings.LastIndex(line, e.text); at >= 0 && beforeErrorText.MatchString(line[:at]) {
			return osErrors[i].after(line[:at])
		}
	}
	m := errorNumber.FindStringSubmatch(line)
	if m == nil {
		m = resizeErrorNumber.FindStringSubmatch(line)
	}
	for i, e := range osErrors {
		if m != nil && slices.Contains(m[1:], strconv.Itoa(e.number)) {
			return &osErrors[i]
		}
	}
	return nil
}

// after returns the error as it applies to the operation that a line names before it. EACCES of a TCP socket concerns no file: bind(2), connect(2).
func (e *osError) after(operation string) *osError {
	if e.pageID == "permission-denied" && portOperation.MatchString(operation) && !pathOperation.MatchString(operation) {
		return &osError{e.number, e.text, "port-denied"}
	}
	return e
}

// osErrorPage returns the page of a line's operating system error, or nil if there is none or a matching pattern explains more.
// A message names the operation that failed, and the error names the cause: "cannot create the PID file" is no taken port if the disk is full.
func osErrorPage(from origin, line string, matches []candidate) *Page {
	e := findOSError(line)
	if e == nil || from.isForeign || slices.ContainsFunc(matches, e.yieldsTo) {
		return nil
	}
	if noteLevel.MatchString(line) || misleadingErrorText.MatchString(line) {
		return nil
	}
	if !e.isConclusive() && warningLevel.MatchString(line) {
		return nil
	}
	var matched Page
	if len(matches) == 1 {
		matched = *matches[0].page
	}
	family := cmp.Or(from.family, matched.Family)
	if family == "" && from.isIdentified() {
		family = from.likely
	}
	page := *cmp.Or(loadIndex().byID[pageKey{family, e.pageID}], ByID(e.pageID))
	page.Family, page.Stages, page.Persists = family, matched.Stages, matched.Persists
	page.Meaning = fmt.Sprintf("The operating system reports error %d: %s. %s", e.number, e.text, page.Meaning)
	return &page
}

// isConclusive reports whether the error has the same cause whatever operation it ends.
func (e *osError) isConclusive() bool { return e.pageID != pathMissing && e.pageID != otherOSError }

func (e *osError) yieldsTo(c candidate) bool {
	switch {
	case c.page.Normal, strings.Contains(c.pattern.text, e.text):
		return true
	case slices.Contains(c.page.covers, e.pageID), slices.Contains(c.page.covers, "all"):
		return true
	}
	return !e.isConclusive() && !c.page.Consequence && !c.page.Unknown
}

// IsSymptom reports whether a page says how a start failed, but not why.
func (p *Page) IsSymptom() bool { return p.Cause == "" && !p.IsFault }

// MissingPath returns the page about a missing file if a line reports one, whichever page the line has otherwise; or nil.
func MissingPath(family, line string) *Page {
	normalized := normalize(line)
	if page := osErrorPage(originOf(family, line, normalized), normalized, nil); page != nil && page.ID == pathMissing {
		return page
	}
	return nil
}
