package source

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strconv"

	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// firstPart matches the suffix that split(1) and 7-Zip give the first part: aa, 00, 001.
var firstPart = regexp.MustCompile(`(a{2,}|0+1?|[._-]1)$`)

func isNamedLikeFirstPart(name string) bool {
	const decisiveBytes = 2 // the expression would try every start
	return firstPart.MatchString(name[max(0, len(name)-decisiveBytes):])
}

// Parts returns the files that were joined to read a split archive, named like the first
// one in the call of Open or OpenMember. It returns nil for any other tree.
func (t *Tree) Parts() []string {
	if a, ok := t.store.(*archive); ok {
		return a.parts
	}
	return nil
}

// joinParts replaces the first part of a split archive with the concatenation of all parts.
// Names alone do not prove a split: backup.01 and backup.02 may both be complete archives.
func (a *archive) joinParts(first string, open opener) error {
	if !isNamedLikeFirstPart(first) || !isFirstPart(a.box) {
		return nil
	}
	names := []string{first}
	content := new(scattered)
	content.put(segment{length: a.box.size, from: a.box})
	size := a.box.size
	for name := nextPart(first); name != ""; name = nextPart(name) {
		x, err := open(name)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errNotRegular) {
			break
		}
		if err != nil {
			return inputError(name, err)
		}
		a.joined = append(a.joined, x)
		if len(names) == 1 && (x.size == 0 || isFirstPart(x)) { // the next night's backup, complete or failed
			break
		}
		names = append(names, name)
		content.put(segment{offset: size, length: x.size, from: x})
		size += x.size
	}
	if len(names) == 1 {
		return nil
	}
	a.joined = append(a.joined, a.box)
	a.box = &extent{name: a.path, parts: content, size: size}
	a.isCopy = true
	a.parts = names
	return nil
}

// isFirstPart reports whether a file starts like an archive or an SQL dump.
func isFirstPart(x *extent) bool { return isReadableArchive(x) || sqldump.Recognize(firstBlock(x)) }

var numericSuffix = regexp.MustCompile(`[0-9]{1,9}$`)

// nextPart increments the suffix of a part's name. It returns "" after the last possible one.
func nextPart(name string) string {
	if digits := numericSuffix.FindString(name); digits != "" {
		n, _ := strconv.Atoi(digits) // at most nine digits
		return fmt.Sprintf("%s%0*d", name[:len(name)-len(digits)], len(digits), n+1)
	}
	next := []byte(name)
	for i := len(next) - 1; i >= 0 && next[i] >= 'a' && next[i] <= 'z'; i-- {
		if next[i] != 'z' {
			next[i]++
			return string(next)
		}
		next[i] = 'a'
	}
	return ""
}
