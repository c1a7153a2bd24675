package galera

import (
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func freeSpace(bytes uint64) func(*state.Model) {
	return func(m *state.Model) {
		m.Node.Observed.Facts = &nodestate.Facts{Storage: &nodestate.Storage{Path: "/var/lib/mysql", Bytes: 1 << 40, FreeBytes: bytes}}
	}
}

func replying(isFrozen bool, values map[string]string) func(*state.Model) {
	return func(m *state.Model) {
		reply := &nodestate.Reply{State: nodestate.Serving, Frozen: isFrozen, Values: map[string]string{"wsrep_cluster_status": "Primary"}}
		maps.Copy(reply.Values, values)
		m.Node.Observed.Facts.Reply = reply
	}
}

func servingTogether(t *testing.T) []maker {
	return lists.Map(crashedTogether(t), func(m maker) maker {
		return m.with(running(analyze.StateServing)).with(freeSpace(1 << 30)).with(replying(false, nil))
	})
}

func TestHealthyMeansThatAllCanCommit(t *testing.T) {
	requested := map[string]string{"wsrep_flow_control_requested": "true"}
	changingSchema := func(m *state.Model) {
		replying(true, requested)(m)
		m.Node.Observed.Facts.Reply.ChangesSchema = true
	}
	for name, tt := range map[string]struct {
		change func(n []maker)
		cause  string
	}{
		"a short pause":                  {func(n []maker) { n[1].with(replying(false, requested)) }, ""},
		"a growing redo log":             {func(n []maker) { n[1].Engine.Beyond = &innodb.Beyond{Mtrs: 23, Seqno: 30} }, ""},
		"a full disk":                    {func(n []maker) { n[1].Node.Observed.Facts.Storage.FreeBytes = 0 }, "n2"},
		"no inodes":                      {func(n []maker) { n[2].Node.Observed.Facts.Storage.Inodes = 99 }, "n3"},
		"a schema change":                {func(n []maker) { n[0].with(replying(true, nil)); n[1].with(changingSchema) }, ""},
		"a schema change fills the disk": {func(n []maker) { n[1].with(changingSchema).Node.Observed.Facts.Storage.FreeBytes = 0 }, "n2"},
		"a lock beside a schema change":  {func(n []maker) { n[0].with(replying(true, requested)); n[1].with(changingSchema) }, "n1"},
		"a blocked applier":              {func(n []maker) { n[0].with(replying(true, nil)); n[1].with(replying(true, requested)) }, "n2"},
	} {
		n := servingTogether(t)
		tt.change(n)
		c := judged(t, analyze.Options{}, n...)[0]
		assert.Equal(t, tt.cause == "", c.Plans[0].Kind == analyze.Fine, name)
		assert.Equal(t, tt.cause, lists.First(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWG183" }).Node, name)
		assert.Empty(t, c.Plans[0].Commands, name)
		assert.Empty(t, c.Plans[0].Unproven, name)
	}
}
