//go:build unix

package script

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestManticoreNeedsItsClient(t *testing.T) {
	const settings = `PATH=/nonexistent mode=survey self=node1 ask_sql='mysql -h0 -P9306'
is_in() { case " $2 " in *" $1 "*) ;; *) false ;; esac; }
stop() { echo "$2"; exit; }
`
	for change, isRefused := range map[string]bool{
		"":                                true,
		"mode=go":                         true,
		"mode=undo":                       false,
		"mysql() { :; }":                  false,
		"ask_sql='docker exec db1 mysql'": false,
	} {
		code := selectLines(source("manticore"), features{}) + settings + change + "\nrequire_client"
		out, err := exec.CommandContext(t.Context(), "sh", "-c", code).Output()
		require.NoError(t, err)
		assert.Equal(t, isRefused, len(out) > 0, change)
	}
}
