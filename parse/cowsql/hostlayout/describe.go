package hostlayout

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"

	"github.com/goccy/go-yaml"

	"github.com/lastwrite/lastwrite/parse"
)

var tabIndent = regexp.MustCompile(`(^|[\r\n]) *\t[ \t]*[^\s#]`)

// Describe returns the line and the cause of damage in a YAML file, for the person who wrote that file.
// The cause may quote the file, so it does not belong in a report.
func Describe(d parse.Damage, data []byte) string {
	text, isWide := encoded(bytes.TrimPrefix(data, []byte("\xef\xbb\xbf")))
	line := 0
	if isWholeFile := d.Length >= int64(len(data)); !isWide && !isWholeFile {
		line = lineAt(data, int(d.Offset))
	}
	cause := fmt.Sprintf("expected %s, found %s", d.Want, d.Got)
	if d.Field != "" {
		cause = d.Field + ": " + cause
	}
	if d.Got == syntaxError && refusedAt(text) < 0 {
		_, err := parseYAML(text)
		if syntax, ok := errors.AsType[*yaml.SyntaxError](err); ok && syntax.Token != nil && syntax.Token.Position != nil {
			cause = syntax.Message
			line = syntax.Token.Position.Line
		}
		if indented := tabIndent.FindIndex(text); indented != nil {
			line = lineAt(text, indented[1])
			cause = "it is indented with a tab; YAML needs spaces"
		}
	}
	if line == 0 {
		return cause
	}
	return fmt.Sprintf("line %d: %s", line, cause)
}

// lineAt returns the number of the line at an offset. A line ends with CR, LF or both.
func lineAt(text []byte, offset int) int {
	before := text[:min(offset, len(text))]
	return 1 + bytes.Count(before, []byte("\n")) + bytes.Count(before, []byte("\r")) - bytes.Count(before, []byte("\r\n"))
}
