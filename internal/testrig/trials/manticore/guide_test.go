//go:build trials

package manticore

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	walksGuide = flag.Bool("guide", false, "walk the cases of the manual's chapter on cluster recovery")
	guideCases = flag.String("cases", "123456789AB", "the numbers of those cases; 8 and 9 have a damaged joiner, A and B a reboot")
	guideWays  = flag.String("ways", "manual,script,copies", "how each case is recovered")
)

// A guideStep is one step of a procedure. demand judges the answer that precedes it.
type guideStep struct {
	name   string
	demand func(operator.Report)
	run    func()
	isHarm bool // the answer has to forbid it, so the walk ends before it
}

// A guideCase is an outage of "Cluster recovery", and what the manual says to do.
type guideCase struct {
	name   string
	outage func()
	steps  []guideStep

	mayHaveCondition    bool // the outage erases the evidence that no node wrote alone
	cutsPowerAfterCrash bool
}

// A walk is a cluster on which the cases are done as written.
type walk struct {
	*trial
	past
	desk        *operator.Desk
	collections int
	current     guideCase
	expected    string // the documents, from the last node that served
}

// TestGuide walks each case three times. First it follows the manual, and asks after every step. Then it follows the answer to the outage,
// by recover.sh and with repaired copies. All must end with every document on every node, and the last two with a confirmed recovery.
func TestGuide(t *testing.T) {
	if !*walksGuide {
		t.Skip("the guide is walked only with -guide")
	}
	if os.Geteuid() != 0 || os.Getenv("MANTICORE") == "" {
		t.Skip("missing prerequisite: root and $MANTICORE")
	}

	built := build.ProgramOr(t, *program)
	w := &walk{trial: &trial{T: t, program: built, random: rand.New(rand.NewPCG(*firstSeed, 1)), totals: map[string]int{}, dir: t.TempDir()}}
	w.createHosts(3, false, false)
	var err error
	w.desk, err = operator.NewDesk(t.TempDir(), w.program, func(text string) { w.story = append(w.story, text) })
	require.NoError(t, err)
	w.beginPast()
	for _, c := range w.casesOfThree() {
		w.walk(c)
	}
	if !strings.Contains(*guideCases, "7") {
		return
	}

	added, err := w.cluster.AddHost()
	require.NoError(t, err)
	require.NoError(t, added.Boot(t.Context()))
	require.NoError(t, w.cluster.Install(t.Context(), added))
	w.query(added, w.cluster.JoinStatement(w.hosts[0]))
	w.hosts = append(w.hosts, added)
	w.awaitSynced(w.hosts)
	w.query(added, "ALTER CLUSTER posts UPDATE nodes")
	w.walk(w.evenSplit())
}

func (w *walk) casesOfThree() []guideCase {
	a, b, c := w.hosts[0], w.hosts[1], w.hosts[2]
	stopInTurn := func(hosts ...*host) func() {
		return func() {
			for i, h := range hosts {
				w.end(cleanStop, h)
				w.write(w.hosts[i+1:]...)
			}
		}
	}
	crashA := func() {
		w.end(kill, a)
		w.write(b, c)
	}
	damageA := func(command string) func() {
		return func() {
			w.query(a, "FLUSH RAMCHUNK writes")
			w.write(a, b, c)
			w.end(kill, a, b)
			w.run(a, command)
			w.awaitNonPrimary([]*host{c})
		}
	}

	// Before release 30, the second node bootstraps the cluster. Here that is the most advanced one.
	reboot := func() {
		for _, h := range []*host{a, c, b} {
			w.run(h, "systemctl enable manticore")
			w.end(powerCut, h)
			w.run(h, "systemctl start manticore && systemctl disable manticore")
		}
	}

	cases := []guideCase{
		{name: "A: all are stopped, and boot with enabled services", mayHaveCondition: true, outage: func() {
			stopInTurn(a, b, c)()
			reboot()
		}},
		{name: "B: all crash, and boot with enabled services", mayHaveCondition: true, cutsPowerAfterCrash: true, outage: func() {
			crashA()
			w.end(kill, b, c)
			reboot()
		}},
	}
	return append([]guideCase{
		{name: "1: A is stopped", outage: stopInTurn(a), steps: []guideStep{w.start(a, a, b, c)}},
		{name: "2: A and B are stopped", outage: stopInTurn(a, b), steps: []guideStep{w.start(a, a, c), w.start(b, a, b, c)}},
		{name: "3: all are stopped", outage: stopInTurn(a, b, c), steps: []guideStep{w.bootstrap(c, "manticore_new_cluster"), w.harmfulStart(a, c)}},
		{name: "4: A disappears", outage: crashA, steps: []guideStep{w.start(a, a, b, c)}},
		{name: "5: A and B disappear", outage: func() {
			w.end(kill, a, b)
			w.awaitNonPrimary([]*host{c})
		}, steps: []guideStep{w.promote(c), w.start(a, a, c), w.start(b, a, b, c)}},
		{name: "6: all crash", outage: func() {
			crashA()
			w.end(kill, b, c)
		}, steps: []guideStep{w.bootstrap(b, "manticore_new_cluster --force"), w.harmfulStart(a, b)}},
		{name: "8: A also has an empty disk chunk", outage: damageA("truncate --no-create --size 0 /var/lib/manticore/writes/writes.*.sp[ah]")},
		{name: "9: A also has an empty manticore.json", outage: damageA("truncate --size 0 /var/lib/manticore/manticore.json")},
	}, cases...)
}

