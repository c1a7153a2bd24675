package recovery

import (
	"cmp"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// A Guard is a shell test that a file is still as it was analyzed. The file "" stands for
// the Path of the action.
type Guard struct{ before, file, after string }

// HasValue holds while a file has the line "key: value".
func HasValue(file, key, value string) Guard {
	return Guard{before: Line("grep -qw %s ", key+`:\s*`+literalPattern.Replace(value)), file: file}
}

// HasText holds while a file contains a text that starts and ends at word boundaries.
func HasText(file, text string) Guard {
	return Guard{before: Line("grep -qw %s ", literalPattern.Replace(text)), file: file}
}

// LacksNumber holds while a file has no line "key: NUMBER".
func LacksNumber(file, key string) Guard {
	return Guard{before: Line("! grep -qx %s ", key+": *-*[0-9][0-9]*"), file: file}
}

// HasSize holds while a file has a size.
func HasSize(file string, size int64) Guard {
	return Guard{`[ "$(stat -c %s `, file, Line(`)" = %d ]`, size)}
}

// IsMissing holds while a file does not exist.
func IsMissing(file string) Guard { return Guard{"[ ! -e ", file, " ]"} }

// literalPattern makes a basic regular expression that matches a text alone.
var literalPattern = strings.NewReplacer(`\`, `\\`, `.`, `\.`, `*`, `\*`, `[`, `\[`, `^`, `\^`, `$`, `\$`, "\n", ".")

// guarded returns a line that runs only if the action's guards hold. Otherwise it fails
// with a message: the tests themselves print nothing.
func (a Action) guarded(l shellLine) shellLine {
	if len(a.Guards) == 0 {
		return l
	}
	tests := lists.Map(a.Guards, func(g Guard) string { return g.before + Quote(path.Clean(cmp.Or(g.file, a.Path))) + g.after })
	return onlyShell(strings.Join(tests, " && ") + " && " + l.text + " || ! echo STOP: analyze again")
}
