package starts

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

var errOutdated = errors.New("a step asks for a new analysis")

func (c command) isTask() bool { return (&analyze.Command{Run: c.Run}).Task() != "" }

// follow types the commands of the first plan, and removes the cause where the plan leaves that to the operator.
// The victim must rejoin, and the other servers must keep running.
func (tr *trial) follow(a *answer, f fault, removeCause func()) error {
	tr.onPeers("systemctl show -p MainPID $unit >/run/server-before")
	if !f.isDamage && !slices.ContainsFunc(a.commands(), command.isTask) {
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
		if c.isTask() {
			removeCause()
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
