//go:build trials

package raft

import (
	"os"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// meetDamage damages a closed segment, and starts the daemon on it. That fails, or drops the segment and serves.
func (p *past) meetDamage() {
	segments := p.segments()
	victim := segments[len(segments)-1-pick(p.random, 0, 0, 0, 1)]
	content, err := os.ReadFile(victim)
	require.NoError(p, err)
	switch at := len(content)/8 + p.random.IntN(len(content)*3/4); p.draw("damage", "zeroed end", "zeroed end", "overwritten bytes", "truncated segment") {
	case "zeroed end":
		clear(content[at:])
	case "overwritten bytes":
		copy(content[at:], "damaged sector")
	default:
		content = content[:at]
	}
	require.NoError(p, os.WriteFile(victim, content, 0o600))
	delete(p.sources, "log")
	p.run("systemctl reset-failed; systemctl start --no-block incus.service; rm -f /root/up; incus admin waitready --timeout=30 && touch /root/up || true")
	if _, err := os.Stat(p.first.Path("/root/up")); err != nil {
		p.draw("the daemon", "refused to start")
		p.run(killDaemon + " || true")
		return
	}
	switch p.draw("the daemon", "served, and was stopped", "served, and was killed", "still serves", "still serves") {
	case "served, and was stopped":
		p.stopCleanly()
	case "served, and was killed":
		p.run(killDaemon)
	default:
		p.askWhileServing()
	}
}

// askWhileServing runs the commands that the answer has for the running daemon, and stops it. No source is given up: db.bin has to survive that stop.
func (p *past) askWhileServing() {
	p.archive("server1.tar")
	c := p.answer("server1.tar", "--running", "server1")
	if len(clusters.Missing(p.instances, p.served(p.first))) > 0 {
		assert.NotEqual(p, analyze.Fine, c.Answer.Kind, "the running daemon lacks an instance")
		assert.NotEqual(p, analyze.LosesNothing, c.Answer.Loses.Kind, "the running daemon lacks an instance")
	}
	if commands := lists.Where(c.Answer.Now, func(c analyze.Command) bool { return c.Task() == "" }); c.Answer.Kind == analyze.Wait && len(commands) > 0 {
		p.totals["copies before the stop"]++
		require.NoError(p, p.follow(analyze.Answer{Now: commands}))
	}
	p.run(stopUnits)
}
