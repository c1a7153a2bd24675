package command

import (
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

func TestTimelineEventsAreDocumented(t *testing.T) {
	fixtures.FullTier(t)
	page, err := os.ReadFile("../../../docs/json-keys.md")
	require.NoError(t, err)
	row := regexp.MustCompile("(?m)^\\| `timeline\\[\\]`.*").FindString(string(page))
	events := map[string]bool{}
	for _, family := range []string{"galera", "manticore", "wesql"} {
		for _, name := range fixtures.Sample(fixtures.Cases(family), 2) {
			for _, c := range analyseTest(t, []invocation.Argument{{Path: fixtures.Open(t, family, name).Dir}}).Document.Clusters {
				for _, m := range c.Timeline {
					events[m.Event] = true
				}
			}
		}
	}
	require.NotEmpty(t, events)
	for event := range events {
		assert.Contains(t, row, "`"+event+"`")
	}
}
