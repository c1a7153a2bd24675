//go:build trials

package life

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// errNotTried is the outcome of a plan that differs from the executed one while servers are up: a clone has none of their memory.
var errNotTried = errors.New("its plan differs from the executed one, and could not be tried")

// An answer is the report of one route.
type answer struct {
	route string
	operator.Report
}

// An expectation is what the trial knows about an outage without lastwrite.
type expectation struct {
	acknowledged []string
	control      oracle.Contents
}

// hasPlan reports whether the answer can be followed without a decision or more evidence.
func (a answer) hasPlan() bool {
	return a.isFine() || len(a.Plans) > 0 && a.Plans[0].Base != "" && !slices.Contains([]analyze.AnswerKind{analyze.Choose, analyze.Wait, analyze.Restore}, a.Answer.Kind)
}

// isFine reports whether the answer is that there is nothing to recover. An intact Raft cluster is called fine too, but has to be started.
func (a answer) isFine() bool {
	hasSteps := len(a.Answer.Now)+len(a.Answer.Then) > 0
	return !hasSteps && (a.Answer.Kind == analyze.Fine || a.Answer.Kind == analyze.Begin)
}

// effect is equal for plans that do the same to the data of each node.
func (a answer) effect() string {
	if a.isFine() {
		return "none"
	}

	p := a.Plans[0]
	fates := lists.Map(p.Fates, func(f analyze.NodeFate) string { return fmt.Sprint(f) })
	slices.Sort(fates)
	if strings.HasPrefix(p.ID, "join-") { // it is named after any of the running nodes
		return fmt.Sprint("join", fates, len(p.Steps) > 0)
	}
	return fmt.Sprint(p.ID, p.Base, fates, len(p.Steps) > 0)
}

// gradeAnswers asks on every route. The routes take turns in recovering the cluster; the plan of another route is tried on a clone if it differs.
func (l *life) gradeAnswers() {
	// The control precedes the starts at boot, so it does not excuse what the servers lose in them.
	expected := l.runControl()
	l.family.startAtBoot()

	answers := l.askOnAllRoutes()
	positions := lists.Map(answers, l.family.checkPositions)
	outcomes := l.tryPlans(lists.Where(answers, answer.hasPlan), expected)
	l.count(l.familyName + ": graded outages")

	isAllPlain := true
	for i, a := range answers {
		outcome := positions[i]
		if outcome == nil && a.hasPlan() {
			outcome = outcomes[a.effect()]
		}

		grade, reason := gradeOf(a, outcome)
		l.count(gradeKey(l.familyName, a.route, grade))
		if l.known != "" {
			l.count(gradeKey(l.familyName, a.route, grade) + ", of which " + l.known)
		}
		l.notef("%s: %s: %s", a.route, grade, reason)
		assert.NotEqual(l, oracle.Wrong, grade, "outage %d, %s: %s", l.number, a.route, reason)
		isAllPlain = isAllPlain && grade == oracle.Plain
	}
	if !isAllPlain && !l.Failed() {
		l.keepEvidence()
	}
}

// askOnAllRoutes returns the answers in an order that changes with each outage.
func (l *life) askOnAllRoutes() (answers []answer) {
	require.NoError(l, l.desk.Connect(l.ctx, l.members))
	first := (int(l.seed%1e6) + l.number) % len(routes)
	inTurn := slices.Concat(routes[first:], routes[:first])

	stop := l.startClients()
	var arguments []string
	for i, r := range inTurn {
		arguments = append(arguments, r.gather(l, fmt.Sprint("evidence-", i+1)))
	}
	stop()

	for i, r := range inTurn {
		answers = append(answers, answer{r.name, l.analyze(arguments[i])})
	}
	return answers
}

func gradeOf(a answer, outcome error) (grade oracle.Grade, reason string) {
	switch doubt := oracle.Doubt(a.Answer); {
	case errors.Is(outcome, errNotTried):
		return oracle.Doubtful, outcome.Error()
	case outcome != nil:
		return oracle.Wrong, outcome.Error()
	case doubt != "":
		return oracle.Doubtful, doubt
	case !a.hasPlan():
		return oracle.Doubtful, "no plan: " + a.Answer.Headline
	}
	return oracle.Plain, a.Answer.Headline
}

