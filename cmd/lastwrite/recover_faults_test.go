package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// withFaults returns a script that runs the command line hook before and after each
// command of its steps.
func withFaults(t *testing.T, script, hook string) string {
	const before, after = "\treport_progress &\n", "\tstatus=$?\n\tend_progress\n"
	require.Contains(t, script, before)
	require.Contains(t, script, after)
	return strings.NewReplacer(before, "\t"+hook+"\n"+before, after, after+"\t"+hook+"\n").Replace(script)
}
