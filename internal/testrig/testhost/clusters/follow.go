package clusters

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

const (
	// OutputDir is where a host receives the output of lastwrite repair. Commands run in its parent.
	OutputDir = "/root/OUT"

	commandTimeout = 10 * time.Minute
)

var (
	numberedCommand    = regexp.MustCompile(`^\s*\d+\. (?:on (?P<nodes>[^:]+): )?(?P<command>.+)`)
	functionDefinition = regexp.MustCompile(`^\w+\(\) [{(]`)
	stepHeading        = regexp.MustCompile(`^# Step \d+ on (?:this machine|([^(\n]+))`)
	comment            = regexp.MustCompile(`(?m)^#.*$`)
)

// A step is a printed command with the nodes on which it runs.
type step struct {
	nodes   []string
	command string
}

// parseBlocks returns the STEPS section of restore-notes.txt, without the checks for a cluster that is up.
func parseBlocks(section string) (steps []step) {
	for _, paragraph := range strings.Split(section, "\n\n")[1:] {
		if !strings.HasPrefix(paragraph, "#") {
			break
		}
		m := stepHeading.FindStringSubmatch(paragraph)
		for _, block := range comment.Split(paragraph, -1) {
			if block = strings.TrimSpace(block); block != "" && m != nil {
				steps = append(steps, step{nodeList(m[1]), block})
			}
		}
	}
	return steps
}

func nodeList(text string) []string {
	return strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == ' ' })
}

// parseSteps returns the blocks of restore-notes.txt, or the single lines of notes that have none.
func parseSteps(notes string) (steps []step) {
	if _, section, ok := strings.Cut(notes, "\nSTEPS"); ok {
		return parseBlocks(section)
	}
	isInSection := false
	for line := range strings.SplitSeq(notes, "\n") {
		switch m := numberedCommand.FindStringSubmatch(line); {
		case strings.HasPrefix(line, "COMMANDS"):
			isInSection = true
		case strings.HasPrefix(line, "OWNER"):
			isInSection = false
		case isInSection && m != nil:
			steps = append(steps, step{nodeList(m[1]), m[2]})
		}
	}
	return steps
}

// Follow reverts the hosts to the last Export, runs the commands in DIR/restore-notes.txt verbatim, and reports the result.
func (c *Cluster) Follow(ctx context.Context, dir string, w io.Writer) error {
	// All hosts are off before the first one boots: a restored host must not meet the previous attempt.
	if err := c.Revert(ctx); err != nil {
		return err
	}

	failures, err := c.RunNotes(ctx, dir, w)
	if err != nil {
		return err
	}
	fmt.Fprintf(w, "%d commands failed\n", failures)
	return c.Report(ctx, w)
}

// RunNotes delivers DIR to the hosts, runs the commands in its restore-notes.txt verbatim, and returns how many have failed.
func (c *Cluster) RunNotes(ctx context.Context, dir string, w io.Writer) (failures int, err error) {
	notes, err := os.ReadFile(filepath.Join(dir, "restore-notes.txt"))
	if err != nil {
		return 0, err
	}
	text := string(notes)
	if absolute, err := filepath.Abs(dir); err == nil && c.isSingleHost { // the steps for pods expect kubectl where repair ran
		text = strings.ReplaceAll(text, absolute+"/", OutputDir+"/")
	}
	steps := parseSteps(text)
	if len(steps) == 0 {
		return 0, fmt.Errorf("no commands in %s/restore-notes.txt", dir)
	}

	if err := testhost.Each(c.Hosts(), func(h *testhost.Host) error { return c.Deliver(ctx, dir, h) }); err != nil {
		return 0, err
	}
	if m, ok := c.product.(manager); ok {
		if err := m.resume(ctx); err != nil {
			return 0, err
		}
	}

	functions := ""
	for i, s := range steps {
		fmt.Fprintf(w, "step %d on %s: %s\n", i+1, strings.Join(s.nodes, ", "), s.command)
		failures += c.runStep(ctx, step{s.nodes, functions + s.command}, w)
		functions += leadingDefinitions(s.command) // an operator's shell would still have them
	}
	return failures, nil
}

// leadingDefinitions returns the functions that a block defines before its first command. Their bodies are indented.
func leadingDefinitions(block string) string {
	var definitions strings.Builder
	for line := range strings.Lines(block + "\n") {
		isContinued := definitions.Len() > 0 && strings.ContainsAny(line[:1], " \t})")
		if !isContinued && !functionDefinition.MatchString(line) {
			break
		}
		definitions.WriteString(line)
	}
	return definitions.String()
}

// Revert powers all hosts off and restores their state at the last Export.
func (c *Cluster) Revert(ctx context.Context) error {
	return testhost.Each(c.Hosts(), func(h *testhost.Host) error { return h.Restore(ctx) })
}

// Deliver boots a host and copies a directory to OutputDir, without the subdirectories for other hosts.
func (c *Cluster) Deliver(ctx context.Context, dir string, h *testhost.Host) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	if err := h.Boot(ctx); err != nil {
		return err
	}
	target := h.Path(OutputDir)
	if err := errors.Join(os.RemoveAll(target), os.Mkdir(target, 0o755)); err != nil {
		return err
	}
	if p, ok := c.product.(memoryKeeper); ok {
		err = p.restoreMemory(ctx, h)
	}
	for _, entry := range entries {
		if name := entry.Name(); name == h.Name || !slices.Contains(c.hostNames(), name) {
			err = errors.Join(err, testhost.Copy(ctx, filepath.Join(dir, name), filepath.Join(target, name)))
		}
	}
	return err
}

// runStep runs a command on all its hosts at once, and returns the number of failures.
func (c *Cluster) runStep(ctx context.Context, s step, w io.Writer) (failures int) {
	if len(s.nodes) == 0 || c.isSingleHost {
		s.nodes = c.hostNames()[:1]
	}
	var printing sync.Mutex
	var group sync.WaitGroup
	for _, node := range s.nodes {
		group.Go(func() {
			out, err := c.runCommand(ctx, node, s.command)
			printing.Lock()
			defer printing.Unlock()
			for line := range strings.Lines(out) {
				fmt.Fprintf(w, "  %s | %s\n", node, strings.TrimSuffix(line, "\n"))
			}
			if err != nil {
				failures++
				fmt.Fprintf(w, "  %s FAILED: %v\n", node, err)
			}
		})
	}
	group.Wait()
	return failures
}

func (c *Cluster) runCommand(ctx context.Context, node, command string) (string, error) {
	h, err := c.hostOf(node)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, commandTimeout)
	defer cancel()
	out, err := h.Command(ctx, command).CombinedOutput()
	if errors.Is(err, exec.ErrWaitDelay) { // the command left a background process
		err = nil
	}
	if waiter, ok := c.product.(startWaiter); ok && err == nil {
		err = waiter.awaitCommand(ctx, h, command)
	}
	return string(out), err
}
