package recovery

import (
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestLeftOutPatternsMatchAsGlobs fails for a pattern that needs more than matchesName supports.
func TestLeftOutPatternsMatchAsGlobs(t *testing.T) {
	for _, group := range leftOut {
		for _, pattern := range group.names {
			require.NotRegexp(t, `[?\[\\]|\*.*\*`, pattern)
			exact := strings.Replace(pattern, "*", "", 1)
			for _, name := range []string{exact, exact[1:], "a" + exact, exact + "a", strings.Replace(pattern, "*", "a.b", 1)} {
				want, err := path.Match(pattern, name)
				require.NoError(t, err)
				assert.Equal(t, want, matchesName(pattern, name), "%s, %s", pattern, name)
			}
		}
	}
}
