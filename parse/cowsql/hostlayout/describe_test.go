package hostlayout

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDescribeNamesLineAndCause(t *testing.T) {
	forms := map[string]func(string) string{
		"plain":  func(s string) string { return s },
		"BOM":    func(s string) string { return "\xef\xbb\xbf" + s },
		"CRLF":   func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") },
		"UTF-16": func(s string) string { return "\xff\xfe" + strings.Join(strings.Split(s, ""), "\x00") + "\x00" },
	}
	for _, c := range []struct{ text, want string }{
		{"- ID: 1\n\tAddress: a:1\n  Role: 0\n", `^line 2: it is indented with a tab`},
		{"- ID: 1\n  Address: a:1\n  Role: \"0\n", `^line 3: .*quote`},
		{"- ID: 1\n  Address: a:1\n  Role: voter\n", `^(line 3: )?.*Role: expected .*voter`},
	} {
		for name, form := range forms {
			data := []byte(form(c.text))
			_, damage := ParseCluster("cluster.yaml", data)
			require.NotEmpty(t, damage, name)
			assert.Regexp(t, c.want, Describe(damage[0], data), name)
		}
	}
}
