// Package operator plays the person who runs lastwrite and follows its answers on test hosts.
package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	seatTimeout    = 45 * time.Minute // pods are slow to be scheduled
	scriptTimeout  = 8 * time.Minute
	commandTimeout = 3 * time.Minute
)

// ErrTimeUp is the error of a procedure that has neither ended nor stopped in time.
var ErrTimeUp = errors.New("the operator has given up waiting")

// A Desk is a working directory with lastwrite, and an ssh that reaches some test hosts and nothing else.
type Desk struct {
	Dir    string
	Record func(text string) // gets every command and its output
	User   string            // as whom ssh logs in; "" for root
	hosts  []*testhost.Host
	seat   *testhost.Host // where its commands run; nil for this machine

	terminals string // the directory of the operator's open connections; "" unless ssh is OpenSSH
}

// A Report is the part of a cluster's JSON report that trials judge, with the arguments that gave it.
type Report struct {
	Answer    analyze.Answer
	Plans     []analyze.Plan
	Findings  []analyze.Finding
	Nodes     []Node
	Incident  *analyze.Incident
	Arguments string `json:"-"`
}

// CarriesFiles reports whether the first plan has to bring files to a host.
func (r Report) CarriesFiles() bool {
	p := r.Plans[0]
	return p.Replay != nil || slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "OUT/") })
}

// A Node is what a report says about one node. Its facts depend on the family.
type Node struct {
	Name     string
	Position analyze.Position
	Facts    json.RawMessage
}

// NewDesk creates the directory of a desk.
func NewDesk(dir, program string, record func(text string)) (*Desk, error) {
	d := &Desk{Dir: dir, Record: record}
	if err := os.MkdirAll(d.binDir(), 0o700); err != nil {
		return nil, err
	}
	return d, os.Symlink(program, filepath.Join(d.binDir(), "lastwrite"))
}

// DeskOn returns a desk in root's home directory on a host, with that host's lastwrite, ssh and container engine.
// It only runs command lines.
func DeskOn(h *testhost.Host, record func(text string)) *Desk { return &Desk{Record: record, seat: h} }

func (d *Desk) binDir() string  { return filepath.Join(d.Dir, ".bin") }
func (d *Desk) sshPath() string { return filepath.Join(d.binDir(), "ssh") }

// Connect lets ssh and typed steps reach these hosts. It has to be repeated after a boot.
func (d *Desk) Connect(ctx context.Context, hosts []*testhost.Host) error {
	d.hosts = hosts
	script := "#!/bin/sh\nwhile [ \"$1\" != -- ]; do shift || exit 255; done\ncase $2 in\n"
	for _, h := range lists.Where(hosts, (*testhost.Host).IsOn) {
		login := `eval "$0"`
		if d.User != "" {
			login = `cd ~` + d.User + ` && exec runuser -u ` + d.User + ` -- sh -c "$0"`
		}
		args := h.Command(ctx, login).Args
		script += fmt.Sprintf("%s) exec env -i %s HOME=/root '%s' \"$3\" ;;\n", h.Name, testhost.SearchPath, strings.Join(args, "' '"))
	}
	return os.WriteFile(d.sshPath(), []byte(script+"esac\nexit 255\n"), 0o755)
}

// Shell runs a command line, and returns its output and exit status.
func (d *Desk) Shell(ctx context.Context, line string) (output string, status int) {
	cmd, cancel := d.command(ctx, line)
	defer cancel()

	d.Record("$ " + line)
	out := &screen{record: d.Record}
	cmd.Stdout, cmd.Stderr = out, out
	_ = cmd.Run() // the status tells
	return out.close(), cmd.ProcessState.ExitCode()
}

func (d *Desk) command(ctx context.Context, line string) (*exec.Cmd, context.CancelFunc) {
	if d.seat != nil {
		ctx, cancel := context.WithTimeout(ctx, seatTimeout)
		return d.seat.Command(ctx, line), cancel
	}

	ctx, cancel := context.WithTimeout(ctx, scriptTimeout)
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	cmd.Dir = d.Dir
	cmd.Env = append(os.Environ(), "PATH="+d.binDir()+":"+os.Getenv("PATH"))
	cmd.WaitDelay = 5 * time.Second
	return cmd, cancel
}

// Run runs a command line of lastwrite or tar. Their status 1 only reports findings, or a file that has changed.
func (d *Desk) Run(ctx context.Context, line string) error {
	if out, status := d.Shell(ctx, line); status != 0 && status != 1 {
		return fmt.Errorf("%s: status %d\n%s", line, status, out)
	}
	return nil
}

