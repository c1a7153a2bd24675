//go:build trials

package starts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	answers "github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var errOutdated = errors.New("a step asks for a new analysis")

func (c command) isTask() bool { return (&analyze.Command{Run: c.Run}).Task() != "" }

// removesCause reports whether a step asks the operator to, or corrects the injected option itself.
func (c command) removesCause() bool { return c.isTask() || strings.Contains(c.Run, "/90-local.cnf") }

// follow types the steps, and removes the cause where the plan leaves that to the operator.
// The victim must rejoin, and the other servers must keep running.
func (tr *trial) follow(a *answer, f fault, removeCause func()) error {
	tr.onPeers("systemctl show -p MainPID $unit >/run/server-before")
	if !f.isDamage && !slices.ContainsFunc(a.commands(), command.removesCause) {
		removeCause()
	}
	err := tr.typeCommands(a, removeCause)
	if errors.Is(err, errOutdated) { // the unit's own restarts change the node
		tr.Log(err)
		tr.totals["steps: analyzed again"]++
		err = tr.typeCommands(tr.collect("again"), removeCause)
	}
	if !f.isDamage {
		removeCause()
	}
	tr.onPeers("systemctl show -p MainPID $unit | cmp - /run/server-before")
	if err == nil && !tr.isServing(joinTimeout) {
		return errors.New("the steps did not bring the member back")
	}
	return err
}

// typeCommands stops at the first command that fails.
func (tr *trial) typeCommands(a *answer, removeCause func()) error {
	for _, c := range a.commands() {
		switch {
		case c.Run == answers.SendPlan().Run:
			tr.sendPlan()
			continue
		case c.isTask():
			if removeCause(); strings.Contains(c.Run, "collect and analyze again") {
				return errOutdated
			}
			continue
		case c.Node == "" && strings.HasPrefix(c.Run, "lastwrite "):
			if out, status := tr.lastwrite(strings.Fields(c.Run)[1:]...); status > 1 {
				return fmt.Errorf("%s: exit status %d\n%s", c.Run, status, out)
			}
			continue
		}
		hosts := []*testhost.Host{tr.victim()}
		if c.Node != "" {
			var err error
			if hosts, err = tr.cluster.Named(lists.Map(strings.Split(c.Node, ", "), hostOf)...); err != nil {
				return err
			}
		}
		for _, h := range hosts {
			ctx, cancel := context.WithTimeout(tr.Context(), 2*joinTimeout)
			out, err := h.Command(ctx, c.Run).CombinedOutput()
			cancel()
			if err == nil {
				continue
			}
			if strings.Contains(string(out), "analyze again") {
				err = errOutdated
			}
			return fmt.Errorf("%s: %s\n%.300s: %w", h.Name, c.Run, out, err)
		}
	}
	return nil
}

// sendPlan copies PLAN.json and the program to the victim.
func (tr *trial) sendPlan() {
	for from, to := range map[string]string{filepath.Join(tr.dir, "PLAN.json"): "PLAN.json", tr.program: "/usr/bin/lastwrite"} {
		file, err := os.Open(from)
		require.NoError(tr, err)
		install := tr.victim().Command(tr.Context(), "rm -rf OUT && cat >"+to+" && chmod 755 "+to)
		install.Stdin = file
		require.NoError(tr, errors.Join(install.Run(), file.Close()))
	}
}
