//go:build unix

package answer

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Whichever pods serve, the stop and the start of the others leave them in the stateful set.
func TestNoStepScalesAServingPodAway(t *testing.T) {
	const kubectl = `kubectl() { case $* in
		*whenScaled*) echo Retain ;; get*) echo "$now" ;; *dry-run*) echo "$6" | tr -cd 0-9 | cut -c 1 ;; patch* | scale*) echo "$*" ;; esac; }
`
	for _, test := range []struct {
		serving, others, now string
		op                   recovery.Op
		first, count         int // of the pods afterwards; no pods for a refusal
	}{
		{"1", "0 2", "+3", recovery.Stop, 1, 1},
		{"0 1", "2", "+3", recovery.Stop, 0, 2},
		{"1 2", "0", "0+3", recovery.Stop, 1, 2},
		{"0 2", "1", "+3", recovery.Stop, 0, 0},
		{"0", "1", "+3", recovery.Stop, 0, 0}, // db-2 was not analyzed
		{"1", "0 2", "1+1", recovery.Start, 0, 3},
		{"1 2", "0", "1+2", recovery.Start, 0, 3},
		{"0 2", "1", "+5", recovery.Start, 0, 5},
	} {
		pods := func(ordinals string) []*recovery.Host {
			return lists.Map(strings.Fields(ordinals), func(n string) *recovery.Host { return recovery.NewHost("db-"+n, "mariadb", "data-db-"+n, "", "") })
		}
		commands := recovery.CommandsOf(recovery.Each(pods(test.others), recovery.Action{Op: test.op}), recovery.Session{Survivors: pods(test.serving)})
		require.Len(t, commands, 1, test)

		out, err := exec.CommandContext(t.Context(), "sh", "-c", kubectl+"now="+test.now+"\n"+recovery.Pasted(commands...)).Output()
		if test.count == 0 {
			require.Error(t, err, test)
			assert.NotContains(t, string(out), "replicas", test)
			continue
		}
		assert.Equal(t, "patch sts db --type=merge -p "+recovery.Object{"spec": recovery.PodRange(test.first, test.count)}.String()+"\n", string(out), test)
	}
}

func TestPacemakerStopsOnlyTheJoiner(t *testing.T) {
	joiner, serving := recovery.NewHost("n1", "mariadb", "n1", "pacemaker", ""), recovery.NewHost("n2", "mariadb", "n2", "pacemaker", "")
	commands := recovery.CommandsOf([]recovery.Action{{Op: recovery.Stop, Host: joiner}, {Op: recovery.Start, Host: joiner}}, recovery.Session{Survivors: []*recovery.Host{serving}})

	require.Len(t, commands, 2)
	assert.Contains(t, commands[0].Run, "crm_resource --ban")
	assert.Contains(t, commands[1].Run, "crm_resource --clear")
}
