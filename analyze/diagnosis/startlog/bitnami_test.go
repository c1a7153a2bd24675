package startlog

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/logs/logline"
)

func TestBitnamisRefusalIsQuotedByItsCause(t *testing.T) {
	const cause = "It is not safe to bootstrap form this node ('safe_to_bootstrap=0' is set in 'grastate.dat')."
	const line = "\x1b[38;5;6mmariadb \x1b[38;5;5m08:58:51.20 \x1b[0m\x1b[38;5;1mERROR\x1b[0m ==> " + cause +
		" If you want to force bootstrap, set the environment variable MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP=yes"

	read, err := io.ReadAll(logline.AsWritten(strings.NewReader(line + "\n")))
	require.NoError(t, err)
	assert.NotContains(t, string(read), "\x1b")

	for _, text := range []string{string(read), line} {
		assert.Equal(t, cause, (&Quote{Text: text}).Message())
	}
}
