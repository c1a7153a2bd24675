//go:build trials

package life

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var walksGuide = flag.Bool("guide", false, "walk the procedures of TASSTA's guide for two Galera nodes and an arbitrator; -only selects among them")

// A procedure is one scenario of the guide.
type procedure struct {
	name   string
	outage func()
	steps  func() []guideStep // once the hosts have booted
	// isDeadEnd says that the steps leave no cluster.
	isDeadEnd bool
}

// A guideStep is one instruction, with what an answer has to say before it.
type guideStep struct {
	on      *host
	command string
	// isExpected reports whether an answer continues with this step, or names its harm.
	isExpected func(a analyze.Answer) bool
}

// TestGuide walks each procedure as it is written, and asks after every step. That is the control. It then
// repeats the outage for each step, and follows the answer instead of that step.
func TestGuide(t *testing.T) {
	if !*walksGuide {
		t.Skip("the guide is walked only with -guide")
	}
	if missing := testhost.MissingForImages(); missing != "" {
		t.Skip("missing prerequisite: " + missing)
	}

	const seedWithArbitrator = 1
	g := newCutLife(t, newRun(t), "galera", seedWithArbitrator, 0).database.(*cutGalera)
	g.isDurable = true

	for _, p := range g.procedures() {
		if regexp.MustCompile(*only).MatchString(p.name) && !t.Failed() {
			g.walk(p)
		}
	}
}

func (g *cutGalera) procedures() []procedure {
	lion, brother, arbitrator := g.members[0], g.members[1], g.auxiliary[0]
	stopArbitrator := func() { g.on(arbitrator, "systemctl stop garb") }
	fixed := func(steps ...guideStep) func() []guideStep { return func() []guideStep { return steps } }
	startArbitrator := guideStep{arbitrator, "systemctl start garb", mentions("systemctl start garb", arbitrator)}

	// The guide expects the quorum to return with the peers too, which is what a plan for all three hosts relies on.
	promote := guideStep{lion, resetQuorum, func(a analyze.Answer) bool {
		return mentions("pc.bootstrap", lion)(a) || starts(brother)(a)
	}}
	restartSurvivor := guideStep{lion, "systemctl restart --no-block mariadb && sleep 45", func(a analyze.Answer) bool {
		return slices.ContainsFunc(a.Never, func(c analyze.Command) bool { return strings.Contains(c.Why, "restart "+lion.Name) })
	}}
	startInVain := guideStep{brother, "systemctl start --no-block mariadb && sleep 20", starts(brother)}

	// The guide omits the flag, which no node has after a crash, or if the arbitrator has stopped last. After a crash it says
	// pc.bootstrap, but no server runs that could take the statement, and a start with that option hangs.
	const bootstrapNode = "sed -i '/^safe_to_bootstrap/s/0/1/' " + hostDataDir + "/grastate.dat && galera_new_cluster"
	afterCrash := func() []guideStep {
		newest, other := g.byPosition()
		return []guideStep{
			{lion, "galera_recovery", starts(newest)}, {brother, "galera_recovery", starts(newest)},
			{newest, bootstrapNode, starts(newest)}, startOf(other), startArbitrator,
		}
	}
	afterShutdown := func() []guideStep {
		newest, other := g.byPosition()
		return []guideStep{{newest, bootstrapNode, mentions("galera_new_cluster", newest)}, startOf(other), startArbitrator}
	}

	return []procedure{
		{name: "one node disappears", outage: func() { g.cut(lion) }, steps: fixed(startOf(lion))},
		{name: "two disappear: pc.bootstrap", outage: func() { g.cut(brother, arbitrator) }, steps: fixed(promote, startOf(brother), startArbitrator)},
		{name: "two disappear: restart", outage: func() { g.cut(brother, arbitrator) }, steps: fixed(restartSurvivor, startInVain), isDeadEnd: true},
		{name: "all crash", outage: func() { g.cut(lion, brother, arbitrator) }, steps: afterCrash},
		{name: "one node stops", outage: func() { g.stop(brother) }, steps: fixed(startOf(brother))},
		{name: "two stop", outage: func() { g.stop(brother); stopArbitrator() }, steps: fixed(startOf(brother), startArbitrator)},
		{name: "all stop", outage: func() { g.stop(lion, brother); stopArbitrator() }, steps: afterShutdown},
	}
}

