package operator

import (
	"bufio"
	"io"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// WithFaults returns a script that runs the command line hook before and after each
// command of its steps.
func WithFaults(t *testing.T, script, hook string) string {
	const before, after = "\tcase $how.$command_kind in edits.* | moves.* | *.reads) start_progress", "\tstatus=$?\n\tend_progress\n"
	require.Contains(t, script, before)
	require.Contains(t, script, after)
	return strings.NewReplacer(before, "\t"+hook+"\n"+before, after, after+"\t"+hook+"\n").Replace(script)
}

// Converse runs a script. It presses Enter at each prompt, after it has called atPrompt with the text since the last one.
// It confirms manual steps.
func Converse(t *testing.T, cmd *exec.Cmd, atPrompt func(text string)) (status int, out string) {
	keyboard, err := cmd.StdinPipe()
	require.NoError(t, err)
	screen, err := cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	for r, answered := bufio.NewReader(screen), 0; err == nil; {
		var text string
		text, err = r.ReadString(':')
		if out += text; strings.HasSuffix(text, "[q] quit:") {
			atPrompt(out[answered:])
			answered = len(out)
			_, err = io.WriteString(keyboard, "\n")
		} else if strings.HasSuffix(text, "Type yes, or press Enter to stop here:") {
			_, err = io.WriteString(keyboard, "yes\n")
		}
	}
	_ = cmd.Wait() // the status tells
	return cmd.ProcessState.ExitCode(), out
}
