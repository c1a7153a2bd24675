package galera

import (
	"fmt"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

const notePrefix = "2030-03-01  4:00:00 0 [Note] "

// askedInVain gives a node the files and the log of a request for a state transfer without a donor. The log continues with later.
func askedInVain(t *testing.T, m maker, later ...string) maker {
	log := notePrefix + "Starting MariaDB 10.11.19 source revision 1 as process 7\n" + notePrefix + "WSREP: State transfer required:\n" +
		fmt.Sprintf("\tGroup state: %s:9999\n\tLocal state: %[1]s:%d\n", m.Engine.UUID, m.Engine.Seqno) +
		notePrefix + "WSREP: Member 1.0 (a) requested state transfer from '*any*', but it is impossible to select State Transfer donor: " +
		"Resource temporarily unavailable\n"
	for _, line := range later {
		log += notePrefix + line + "\n"
	}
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
		return c.On("n1") && slices.Contains(c.Work.Files, "/var/lib/mysql/sst_in_progress")
	}))
	assert.Empty(t, planOf(func(m maker) maker { return askedInVain(t, m, "WSREP: Shifting PRIMARY -> JOINER (TO: 9999)") }).Base)
	assert.Empty(t, planOf(func(m maker) maker { return askedInVain(t, m).with(func(m *model) { m.Engine.Seqno = 9999 }) }).Base, "the log is cut short")
}