// tryPlans returns the outcome of each distinct plan. The first one recovers the cluster itself, after the others have had their clones.
func (l *life) tryPlans(answers []answer, expected expectation) map[string]error {
	if len(answers) == 0 {
		l.countRecovery(byLastwrite, errors.New("no answer has a plan, so the guide recovers the cluster"))
		l.powerOff(l.members...)
		l.boot(l.members...)
		l.family.keepDown(l.members)
		require.NoError(l, l.family.recoverByGuide(l.members))
		require.NoError(l, l.family.awaitService(l.members))
		return nil
	}

	first := answers[0]
	outcomes := map[string]error{first.effect(): nil}
	hasRunningServers := len(l.runningMembers()) > 0 || slices.ContainsFunc(l.members, l.family.isStarting)
	for _, a := range answers[1:] {
		if _, isTried := outcomes[a.effect()]; isTried {
			continue
		}
		outcomes[a.effect()] = errNotTried
		if !hasRunningServers {
			l.withClones(func(clones []*host) { outcomes[a.effect()] = l.follow(a, clones, expected) })
		}
	}
	outcomes[first.effect()] = l.follow(first, l.members, expected)

	l.countRecovery(byLastwrite, outcomes[first.effect()])
	if first.isFine() {
		l.count(l.familyName + ": " + byLastwrite + ": outages without a step")
	}
	return outcomes
}

// follow executes an answer on hosts, and returns an error if they end worse than the control.
func (l *life) follow(a answer, hosts []*host, expected expectation) error {
	l.count(l.familyName + ": executed plans")
	require.NoError(l, l.desk.Connect(l.ctx, hosts))
	checkServers := l.family.watchRecovery(a, hosts)
	if !a.isFine() {
		if err := l.desk.Follow(l.ctx, a.Report, l.random.IntN(100) < *scriptShare); err != nil {
			return err
		}
	}

	if err := l.compare(hosts, expected); err != nil {
		return err
	}
	return checkServers()
}

// compare returns an error unless all hosts serve, with equal contents that are no worse than the control's.
func (l *life) compare(hosts []*host, expected expectation) error {
	err := l.family.awaitService(hosts)
	if err == nil {
		return l.compareRows(hosts, expected)
	}

	// That is wrong in any case. The rows tell how bad it is.
	return fmt.Errorf("%w; %v", err, cmp.Or(l.compareRows(hosts, expected), errors.New("all nodes have the control's rows")))
}

func (l *life) compareRows(hosts []*host, expected expectation) error {
	contents, err := l.readAll(hosts)
	if err != nil {
		return err
	}

	// Clients may have written since the control was cloned.
	if missing := contents.Lacks(l.acknowledged()); len(missing) > 0 {
		return fmt.Errorf("%d acknowledged writes are missing, such as %s", len(missing), missing[0])
	}
	return contents.CheckAgainst(expected.control, expected.acknowledged)
}

// readAll returns the contents of hosts, which must be equal.
func (l *life) readAll(hosts []*host) (oracle.Contents, error) {
	first, err := l.family.read(hosts[0])
	if err != nil {
		return first, err
	}
	for _, h := range hosts[1:] {
		other, err := l.family.read(h)
		if err != nil {
			return first, err
		}
		if err := first.CheckEqual(other); err != nil {
			return first, fmt.Errorf("%s and %s: %w", hosts[0].Name, h.Name, err)
		}
	}
	return first, nil
}

// withClones runs a function with freshly booted clones of the members.
func (l *life) withClones(use func(clones []*host)) {
	network, err := l.cluster.Clone(l.ctx, filepath.Join(l.dir, "clones"))
	defer func() { assert.NoError(l, network.Destroy()) }()
	require.NoError(l, err)

	clones, err := network.Named(names(l.members)...)
	require.NoError(l, err)
	require.NoError(l, testhost.Each(clones, func(h *host) error { return h.Boot(l.ctx) }))
	l.family.keepDown(clones)

	l.cloned++
	l.record(fmt.Sprint("on clones ", l.cloned))
	defer l.saveLogs(fmt.Sprint("clones-", l.cloned), clones)
	use(clones)
}