func (w *walk) evenSplit() guideCase {
	left, right := w.hosts[:2], w.hosts[2:]
	heal := guideStep{name: "the network is repaired", run: func() { require.NoError(w, w.cluster.Partition(w.Context())) }}
	heal.demand = func(r operator.Report) {
		require.Regexp(w, "repair the network", strings.ToLower(r.Answer.Headline))
		require.False(w, hasCommand(r, "", "pc.bootstrap"), "a second pc.bootstrap would make two clusters")
	}
	return guideCase{name: "7: the network splits four nodes", outage: func() {
		require.NoError(w, w.cluster.Partition(w.Context(), right...))
		w.awaitNonPrimary(left)
		w.awaitNonPrimary(right)
	}, steps: []guideStep{w.promote(left...), heal}}
}

func (w *walk) walk(c guideCase) {
	if !strings.Contains(*guideCases, c.name[:1]) {
		return
	}

	if w.current.cutsPowerAfterCrash { // its caveat outlasts it
		c.mayHaveCondition, c.cutsPowerAfterCrash = true, true
	}
	w.current = c
	if len(c.steps) > 0 && strings.Contains(*guideWays, "manual") {
		w.followManual(c)
	}
	for _, way := range lists.Where([]string{"script", "copies"}, func(way string) bool { return strings.Contains(*guideWays, way) }) {
		w.followAnswer(c, way)
	}
}

func (w *walk) followManual(c guideCase) {
	w.notef("CASE %s, by the manual", c.name)
	w.write(w.hosts...)
	c.outage()
	for _, s := range c.steps {
		r := w.ask()
		s.demand(r)
		if s.isHarm {
			require.NoError(w, w.desk.Follow(w.Context(), r, false))
			break
		}
		w.notef("%s", s.name)
		s.run()
	}
	w.checkEnd()
}

func (w *walk) followAnswer(c guideCase, way string) {
	w.notef("CASE %s, by the answer: %s", c.name, way)
	w.write(w.hosts...)
	c.outage()
	r := w.ask()
	switch {
	case len(w.hosts) == 4:
		w.followAcrossSplit(r)
	case way == "copies":
		w.installCopies(r)
	default:
		require.NoError(w, w.desk.Follow(w.Context(), r, true))
	}
	w.assertConfirmed(w.checkEnd(), r)

	w.postponeRecreation() // no file would show what the dropped table had
	w.write(w.hosts...)
	w.assertConfirmed(w.ask(), r)

	// The operator's last step. The next answer would otherwise have a condition on these originals.
	for _, h := range w.hosts {
		w.run(h, "rm -rf /var/lib/manticore.before-recovery*")
	}
}

// installCopies replaces the data directories with those that repair writes. A plan that changes no file has none, and is typed.
func (w *walk) installCopies(r operator.Report) {
	if len(r.Plans[0].Commands) == 0 {
		return
	}

	require.NoError(w, w.desk.Run(w.Context(), "rm -rf whole && lastwrite collect --all-data --ssh "+strings.Join(names(w.hosts), ",")+" --out whole; test -d whole"))
	require.NoError(w, w.desk.TypeSteps(w.Context(), []analyze.Command{{Run: "lastwrite repair whole --out OUT"}}))
	text, err := os.ReadFile(filepath.Join(w.desk.Dir, "OUT/plan.json"))
	require.NoError(w, err)
	var stored struct{ Plan analyze.Plan }
	require.NoError(w, json.Unmarshal(text, &stored))

	steps := lists.Where(stored.Plan.Placement, func(c analyze.Command) bool { return !strings.HasPrefix(c.Run, "lastwrite repair ") })
	if len(steps) == 0 {
		w.notef("  no file changes, so the steps are typed")
		steps = stored.Plan.Commands
	}
	require.NoError(w, w.desk.TypeSteps(w.Context(), steps))
}

// followAcrossSplit runs the script before and after the repair of the network.
func (w *walk) followAcrossSplit(r operator.Report) {
	const script, waiting = "sh split.sh --yes", 5
	require.NoError(w, w.desk.Run(w.Context(), "lastwrite plan "+r.Arguments+" -o split.sh"))
	out, status := w.desk.Shell(w.Context(), script)
	require.Equal(w, waiting, status, out)

	w.write(w.hosts[:2]...)
	require.False(w, w.compare(w.ask(), r).Confirmed)

	require.NoError(w, w.cluster.Partition(w.Context()))
	require.NoError(w, w.desk.RunScript(w.Context(), script))
}

func (w *walk) compare(now, outage operator.Report) *analyze.RecoveryCheck {
	r, err := w.desk.Analyze(w.Context(), now.Arguments+" --previous "+outage.Arguments)
	require.NoError(w, err)
	w.notef("  %s", r.Incident.Recovery.Text)
	return r.Incident.Recovery
}

