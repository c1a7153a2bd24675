package script

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	partsLine = regexp.MustCompile(`(?m)^# Its parts: ([\w ]+)$`)
	// archiveLines is all that may follow the engine: see Recovery.repaired.
	archiveLines = regexp.MustCompile(`^(#[A-Za-z0-9+/= ]*\n)*$`)
)

// describeEngine returns the lines of the header from which CheckEngine assembles the same code again.
func describeEngine(engine string, uses features) string {
	used := lists.Where(slices.Sorted(maps.Keys(uses)), func(name string) bool { return uses[name] && name != "" })
	return fmt.Sprintf("#\n# To prove that the code after the plan is that of this version, run: lastwrite inspect FILE\n"+
		"# It has the SHA-256 %x.\n# Its parts: %s\n", sha256.Sum256([]byte(engine)), strings.Join(used, " "))
}

// CheckEngine compares the code after the plan of a script with that of this program. It returns the numbers of
// its first and last line. The lines before them are code too, and only a reader can judge them.
func CheckEngine(text []byte) (first, last int, err error) {
	parts := partsLine.FindSubmatch(text)
	if parts == nil {
		return 0, 0, errors.New("its header does not name its parts: it is no script of this version, or it was edited or converted")
	}

	uses := features{}
	for name := range strings.FieldsSeq(string(parts[1])) {
		uses[name] = true
	}
	engine := "\n" + assemble(uses)
	plan, rest, isFound := bytes.Cut(text, []byte(engine))
	switch {
	case !isFound:
		return 0, 0, errors.New("the code after its plan differs: it was edited, or another version has written it")
	case !archiveLines.Match(rest):
		return 0, 0, errors.New("code has been appended to it")
	}

	first = bytes.Count(plan, []byte("\n")) + 2
	return first, first + strings.Count(engine, "\n") - 2, nil
}
