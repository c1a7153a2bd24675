package invocation

import (
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/backups"
)

// TestSaidOptionsAreUnderstood: the command lines that an answer prints repeat
// what was said about the nodes, and are read as it was.
func TestSaidOptionsAreUnderstood(t *testing.T) {
	want := InputOptions{
		System: "cowsql", Server: "incus", Host: "snap", Copies: backups.AsMembers, Lost: []string{"n3", "n4"},
		Until: "0-1-3", Onto: []string{"db1", "db2"}, LiveOK: true,
		Members: map[string]string{"n1": "2"}, Addresses: map[string]string{"n1": "10.0.0.9:8443", "n2": "db2"},
	}
	var got InputOptions
	flags := pflag.NewFlagSet("", pflag.ContinueOnError)
	got.AddFlags(flags)
	got.AddMemberFlags(flags)
	line := want.Request(nil).Line("analyze")
	require.NoError(t, flags.Parse(strings.Fields(line)), line)
	want.PrintsSteps, want.ChecksBackups = true, true // set with the flags
	got.Chooser = nil                                 // likewise
	assert.Equal(t, want, got)
}