func startOf(h *host) guideStep { return guideStep{h, "systemctl start mariadb", starts(h)} }

// starts returns the test that an answer starts the server of a host, in whatever way.
func starts(h *host) func(analyze.Answer) bool {
	return func(a analyze.Answer) bool {
		return mentions("systemctl start", h)(a) || mentions("galera_new_cluster", h)(a)
	}
}

// mentions returns the test that an answer has a command for a host.
func mentions(text string, h *host) func(analyze.Answer) bool {
	return func(a analyze.Answer) bool {
		return slices.ContainsFunc(slices.Concat(a.Now, a.Then), func(c analyze.Command) bool { return c.On(h.Name) && strings.Contains(c.Run, text) })
	}
}

// byPosition returns the two nodes in the order of the positions that their servers read.
func (g *cutGalera) byPosition() (newest, other *host) {
	first, isKnown := g.measurePosition(g.members[0])
	second, isAlsoKnown := g.measurePosition(g.members[1])
	require.True(g, isKnown && isAlsoKnown)

	if second > first {
		return g.members[1], g.members[0]
	}
	return g.members[0], g.members[1]
}

// walk runs the control of a procedure, and then leaves it at each of its steps.
func (g *cutGalera) walk(p procedure) {
	steps := g.cause(p, "the control")
	for _, step := range steps {
		g.askBefore(step)
		g.on(step.on, step.command)
	}
	if p.isDeadEnd {
		for _, h := range g.members {
			assert.Error(g, h.Run(g.ctx, "mariadb -e 'SELECT 1 FROM shop.writes LIMIT 1'"), "the guide has worked on %s", h.Name)
		}
		g.followAnswer()
	} else {
		require.NoError(g, g.awaitService(g.members))
		require.Empty(g, clusters.Missing(g.acknowledged(), g.checkTables(g.members)), "the control has lost writes")
		g.requireHealthy()
	}

	for done := range steps {
		if g.Failed() {
			return
		}
		for _, step := range g.cause(p, fmt.Sprintf("the answer after %d steps", done))[:done] {
			g.on(step.on, step.command)
		}
		g.followAnswer()
	}
}

// cause brings about the outage of a procedure under load, boots the hosts, and returns its steps.
func (g *cutGalera) cause(p procedure, purpose string) []guideStep {
	g.notef("PROCEDURE %s: %s", p.name, purpose)
	stop := g.startCutLoad(g.members)
	p.outage()
	stop()

	off := lists.Where(g.allHosts(), func(h *host) bool { return !h.IsOn() })
	g.bootAfterCut(off...)
	if len(off) > 0 && len(off) < len(g.allHosts()) {
		pause(g.ctx, 15*time.Second) // until the survivor has dropped them
	}
	return p.steps()
}

// askBefore requires an answer that fits the next step, and that undoes none of the earlier ones.
func (g *cutGalera) askBefore(next guideStep) {
	r := g.survey()
	g.tally("answers between the steps")
	if !next.isExpected(r.Answer) {
		g.violatef("an answer that leaves the guide", "before %q on %s: %s", next.command, next.on.Name, r.Answer.Headline)
	}

	for _, h := range g.members {
		isUp := h.Run(g.ctx, "systemctl --quiet is-active mariadb") == nil
		if isUp && mentions("systemctl stop", h)(r.Answer) || r.Plans[0].FateOf(h.Name).IsReplaced() {
			g.violatef("an answer that undoes the guide's steps", "it stops or empties %s: %s", h.Name, r.Answer.Headline)
		}
	}
}

// followAnswer recovers the cluster as the program says, by typed steps and by script in turn. No control has lost an acknowledged write.
func (g *cutGalera) followAnswer() {
	g.number++
	g.useScript = g.number%2 == 0
	assert.Empty(g, g.recover(truth{present: g.members, keepsPlainSentence: true}), "acknowledged writes are missing")
	g.tally("answers that were followed")
}
