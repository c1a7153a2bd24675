//go:build trials

package life

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

func newStackRun(t *testing.T, outages int) *run {
	if outages == 0 {
		t.Skip("no outages were asked for")
	}
	return newRun(t)
}

// A stackOperator works on the first host of a Compose project or of a Kubernetes cluster, where docker and kubectl are.
type stackOperator struct {
	*testing.T
	*run
	cluster *clusters.Cluster
	targets string // the option of collect
	login   string // exports the password of root, if the containers lack it
}

func (o stackOperator) host() *testhost.Host { return o.cluster.Host(1) }

func (o stackOperator) desk() *operator.Desk {
	return operator.DeskOn(o.host(), func(text string) { o.Log(text) })
}

func (o stackOperator) installProgram() {
	require.NoError(o, testhost.Copy(o.ctx, o.program, o.host().Path("/usr/local/bin/lastwrite")))
}

const dockerVolumes = "/var/lib/docker/volumes"

// keepIfFailed keeps the operator's files, and the directory of the volumes on each host.
func (o stackOperator) keepIfFailed(volumes string) {
	for _, h := range o.cluster.Hosts() {
		if h.IsOn() {
			postmortem.KeepIfFailed(o, h.Path("/root"), h.Path(volumes))
		}
	}
}

// enter types a line, which has to succeed, and returns its output.
func (o stackOperator) enter(line string) string {
	o.Helper()
	out, status := o.desk().Shell(o.ctx, line)
	require.Zero(o, status, line)
	return out
}

// underLoad lets clients write before and between the events.
func (o stackOperator) underLoad(events ...func()) {
	ctx, cancel := context.WithCancel(o.ctx)
	defer cancel()
	done := make(chan error, 1)
	go func() { done <- o.cluster.Load(ctx) }()
	for _, event := range events {
		target := o.acknowledged() + 100
		require.Eventually(o, func() bool { return o.acknowledged() >= target }, 3*time.Minute, 200*time.Millisecond, "the clients cannot write")
		event()
	}
	cancel()
	require.NoError(o, <-done)
}

func (o stackOperator) acknowledged() int {
	ids, _ := o.cluster.Ledger.Read() // the last check reads it too
	return len(ids)
}

// collect writes a collection, and returns its first screen.
func (o stackOperator) collect(dir string) string {
	return o.enter(fmt.Sprintf("rm -rf %[2]s; lastwrite collect %[1]s --out %[2]s || [ $? = 1 ]", o.targets, dir))
}

// awaitAnswer collects again for as long as the answer is to wait for a start that is under way.
func (o stackOperator) awaitAnswer(dir string) analyze.Answer {
	for deadline := time.Now().Add(5 * time.Minute); ; o.enter("sleep 20") {
		o.collect(dir)
		text, err := o.host().Output(o.ctx, "lastwrite analyze "+dir+" -o json --fail-on=never")
		require.NoError(o, err)
		var report struct {
			Clusters []struct{ Answer analyze.Answer }
		}
		require.NoError(o, json.Unmarshal([]byte(text), &report))
		require.NotEmpty(o, report.Clusters)

		if a := report.Clusters[0].Answer; a.Kind != analyze.Wait || len(a.Now) > 0 || time.Now().After(deadline) {
			return a
		}
	}
}

// requireConfirmed fails unless a new collection raises no alarm, and confirms the recovery from the outage in dir.
func (o stackOperator) requireConfirmed(dir string) {
	o.collect("recovered")
	o.analyzeWithoutAlarm("recovered")

	c := o.analyzeWithoutAlarm("recovered --previous " + dir)
	o.Log(c.Incident.Summary)
	require.NotNil(o, c.Incident.Recovery)
	assert.True(o, c.Incident.Recovery.Confirmed, c.Incident.Recovery.Text)
}

// analyzeWithoutAlarm returns the first cluster of a report, and fails if its answer or a finding is alarming.
func (o stackOperator) analyzeWithoutAlarm(arguments string) recoveredCluster {
	text, err := o.host().Output(o.ctx, "lastwrite analyze "+arguments+" -o json --fail-on=never")
	require.NoError(o, err)

	var report struct{ Clusters []recoveredCluster }
	require.NoError(o, json.Unmarshal([]byte(text), &report))
	require.NotEmpty(o, report.Clusters)

	c := report.Clusters[0]
	assert.Empty(o, oracle.Alarm(c.Answer, c.Findings), arguments)
	return c
}

type recoveredCluster struct {
	Answer   analyze.Answer
	Findings []analyze.Finding
	Incident analyze.Incident
}

// planAndRun recovers with recover.sh. before runs once the script exists.
func (o stackOperator) planAndRun(dir, before string) {
	o.enter(fmt.Sprintf("rm -f %[1]s.sh; lastwrite plan %[1]s -o %[1]s.sh\n%s", dir, before))
	line := "sh " + dir + ".sh --yes"
	err := o.desk().RunScript(o.ctx, line)

	// The password is supplied only if the script asks for it.
	if err != nil && o.login != "" {
		require.Regexp(o, `export\s+MYSQL_PWD[^=]`, err.Error())
		o.Log("asked for the password; after a change:", strings.Contains(err.Error(), " by this script"))
		err = o.desk().RunScript(o.ctx, o.login+line)
	}
	require.NoError(o, err)
}

// pasteScreen pastes the printed blocks into one shell, up to the first that fails.
func (o stackOperator) pasteScreen(dir string) {
	blocks := printedBlocks(o.enter("lastwrite analyze " + dir + " --steps --fail-on=never"))
	require.NotEmpty(o, blocks)
	var session strings.Builder
	for i, block := range blocks {
		fmt.Fprintf(&session, "echo '--- block %d'\n%s\n[ $? = 0 ] || exit 1\n", i+1, block)
	}
	require.NoError(o, o.host().WriteFiles(map[string]string{"/root/typed.sh": session.String()}))
	o.enter(o.login + "bash typed.sh")
}

var (
	stepHeading = regexp.MustCompile(`^(\d+ +\S|First paste this)`)
	headingLine = regexp.MustCompile(`^   \S`)
)

// printedBlocks returns the functions, and the commands below the numbered headings of a screen.
func printedBlocks(screen string) (blocks []string) {
	isInStep := false
	isInBlock := false
	for line := range strings.SplitSeq(screen, "\n") {
		switch {
		case line == "", stepHeading.MatchString(line):
			isInStep = line != ""
			isInBlock = false
		case !isInStep, headingLine.MatchString(line):
			isInBlock = false
		case isInBlock:
			blocks[len(blocks)-1] += "\n" + line
		default:
			blocks = append(blocks, line)
			isInBlock = true
		}
	}
	return blocks
}

var rowCounts = regexp.MustCompile(`(?m)^\S+: (\d+) of (\d+) acknowledged writes are there$`)

// requireAllRows fails unless each of the three nodes has every acknowledged row.
func (o stackOperator) requireAllRows() {
	o.Helper()
	var report strings.Builder
	require.NoError(o, o.cluster.Report(o.ctx, &report))
	o.Log(report.String())
	counts := rowCounts.FindAllStringSubmatch(report.String(), -1)
	require.Len(o, counts, 3)
	for _, count := range counts {
		require.Equal(o, count[2], count[1], count[0])
		require.NotEqual(o, "0", count[2])
	}
}