// Analyze returns the report on the only cluster that the arguments name.
func (d *Desk) Analyze(ctx context.Context, arguments string) (Report, error) {
	out, _ := d.Shell(ctx, "lastwrite analyze "+arguments+" -o json >report.json")
	text, err := os.ReadFile(filepath.Join(d.Dir, "report.json"))
	if err != nil {
		return Report{}, err
	}

	var document struct{ Clusters []Report }
	if err := json.Unmarshal(text, &document); err != nil {
		return Report{}, fmt.Errorf("analyze %s: %w\n%s", arguments, err, out)
	}
	if len(document.Clusters) != 1 {
		return Report{}, fmt.Errorf("analyze %s: %d clusters", arguments, len(document.Clusters))
	}
	r := document.Clusters[0]
	r.Arguments = arguments
	for _, f := range r.Findings {
		if f.ID == "LWX021" { // a veto is a bug, even if the plan that follows is another one
			return r, fmt.Errorf("analyze %s: %s", arguments, f.Detail)
		}
	}
	return r, nil
}

// Follow carries out the first plan of a report: by recover.sh if that is preferred or files have to reach a host, else by typing the steps.
func (d *Desk) Follow(ctx context.Context, r Report, prefersScript bool) error {
	if len(r.Plans) == 0 {
		return errors.New("there is no plan")
	}
	for _, line := range r.Answer.Save {
		if err := d.Run(ctx, line); err != nil {
			return err
		}
	}

	if r.Plans[0].Script != "" && (prefersScript || r.CarriesFiles()) {
		return d.planAndRun(ctx, r)
	}
	return d.TypeSteps(ctx, slices.Concat(r.Answer.Now, r.Answer.Then))
}

func (d *Desk) planAndRun(ctx context.Context, r Report) error {
	name := fmt.Sprintf("recover-%d.sh", time.Now().UnixNano())
	targets := ""
	for _, h := range d.hosts {
		if r.Plans[0].FateOf(h.Name) != "" {
			targets += " --ssh " + h.Name + "=" + h.Name
		}
	}
	if err := d.Run(ctx, "lastwrite plan "+r.Arguments+targets+" -o "+name); err != nil {
		return err
	}
	return d.RunScript(ctx, "exec sh "+name+" --yes")
}

// RunScript runs a command line with recover.sh, and returns an error unless that finishes.
func (d *Desk) RunScript(ctx context.Context, line string) error {
	out, status := d.Shell(ctx, line)
	switch {
	case status < 0:
		return fmt.Errorf("recover.sh: %w:\n%s", ErrTimeUp, out)
	case status > 0:
		return fmt.Errorf("recover.sh has stopped:\n%s", out)
	}
	return nil
}

// TypeSteps runs printed commands verbatim. The hosts of one step run it at the same time, unless the step says otherwise.
func (d *Desk) TypeSteps(ctx context.Context, commands []analyze.Command) error {
	for _, c := range commands {
		if c.Check && strings.Contains(c.Why, "may still be running") { // the caller has named the servers that are up
			continue
		}

		hosts := lists.Where(d.hosts, func(h *testhost.Host) bool { return c.On(h.Name) })
		if c.Node != "" && len(hosts) != len(c.Nodes()) {
			return fmt.Errorf("a step is for %s, which names no host: %s", c.Node, c.Run)
		}
		if _, err := d.TypeStep(ctx, c, hosts, false); err != nil {
			return err
		}
	}
	return nil
}

// TypeStep runs one printed command on hosts, and returns the output of each. A command without a node runs at the desk.
func (d *Desk) TypeStep(ctx context.Context, c analyze.Command, hosts []*testhost.Host, isInTurn bool) ([]string, error) {
	if c.Node == "" && strings.HasPrefix(c.Run, "lastwrite repair ") {
		return nil, d.repairAndSend(ctx, c)
	}
	if c.Node == "" {
		return nil, d.Run(ctx, c.Run)
	}

	together := max(len(hosts), 1)
	if isInTurn || strings.Contains(c.Why, "one node after another") {
		together = 1
	}

	inPrintedOrder := slices.SortedStableFunc(slices.Values(hosts), func(a, b *testhost.Host) int {
		return slices.Index(c.Nodes(), a.Name) - slices.Index(c.Nodes(), b.Name)
	})
	outputs := make([]string, len(hosts))
	for group := range slices.Chunk(inPrintedOrder, together) {
		err := testhost.Each(group, func(h *testhost.Host) (err error) {
			outputs[slices.Index(hosts, h)], err = d.typeCommand(ctx, h, c)
			return err
		})
		if err != nil {
			return nil, err
		}
	}
	return outputs, nil
}

// typeCommand runs one command. An operator repeats a check that fails while the server is still starting.
func (d *Desk) typeCommand(ctx context.Context, h *testhost.Host, c analyze.Command) (out string, err error) {
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	if strings.HasPrefix(c.Run, "lastwrite repair ") {
		if err := d.prepareRepair(ctx, h, c); err != nil {
			return "", err
		}
	}
	attempt := func(ctx context.Context) (err error) {
		out, err = d.Enter(ctx, h, c.Run)
		d.Record(h.Name + "# " + c.Run + "\n" + out)
		return err
	}
	if c.Check {
		err = testhost.Retry(ctx, commandTimeout, attempt)
		return out, err
	}

	err = attempt(ctx)
	if err != nil && ctx.Err() != nil {
		return "", errors.Join(ErrTimeUp, err)
	}
	return out, err
}
