package galera

import (
	"fmt"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const (
	notePrefix  = "2030-03-01  4:00:00 0 [Note] "
	errorPrefix = "2030-03-01  4:00:00 0 [ERROR] "
	startLine   = notePrefix + "Starting MariaDB 10.11.19 source revision 1 as process 7\n"
)

// askedInVain gives a node the files and the log of a request for a state transfer without a donor. The log continues with later.
func askedInVain(t *testing.T, m maker, later ...string) maker {
	log := unansweredRequest(m, fmt.Sprintf("%s:%d", m.Engine.UUID, m.Engine.Seqno))
	for _, line := range later {
		log += notePrefix + line + "\n"
	}
	return joinerWithLog(t, m, log)
}

func unansweredRequest(m maker, localState string) string {
	return startLine + notePrefix + "WSREP: State transfer required:\n" +
		fmt.Sprintf("\tGroup state: %s:9999\n\tLocal state: %s\n", m.Engine.UUID, localState) +
		notePrefix + "WSREP: Member 1.0 (a) requested state transfer from '*any*', but it is impossible to select State Transfer donor: " +
		"Resource temporarily unavailable\n"
}

func joinerWithLog(t *testing.T, m maker, log string) maker {
	dir := fstest.MapFS{"error.log": {Data: []byte(log)}, "grastate.dat": {}, "ibdata1": {}, "ib_logfile0": {}}
	m.Node.Observed = analyzetest.Nodes{"n": dir}.Run(t, []analyze.System{System{}}, analyze.Options{})[0].Nodes[0].Observed
	m.SST = "sst_in_progress"
	return m.state(zero, -1, false)
}

func TestJoinersWithoutADonorKeepTheirData(t *testing.T) {
	planOf := func(change func(maker) maker) analyze.Plan {
		return judged(t, analyze.Options{}, lists.Map(crashedTogether(t), change)...)[0].Plans[0]
	}
	p := planOf(func(m maker) maker { return askedInVain(t, m) })
	assert.Equal(t, "n1", p.Base)
	assert.True(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool {
		return c.On("n1") && slices.Contains(c.Spec.Object.Files, "/var/lib/mysql/sst_in_progress")
	}))
	assert.Empty(t, planOf(func(m maker) maker { return askedInVain(t, m, "WSREP: Shifting PRIMARY -> JOINER (TO: 9999)") }).Base)
	assert.Empty(t, planOf(func(m maker) maker { return askedInVain(t, m).with(func(m *state.Model) { m.Engine.Seqno = 9999 }) }).Base, "the log is cut short")
}

// An arbitrator can be behind a node. That node aborts, and asks with the zero UUID at its next start.
func TestJoinerThatWasAheadOfTheArbitratorKeepsItsData(t *testing.T) {
	for factor, base := range map[int64]string{1: "n1", 10: ""} {
		nodes := lists.Map(crashedTogether(t), func(m maker) maker {
			abort := startLine + errorPrefix + fmt.Sprintf("WSREP: Reversing history: %d -> 1, this member has applied 8 more events "+
				"than the primary component.Data loss is possible. Must abort.\n", m.Engine.Seqno*factor) + errorPrefix + "Aborting\n"
			return joinerWithLog(t, m, abort+unansweredRequest(m, "00000000-0000-0000-0000-000000000000:-1"))
		})
		assert.Equal(t, base, judged(t, analyze.Options{}, nodes...)[0].Plans[0].Base)
	}
}
