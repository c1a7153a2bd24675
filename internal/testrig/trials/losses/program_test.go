//go:build trials

package losses

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
)

// An input is a folder of nodes, with the arguments that pass it to a command.
type input struct {
	dir  string
	args []string
}

func (t *trial) inputOf(dir string) input {
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)

	in := input{dir: dir}
	for _, e := range entries {
		in.args = append(in.args, e.Name()+"="+filepath.Join(dir, e.Name()))
	}
	return in
}

func (in input) with(args ...string) input {
	return input{in.dir, slices.Concat(in.args, args)}
}

// A cluster has the keys of the JSON report that the trial reads.
type cluster struct {
	ID     string
	Answer struct {
		Kind    string
		Loses   loss
		Choices []struct {
			Plan  string
			Loses loss
		}
	}
	Plans []plan
	Nodes []struct{ Facts json.RawMessage }
}

type loss struct {
	Kind, Text string
	Known      bool
}

type plan struct {
	ID, Base string
	Loses    []struct{}
	Replay   *struct{}
}

// A claim is a plan whose loss has the kind "nothing".
type claim struct {
	input input
	plan  plan
	loss  loss
}

func (c claim) isConditional() bool { return !c.loss.Known }

func (c cluster) followsFirstPlan() bool {
	return len(c.Plans) > 0 && !slices.Contains([]string{"choose", "wait", "restore"}, c.Answer.Kind)
}

// defaultPlans returns the recommended plan, or each side of a choice.
func (c cluster) defaultPlans() []plan {
	if c.followsFirstPlan() {
		return c.Plans[:1]
	}
	return slices.DeleteFunc(slices.Clone(c.Plans), func(p plan) bool {
		_, isChoice := c.lossOfChoice(p)
		return !isChoice
	})
}

func (c cluster) lossOfChoice(p plan) (loss, bool) {
	for _, choice := range c.Answer.Choices {
		if choice.Plan == p.ID {
			return choice.Loses, true
		}
	}
	return loss{}, false
}

// losslessClaims returns the offered plans that say that nothing is lost.
func (t *trial) losslessClaims(all input) (claims []claim) {
	clusters := t.analyze(all)
	for _, c := range clusters {
		in := all
		if len(clusters) > 1 {
			in = all.with("--cluster", c.ID)
		}

		for i, p := range c.Plans {
			stated, _ := c.lossOfChoice(p)
			switch {
			case i == 0 && c.followsFirstPlan():
				stated = c.Answer.Loses
			case stated.Kind != "nothing" && len(p.Loses) == 0: // only an answer has the kind of a loss
				selected := t.analyze(in.with("--plan", p.ID))
				require.Len(t, selected, 1, "--plan %s", p.ID)
				stated = selected[0].Answer.Loses
			}

			if stated.Kind == "nothing" {
				claims = append(claims, claim{in, p, stated})
			}
		}
	}
	return claims
}

func (t *trial) analyze(in input) []cluster {
	out, err := t.run("analyze", in.with("-o", "json").args...)

	var report struct{ Clusters []cluster }
	require.NoError(t, json.Unmarshal(out, &report), "%v", err)
	return report.Clusters
}

// repair writes the copies of a plan, and returns that of its base.
func (t *trial) repair(in input, p plan) (string, error) {
	out := t.newPath()
	if _, err := t.run("repair", in.with("--plan", p.ID, "--out", out).args...); err != nil {
		return "", err
	}

	base := filepath.Join(out, p.Base)
	_, err := os.Stat(base)
	return base, err
}

// run returns the standard output of a command, and an error if that has not completed. Status 1 only reports a finding.
func (t *trial) run(command string, args ...string) ([]byte, error) {
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), t.program, append([]string{command}, args...)...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()

	exit, hasFailed := errors.AsType[*exec.ExitError](err)
	if !hasFailed {
		require.NoError(t, err)
	}
	if !hasFailed || exit.ExitCode() == 1 {
		return out, nil
	}

	require.Contains(t, []int{3, 4}, exit.ExitCode(), "%s %q: %s", command, args, &stderr)
	return out, fmt.Errorf("%s: %w: %.300s", command, err, strings.TrimSpace(stderr.String()))
}

// newPath returns an unused path that lasts until the end of the draw.
func (t *trial) newPath() string {
	dir, err := os.MkdirTemp(t.scratch, "")
	require.NoError(t, err)
	return filepath.Join(dir, "out")
}
