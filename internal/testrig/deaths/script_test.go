//go:build trials

package deaths

import (
	"bufio"
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

// onHost is where the script lies on a host, and how it is run there.
const onHost = "sh /root/OUT/recover.sh"

// byScript brings the hosts back with the one script for all of them. A person has
// a terminal on each, and does there what the script says and nothing else.
func (h hosts) byScript(copies []string) comeback {
	headline := h.writeScript(copies)
	up := h.putBack("script")
	p := operator.NewPerson(h.T, h.on)
	for _, archive := range copies {
		p.Next[strings.TrimSuffix(filepath.Base(archive), ".tar")] = onHost + " --yes"
	}
	for p.Round() {
	}
	return h.came(up.look(), headline, "recover.sh", p.Failed)
}

// writeScript writes the script into a directory of its own, and returns the title
// of its plan. Without a script there is nothing to try.
func (h hosts) writeScript(copies []string) string {
	h.Helper()
	require.NoError(h, os.MkdirAll(filepath.Join(h.dir, "script"), 0o755))
	out, err := h.try("lastwrite", slices.Concat([]string{"plan", "-o", "script/recover.sh"}, h.told, copies)...)
	h.Logf("lastwrite plan\n%s", out)
	require.NoError(h, err)
	title, _, _ := strings.Cut(out, "\n")
	return title
}

// hostsUp are hosts as they were when they were copied last. The program that put
// them back holds them until somebody wants to know what came of them.
type hostsUp struct {
	hosts
	cmd  *exec.Cmd
	said *bufio.Reader
}

// putBack puts the hosts back to the last copy, each with the files of a directory
// in /root/OUT.
func (h hosts) putBack(dir string) *hostsUp {
	h.Helper()
	const wait = "until [ -e ~/looked ]; do sleep 0.3; done"
	h.writeNotes(dir, []analyze.Command{{Node: h.names()[0], Run: wait}})
	ctx, end := context.WithCancel(h.Context())
	h.Cleanup(end)
	up := &hostsUp{hosts: h, cmd: exec.CommandContext(ctx, h.program[0], append(slices.Clone(h.program[1:]), "follow", dir)...)}
	up.cmd.Dir = h.dir
	pipe, err := up.cmd.StdoutPipe()
	require.NoError(h, err)
	require.NoError(h, up.cmd.Start())
	up.said = bufio.NewReader(pipe)
	for line := ""; !strings.Contains(line, wait); {
		line, err = up.said.ReadString('\n')
		require.NoError(h, err, "the hosts do not boot")
	}
	return up
}

// look ends the hold, and returns what the program says of the hosts.
func (up *hostsUp) look() string {
	up.run("on", up.names()[0], "touch ~/looked")
	var b strings.Builder
	_, err := up.said.WriteTo(&b)
	require.NoError(up, errors.Join(err, up.cmd.Wait()))
	return b.String()
}

// leave ends the hold without a look.
func (up *hostsUp) leave() {
	_ = up.cmd.Process.Kill()
	_ = up.cmd.Wait()
}

// on runs a command on a host, and returns its status and what it printed.
func (h hosts) on(host, command string) (int, string) {
	cmd := exec.CommandContext(h.Context(), h.program[0], append(slices.Clone(h.program[1:]), "on", host, command)...)
	cmd.Dir = h.dir
	out, _ := cmd.CombinedOutput()
	return cmd.ProcessState.ExitCode(), string(out)
}
