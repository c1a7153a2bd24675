package harms

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const anyNode = "*"

// script returns the commands for a node, one on each line.
func script(commands []command, node string) string {
	var lines []string
	for _, c := range commands {
		if node == anyNode || slices.Contains(strings.Split(c.Node, ", "), node) {
			lines = append(lines, c.Run)
		}
	}
	return strings.Join(lines, "\n")
}

func (r *result) steps(node string) string {
	return script(slices.Concat(r.Answer.Now, r.Answer.Then), node)
}

func runs(node, pattern string) check {
	return func(t *testing.T, r *result) { assert.Regexp(t, pattern, r.steps(node), node) }
}

func neverRuns(node, pattern string) check {
	return func(t *testing.T, r *result) { assert.NotRegexp(t, "(?m)"+pattern, r.steps(node), node) }
}

// alwaysStops requires the stop of a node, and no check on it that lets the operator skip that. Only its explanation would show it.
func alwaysStops(node string) check {
	return func(t *testing.T, r *result) {
		runs(node, `systemctl stop`)(t, r)
		for _, c := range r.Answer.Now {
			assert.False(t, strings.Contains(c.Node, node) && strings.Contains(c.Why, "skip"), c.Why)
		}
	}
}

func forbids(node, pattern string) check {
	return func(t *testing.T, r *result) { assert.Regexp(t, pattern, script(r.Answer.Never, node), node) }
}

func neverWritesSeqno(node string, seqno int) check {
	return neverRuns(node, fmt.Sprintf(`seqno: +%d\b`, seqno))
}

func savesSeqno(nodes ...string) check {
	return func(t *testing.T, r *result) {
		for _, node := range nodes {
			runs(node, `sed .*s/\^seqno:`)(t, r)
		}
	}
}

// runsOnlyAfter requires the guard earlier in every command that has the action.
func runsOnlyAfter(action, guard string) check {
	return func(t *testing.T, r *result) {
		require.Contains(t, r.steps(anyNode), action)
		for _, line := range strings.Split(r.steps(anyNode), "\n") {
			if before, _, found := strings.Cut(line, action); found {
				assert.Contains(t, before, guard)
			}
		}
	}
}

// runsBetween requires a match of pattern between the first match of from and the next match of to.
// It also searches the explanations, where a query names the column to wait for.
func runsBetween(from, pattern, to string) check {
	return func(t *testing.T, r *result) {
		steps := fmt.Sprint(r.Answer.Now, r.Answer.Then)
		between := regexp.MustCompile(`(?s)` + from + `.*?` + to).FindString(steps)
		assert.Regexp(t, pattern, between)
	}
}

// emptiesFirst requires that no node is emptied before this one, which would then be its donor.
func emptiesFirst(node string) check {
	return func(t *testing.T, r *result) {
		commands := slices.Concat(r.Answer.Now, r.Answer.Then)
		first := slices.IndexFunc(commands, func(c command) bool { return strings.Contains(c.Run, "before-recovery") })
		require.NotEqual(t, -1, first)
		assert.Equal(t, node, commands[first].Node)
	}
}

// beginsOn requires that the first command is for one of the nodes.
func beginsOn(nodes ...string) check {
	return func(t *testing.T, r *result) {
		t.Helper()
		assert.Contains(t, nodes, r.Plans[0].Commands[0].Node)
	}
}

func cannotUndo(step int) check {
	return func(t *testing.T, r *result) {
		t.Helper()
		assert.Equal(t, step, r.Plans[0].Procedure.NoReturn)
	}
}
