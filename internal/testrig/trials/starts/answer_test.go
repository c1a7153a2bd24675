//go:build trials

package starts

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// An answer is the output of collect, with the parts of the JSON report that the trials check.
type answer struct {
	screen     string
	exitStatus int
	Clusters   []struct {
		Nodes []struct {
			Name   string
			Status nodeStatus
		}
		Answer struct{ Now, Then []command }
	}
}

type nodeStatus struct {
	State string
	Cause struct{ ID, Clause, Title, Finding string }
}

type command struct{ Node, Run string }

// hostOf returns the host of a node, whose name has a suffix if the host has several data directories.
func hostOf(node string) string {
	host, _, _ := strings.Cut(node, "-")
	return host
}

func (a *answer) status(node string) nodeStatus {
	for _, c := range a.Clusters {
		for _, n := range c.Nodes {
			if hostOf(n.Name) == node && n.Status.State != "" {
				return n.Status
			}
		}
	}
	return nodeStatus{}
}

// commands returns the steps on the screen.
func (a *answer) commands() (commands []command) {
	for _, c := range a.Clusters {
		commands = slices.Concat(commands, c.Answer.Now, c.Answer.Then)
	}
	return commands
}

// firstScreen returns the first 24 lines as one, in lower case.
func (a *answer) firstScreen() string {
	lines := strings.Split(strings.ToLower(a.screen), "\n")
	return strings.Join(strings.Fields(strings.Join(lines[:min(len(lines), 24)], " ")), " ")
}

type grade string

const (
	named  grade = "named"  // the cause has a correct ID, and is on the first screen
	quoted grade = "quoted" // no cause is claimed, and the first screen has the line that reveals it
	missed grade = "MISSED"
	wrong  grade = "WRONG" // another cause is claimed
)

// reveals reports whether the first screen has the evidence of a fault.
func (a *answer) reveals(f fault) bool {
	return regexp.MustCompile("(?i)" + f.evidence).MatchString(a.firstScreen())
}

func (a *answer) grade(node string, f fault) grade {
	cause := a.status(node).Cause
	description := strings.ToLower(cmp.Or(cause.Clause, cause.Title))
	hasEvidence := a.reveals(f)
	isCorrect := slices.Contains(strings.Fields(f.ids), cause.ID) || slices.Contains(strings.Fields(f.ids), cause.Finding)
	switch {
	case isCorrect && description != "" && strings.Contains(a.firstScreen(), description):
		return named
	case isCorrect && cause.Finding != "" && hasEvidence: // the finding has its own sentence
		return named
	case !isCorrect && cause.ID != "" && cause.ID != "unknown":
		return wrong
	case hasEvidence:
		return quoted
	}
	return missed
}

var intervention = regexp.MustCompile(`\b(stop|restart|p?kill|mv|rm|repair|galera_new_cluster)\b`)

// verifyNoAccusation returns an error if the answer names a cause or interferes with a server.
func (a *answer) verifyNoAccusation() error {
	if len(a.Clusters) != 1 {
		return fmt.Errorf("%d clusters:\n%s", len(a.Clusters), a.screen)
	}
	for _, n := range a.Clusters[0].Nodes {
		if n.Status.Cause.ID != "" {
			return fmt.Errorf("%s is accused of %s:\n%s", n.Name, n.Status.Cause.ID, a.screen)
		}
	}
	for _, c := range a.commands() {
		if intervention.MatchString(c.Run) {
			return fmt.Errorf("needless step %q:\n%s", c.Run, a.screen)
		}
	}
	return nil
}

func (a *answer) verifyHealthy() error {
	if a.exitStatus != 0 {
		return fmt.Errorf("exit status %d:\n%s", a.exitStatus, a.screen)
	}
	return a.verifyNoAccusation()
}

func TestGrade(t *testing.T) {
	f := fault{ids: "disk-full", evidence: "No space left"}
	for _, tt := range []struct {
		id, screen string
		want       grade
	}{
		{"disk-full", "n3 failed: the disk\n  is full", named},
		{"disk-full", strings.Repeat("\n", 24) + "the disk is full", missed},
		{"unknown", "write: no space left on device", quoted},
		{"port-in-use", "write: no space left on device", wrong},
		{"", "Start n3. Nothing is lost.", missed},
	} {
		a := &answer{screen: tt.screen}
		report := `{"clusters": [{"nodes": [{"name": "n3", "status": {"state": "failed", "cause": {"id": %q, "clause": "the disk is full"}}}]}]}`
		require.NoError(t, json.Unmarshal(fmt.Appendf(nil, report, tt.id), a))
		assert.Equal(t, tt.want, a.grade("n3", f), tt.screen)
		assert.Equal(t, tt.id == "", a.verifyHealthy() == nil, tt.screen)
	}
}