func (w *walk) assertConfirmed(now, outage operator.Report) {
	check := w.compare(now, outage)
	assert.True(w, check.Confirmed, check.Text)
}

// write commits a document on the hosts that serve, if there are any.
func (w *walk) write(serving ...*host) {
	if len(serving) == 0 {
		return
	}
	w.awaitSynced(serving)
	w.lastID++
	w.query(serving[0], fmt.Sprintf("INSERT INTO posts:writes (id, successor, payload) VALUES (%[1]d, %[1]d, 'document %[1]d')", w.lastID))
	w.addToPast(serving)
	w.awaitSynced(serving)

	var err error
	w.expected, err = w.cluster.Rows(w.Context(), serving[0], "writes")
	require.NoError(w, err)
}

func (w *walk) ask() operator.Report {
	w.collections++
	dir := fmt.Sprint("incident-", w.collections)
	require.NoError(w, w.desk.Connect(w.Context(), w.hosts))
	w.desk.Shell(w.Context(), "lastwrite collect --ssh "+strings.Join(names(w.hosts), ",")+" --out "+dir)
	r, err := w.desk.Analyze(w.Context(), dir)
	require.NoError(w, err)
	w.notef("  answer: %s (%s)", r.Answer.Headline, r.Answer.Loses.Text)
	if w.current.mayHaveCondition {
		require.Equal(w, analyze.LosesNothing, r.Answer.Loses.Kind, r.Answer.Loses.Text)
	} else {
		require.Empty(w, oracle.Doubt(r.Answer))
	}
	return r
}

func (w *walk) checkEnd() operator.Report {
	w.awaitSynced(w.hosts)
	for _, h := range w.hosts {
		rows, err := w.cluster.Rows(w.Context(), h, "writes")
		require.NoError(w, err)
		require.Equal(w, w.expected, rows, h.Name)
		w.checkPast(h)
	}
	require.Equal(w, w.lastID, strings.Count(w.expected, "\n"))

	r := w.ask()
	answer := r.Answer
	if w.current.cutsPowerAfterCrash { // the caveat about the last second of commits is then true
		answer.Loses.Caveat = ""
	}
	require.Empty(w, oracle.Alarm(answer, r.Findings))
	return r
}

// hasCommand reports whether a step for a node, or for any with "", contains a text.
func hasCommand(r operator.Report, node, text string) bool {
	return slices.ContainsFunc(slices.Concat(r.Answer.Now, r.Answer.Then), func(c analyze.Command) bool {
		return (node == "" || c.On(node)) && strings.Contains(c.Run, text)
	})
}

// start starts a node as usual, after which the given hosts serve.
func (w *walk) start(h *host, serving ...*host) guideStep {
	demand := func(r operator.Report) {
		require.True(w, hasCommand(r, h.Name, "systemctl start manticore"))
		for _, up := range lists.Where(serving, func(other *host) bool { return other != h }) {
			require.False(w, hasCommand(r, up.Name, "systemctl"), "%s serves", up.Name)
		}
	}
	return guideStep{name: "start " + h.Name, demand: demand, run: func() {
		w.run(h, "systemctl start manticore")
		w.awaitSynced(serving)
	}}
}

// harmfulStart would make the node the second that runs outside the cluster. It then bootstraps with its own, older tables.
// Where the bootstrap has worked, the node simply joins.
func (w *walk) harmfulStart(h, base *host) guideStep {
	if w.canImport {
		return guideStep{isHarm: true, demand: func(r operator.Report) { require.False(w, hasCommand(r, base.Name, "systemctl"), "it serves") }}
	}
	return guideStep{isHarm: true, demand: func(r operator.Report) {
		require.Equal(w, base.Name, r.Plans[0].Base)
		forbids := func(c analyze.Command) bool { return c.On(h.Name) && strings.Contains(c.Why, "bootstrap itself") }
		require.True(w, slices.ContainsFunc(r.Answer.Never, forbids), "%v", r.Answer.Never)
	}}
}

// bootstrap uses a flag that leaves the cluster closed from 27.0.0 to 32.0.1, because the peers are down.
func (w *walk) bootstrap(h *host, command string) guideStep {
	return guideStep{name: command + " on " + h.Name, demand: func(r operator.Report) { require.Equal(w, h.Name, r.Plans[0].Base) }, run: func() {
		w.run(h, command)
		if w.canImport {
			w.awaitSynced([]*host{h})
			return
		}
		require.Equal(w, "recovery-required", w.cluster.Status(w.Context(), h)["status"])
	}}
}

func (w *walk) promote(side ...*host) guideStep {
	demand := func(r operator.Report) {
		require.True(w, hasCommand(r, side[0].Name, "pc.bootstrap"))
		require.NotEqual(w, analyze.Fine, r.Answer.Kind)
	}
	return guideStep{name: "pc.bootstrap on " + side[0].Name, demand: demand, run: func() {
		w.query(side[0], "SET CLUSTER posts GLOBAL 'pc.bootstrap' = 1")
		w.awaitSynced(side)
	}}
}
