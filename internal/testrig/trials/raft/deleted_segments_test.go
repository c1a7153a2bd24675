//go:build trials

package raft

import (
	"flag"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var deletions = flag.Int("deleted", 0, "number of single servers that run after their rejected segments were deleted")

// TestDeletedSegments: the daemon runs on a malformed database, and db.bin is the last good copy. The operator
// collects, plans and runs the script, and stops the daemon only as told. All profiles of db.bin must come back,
// and --previous must confirm that.
func TestDeletedSegments(t *testing.T) {
	runSites(t, *deletions, func(uint64) int { return 1 }, func(s *site) {
		p := &past{site: s}
		desk, err := operator.NewDesk(p.scratch, p.program, func(text string) { p.Log(text) })
		require.NoError(p, err)
		require.NoError(p, desk.Connect(p.Context(), p.cluster.Hosts()))

		control, status := desk.Shell(p.Context(), "lastwrite collect --ssh "+p.first.Name+" --out control")
		require.Zero(p, status, control)
		require.Equal(p, analyze.Fine, p.answer("control").Answer.Kind)

		dumped := p.runOnDeletedSegments()
		if p.seed%2 == 0 {
			p.stopByTheStepsOfACopy()
		} else {
			p.stopAsTold(p.collectAndPlan(desk, "incident"))
		}
		p.collectAndPlan(desk, "incident-stopped")
		_, status = desk.Shell(p.Context(), "sh incident-stopped.sh --yes")
		require.Zero(p, status)

		served, err := p.cluster.Profiles(p.Context(), p.first)
		require.NoError(p, err)
		assert.Empty(p, clusters.Missing(dumped, served))
		p.notef("%d profiles are served; db.bin had %d", len(served), len(dumped))

		desk.Shell(p.Context(), "lastwrite collect --ssh "+p.first.Name+" --out after") // its status is that of the answer
		check := p.answer("after", "--previous", "incident-stopped").Incident.Recovery
		assert.True(p, check.Confirmed, check.Text)

		p.createProfiles(1)
		p.run(stopUnits, startAndWait, stopUnits)
		p.archive("recovered.tar")
		after := p.answer("recovered.tar")
		assert.Empty(p, errorFindings([]analyze.Cluster{after}))
		assert.NotEqual(p, analyze.Choose, after.Answer.Kind)
	})
}

func (p *past) createProfiles(count int) {
	for range count {
		require.NoError(p, p.cluster.CreateProfile(p.Context(), p.first))
	}
}

// runOnDeletedSegments starts a crashed daemon without the closed segments of a run. It returns the profiles in db.bin.
func (p *past) runOnDeletedSegments() []string {
	p.createProfiles(1100) // enough for a snapshot

	// Depending on the pages that are missing, the daemon crashes instead.
	for range 4 {
		dumped, segments := p.crashAfterARun()
		p.run("cp -aT " + databaseDir + " /root/intact")
		for _, segment := range segments {
			require.NoError(p, os.Remove(segment))
		}
		p.run("systemctl reset-failed; systemctl start --no-block incus.service; rm -f /root/up",
			"incus admin waitready --timeout=15 && touch /root/up || true")
		if _, err := os.Stat(p.first.Path("/root/up")); err == nil {
			served, err := p.cluster.Profiles(p.Context(), p.first)
			p.notef("the daemon runs, and lists %d of %d profiles (error: %v)", len(served), len(dumped), err)
			return dumped
		}

		log, _ := p.first.Output(p.Context(), "journalctl -o cat | tail -n 15") // it only explains
		p.notef("the daemon does not start: %s", log)
		p.run(killDaemon, "rm -r "+databaseDir+" && mv /root/intact "+databaseDir, startAndWait)
	}
	require.FailNow(p, "the outage did not arise")
	return nil
}

// crashAfterARun kills the daemon soon after a clean restart. It returns the profiles in db.bin, and the segments of the run before.
func (p *past) crashAfterARun() (dumped, segments []string) {
	p.run(stopUnits)
	earlier := len(p.segments())
	p.run(startAndWait)
	p.createProfiles(30 + p.random.IntN(100))
	dumped, err := p.cluster.Profiles(p.Context(), p.first)
	require.NoError(p, err)

	p.run(stopUnits, startAndWait)

	// Incus 6 reads all profiles at its start, and would fail. These writes take new pages for another table.
	for range 3 {
		acl := map[string]any{"name": fmt.Sprint("acl", p.random.Uint32()), "description": strings.Repeat("x", 6000)}
		require.NoError(p, p.cluster.Request(p.Context(), p.first, http.MethodPost, "/1.0/network-acls", acl, nil))
	}
	p.run(killDaemon)
	return dumped, p.segments()[earlier:]
}

// collectAndPlan returns what plan has printed.
func (p *past) collectAndPlan(desk *operator.Desk, name string) string {
	desk.Shell(p.Context(), "lastwrite collect --data --ssh "+p.first.Name+" --out "+name) // its status is that of the answer
	out, _ := desk.Shell(p.Context(), "lastwrite plan "+name+" -o "+name+".sh")            // it may refuse
	return out
}

// stopByTheStepsOfACopy types the stop of a plan that does not know that the daemon runs. It does so again after
// a start, when db.bin is malformed.
func (p *past) stopByTheStepsOfACopy() {
	p.archive("server1.tar")
	stop := lists.First(p.answer("server1.tar").Answer.Now, func(c analyze.Command) bool { return c.Does == "stop the service" })
	require.NotEmpty(p, stop.Run)
	p.run(stop.Run, startAndWait, stop.Run)
}

var demandedStop = regexp.MustCompile(`as\s+root\s+on\s+\S+:\n(?:lastwrite: )?(.*)`)

// stopAsTold runs the stop that plan has demanded, twice. Without one, it follows the answer for a serving daemon.
func (p *past) stopAsTold(refusal string) {
	if stop := demandedStop.FindStringSubmatch(refusal); stop != nil {
		p.totals["stops that plan demanded"]++
		p.run(stop[1], stop[1])
		return
	}

	commands := lists.Where(p.answer("incident").Answer.Now, func(c analyze.Command) bool { return c.Task() == "" })
	p.totals["stops after the answer's steps"]++
	require.NoError(p, p.follow(analyze.Answer{Now: commands}))
	p.run(stopUnits)
}
