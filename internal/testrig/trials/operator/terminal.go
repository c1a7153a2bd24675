package operator

import (
	"context"
	"io"

	"github.com/creack/pty"
)

// ShellOnTerminal is Shell for a command that may ask a question. The answer is typed ahead.
func (d *Desk) ShellOnTerminal(ctx context.Context, line, answer string) (output string, status int) {
	cmd, cancel := d.command(ctx, line)
	defer cancel()
	cmd.Env = append(cmd.Env, "TERM=dumb") // a transcript cannot erase a line

	d.Record("$ " + line)
	terminal, err := pty.StartWithSize(cmd, &pty.Winsize{Rows: 50, Cols: 120})
	if err != nil {
		return err.Error(), -1
	}
	defer terminal.Close()

	out := &screen{record: d.Record}
	_, _ = io.WriteString(terminal, answer+"\n") // the output shows a question that stays open
	_, _ = io.Copy(out, terminal)                // it ends with an error when the command does
	_ = cmd.Wait()                               // the status tells
	return out.close(), cmd.ProcessState.ExitCode()
}
