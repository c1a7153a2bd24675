//go:build trials

package manticore

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	manticoreondisk "github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// installSSH puts an ssh into the operator's directory that reaches the test hosts, and nothing else.
func (tr *trial) installSSH() {
	script := "#!/bin/sh\nwhile [ \"$1\" != -- ]; do shift || exit 255; done\ncase $2 in\n"
	for _, h := range tr.hosts {
		args := h.Command(tr.Context(), `eval "$0"`).Args
		script += fmt.Sprintf("%s) exec env -i %s HOME=/root '%s' \"$3\" ;;\n", h.Name, testhost.SearchPath, strings.Join(args, "' '"))
	}
	require.NoError(tr, os.WriteFile(filepath.Join(tr.dir, "ssh"), []byte(script+"esac\nexit 255\n"), 0o755))
}

// shell runs a command line in the operator's directory, and returns its output and exit status.
func (tr *trial) shell(line string) (string, int) {
	ctx, cancel := context.WithTimeout(tr.Context(), 20*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", "lastwrite() { "+recovery.Quote(tr.program)+` "$@"; }; `+line)
	cmd.Dir, cmd.Env, cmd.WaitDelay = tr.dir, append(os.Environ(), "PATH="+tr.dir+":"+os.Getenv("PATH")), 5*time.Second
	out, _ := cmd.CombinedOutput()
	tr.story = append(tr.story, "$ "+line, string(out))
	return string(out), cmd.ProcessState.ExitCode()
}

// lastwrite runs a command that must end with status 0 or 1, or 4 while the answer is to stop a node first.
func (tr *trial) lastwrite(arguments string) (string, int) {
	tr.Helper()
	out, status := tr.shell("lastwrite " + arguments)
	want := []int{0, 1}
	if tr.cluster.HasImages { // a service that has started at boot may have to be stopped
		want = append(want, 4)
	}
	if tr.expectsStop {
		want = []int{4}
	}
	require.Contains(tr, want, status, "lastwrite %s\n%s", arguments, out)
	return out, status
}

// collect replaces the collection "incident", and returns the first screen.
func (tr *trial) collect(flags string) (string, int) {
	tr.installSSH()
	require.NoError(tr, os.RemoveAll(filepath.Join(tr.dir, "incident")))
	return tr.lastwrite("collect --ssh " + strings.Join(names(tr.hosts), ",") + " --out incident " + flags)
}

// A report is the part of the JSON report that the trials judge.
type report struct {
	Answer   analyze.Answer
	Plans    []analyze.Plan
	Findings []struct{ ID, Severity string }
	Nodes    []struct {
		Name  string
		Facts struct{ Tables []manticoreondisk.TableFacts }
	}
}

func (tr *trial) analyze(flags string) report {
	tr.lastwrite("analyze incident -o json " + flags + " >report.json")
	text, err := os.ReadFile(filepath.Join(tr.dir, "report.json"))
	require.NoError(tr, err)
	var document struct{ Clusters []report }
	require.NoError(tr, json.Unmarshal(text, &document))
	require.Len(tr, document.Clusters, 1)
	require.NotEmpty(tr, document.Clusters[0].Plans)
	return document.Clusters[0]
}

func (tr *trial) runScript(p analyze.Plan) (string, int) {
	tr.lastwrite("plan incident --plan " + p.ID + " -o recover.sh")
	return tr.shell("exec sh recover.sh --yes")
}

// typeSteps runs the printed commands. After a check it waits for "primary", as the steps say.
func (tr *trial) typeSteps(p analyze.Plan) {
	for _, c := range p.Commands {
		hosts, err := tr.cluster.Named(c.Nodes()...)
		require.NoError(tr, err)
		for _, h := range hosts {
			tr.story = append(tr.story, h.Name+"# "+c.Run)
			tr.run(h, c.Run)
			if c.Check && len(tr.hosts) > 1 && (c.Later || h.Name == p.Base) {
				tr.awaitPrimary(h)
			}
		}
	}
}

func (tr *trial) awaitPrimary(h *host) {
	require.NoError(tr, testhost.Retry(tr.Context(), time.Minute, func(ctx context.Context) error {
		if status := tr.cluster.Status(ctx, h)["status"]; status != "primary" {
			return fmt.Errorf("%s is %q", h.Name, status)
		}
		return nil
	}))
}
