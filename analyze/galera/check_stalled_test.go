package galera

import (
	"maps"
	"slices"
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
	showing := func(values map[string]string, a nodestate.Activity) func(*state.Model) {
		return func(m *state.Model) {
			replying(true, values)(m)
			m.Node.Observed.Facts.Reply.Activity = &a
		}
	}
	desynced := map[string]string{"wsrep_local_state_comment": "Donor/Desynced"}
	ofClient := nodestate.Activity{SchemaChange: &nodestate.SchemaChange{Kind: "ALTER TABLE", Seconds: 40}}
	changingSchema := showing(nil, nodestate.Activity{SchemaChange: &nodestate.SchemaChange{Kind: "ALTER TABLE", Seconds: 40, IsReplicated: true}})
	behindLock := nodestate.Activity{WaitingWrites: 3, WaitSeconds: 9, Lock: nodestate.GlobalLock}

	for name, tt := range map[string]struct {
		change func(n []maker)
		cause  string
	}{
		"a short pause":                  {func(n []maker) { n[1].with(replying(false, requested)) }, ""},
		"a growing redo log":             {func(n []maker) { n[1].Engine.Beyond = &innodb.Beyond{Mtrs: 23, Seqno: 30} }, ""},
		"a full disk":                    {func(n []maker) { n[1].Node.Observed.Facts.Storage.FreeBytes = 0 }, "n2"},
		"no inodes":                      {func(n []maker) { n[2].Node.Observed.Facts.Storage.Inodes = 99 }, "n3"},
		"a schema change":                {func(n []maker) { n[0].with(replying(true, nil)); n[1].with(changingSchema) }, "n2"},
		"one that holds nothing":         {func(n []maker) { n[1].with(showing(nil, ofClient)) }, ""},
		"one with a write set":           {func(n []maker) { n[1].with(showing(map[string]string{"wsrep_last_committed": "3"}, ofClient)) }, "n2"},
		"a rolling schema change":        {func(n []maker) { n[1].with(showing(desynced, ofClient)) }, ""},
		"clients behind a lock":          {func(n []maker) { n[2].with(showing(desynced, behindLock)) }, "n3"},
		"one large commit":               {func(n []maker) { n[2].with(showing(nil, nodestate.Activity{WaitingWrites: 1})) }, ""},
		"commits that hang":              {func(n []maker) { n[2].with(showing(nil, nodestate.Activity{WaitingWrites: 5})) }, "n3"},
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

func TestASchemaChangeForbidsRestarts(t *testing.T) {
	n := servingTogether(t)
	n[1].with(replying(true, nil)).Node.Observed.Facts.Reply.ChangesSchema = true // as a bundle of 0.36.0 has it

	c := judged(t, analyze.Options{}, n...)[0]
	assert.Contains(t, c.Plans[0].Never[0].Why, "stop or restart any node")
}

func TestOnlyAStoppedReplicaIsReported(t *testing.T) {
	for source, isStopped := range map[nodestate.Source]bool{
		{IsReceiving: true, IsApplying: true}: false, {IsApplying: true, Error: 1236}: true, {IsReceiving: true}: true,
	} {
		replica := replicaWith(t, source)
		c := judged(t, analyze.Options{}, append(servingTogether(t), replica)...)[0]
		assert.Equal(t, isStopped, slices.Contains(findingIDs(c, "r"), "LWG209"), "%+v", source)
	}
}

func replicaWith(t *testing.T, source nodestate.Source) maker {
	replica := node(t, "r", 1, writes("common", 5)).with(neverJoined).with(withSource).with(running(analyze.StateServing))
	replica.Node.Observed.Facts = &nodestate.Facts{Reply: &nodestate.Reply{Alone: true, Sources: []nodestate.Source{source}}}
	return replica
}

func TestOnlySeparateComponentsAreWritingSides(t *testing.T) {
	for size, want := range map[string]int{"1": 2, "2": 1} { // of one component, the nodes have joined across their fork
		common := slices.Concat(members("n1", "n2"), writes("w", 20))
		nodes := lists.Map([]string{"n1", "n2"}, func(name string) maker {
			return node(t, name, 1, common, writes(name, 2)).with(running(analyze.StateServing)).with(freeSpace(1 << 30)).
				with(replying(false, map[string]string{"wsrep_cluster_size": size}))
		})
		assert.Len(t, judged(t, analyze.Options{}, nodes...)[0].WritingSides, want, size)
	}
}
