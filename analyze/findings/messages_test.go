package findings_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/findings"
)

// elsewhere writes a message as another site would find it in its log: with
// other numbers, UUIDs, paths, names and addresses, and a time in front.
func elsewhere(message string) string {
	digits := regexp.MustCompile(`LZ4F?|(?i:error number|errcode:|errno:) \d+|MY-\d+|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|\d+`)
	message = digits.ReplaceAllStringFunc(message, func(m string) string {
		switch {
		case strings.HasPrefix(m, "LZ4"), strings.HasPrefix(m, "MY-"), strings.Contains(m, " "):
			return m
		case strings.Contains(m, "-"):
			return "0f0e0d0c-1111-11f1-8899-a1b2c3d4e5f6"
		}
		return "7" + m
	})
	for _, r := range []struct{ pattern, with string }{
		{`(/[\w.-]+)+/([\w.-]+)`, "/srv/data/site7/$2"},
		{`\./t/`, "./shop/"},
		{`\b(posts|alpha|beta)\b`, "orders"},
		{`\([\d.]+:\d+(,[\d.]+:\d+)*\)`, "(db1.example.net:9312,db2.example.net:9312,db3.example.net:9312)"},
	} {
		message = regexp.MustCompile(r.pattern).ReplaceAllString(message, r.with)
	}
	return "2026-11-21T23:49:10.123456Z " + message
}

// TestEveryMessageIsFound: whatever a page quotes is answered, on every site, and
// the page is found where nothing else answers it.
func TestEveryMessageIsFound(t *testing.T) {
	all := findings.Messages()
	require.Greater(t, len(all), 100)
	seen := map[string]bool{}
	for _, m := range all {
		assert.NotEmpty(t, m.IDs, m.Text)
		seen[m.IDs[0][:3]] = true
		for _, pasted := range []string{elsewhere(m.Quote), strings.ToUpper(m.Quote)} {
			if len(catalogue.Find(pasted)) > 0 {
				continue
			}
			got := findings.Search(pasted)
			for _, id := range m.IDs {
				assert.Contains(t, got, id, "%s\n%s", m.Text, pasted)
			}
		}
	}
	for _, family := range []string{"LWC", "LWG", "LWM", "LWW"} {
		assert.True(t, seen[family], family)
	}
}
