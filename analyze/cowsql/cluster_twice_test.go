package cowsql_test

import (
	"bytes"
	"maps"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// twofold returns node 1 with two versions of its last segment.
func twofold() fstest.MapFS {
	d := healthy(1)
	d["6-9"] = file(segment(transactions(1, 106, 4)...).Encode())
	return d
}

func TestEitherOfTwoSegmentsCanBeKept(t *testing.T) {
	in := analyzetest.Memory(map[string]fstest.MapFS{"n1": twofold()})
	in["n1"].(fstest.MapFS)[confSegment] = file(segment(change(1, voters(1))).Encode())
	c := in.Run(t, systems.All(), analyze.Options{})[0]
	require.False(t, c.Verdict.Decided)
	require.Len(t, c.Plans, 2)
	for i, want := range []struct{ keeps, aside string }{{"6-9", lastSegment}, {lastSegment, "6-9"}} {
		p := c.Plans[i]
		assert.Equal(t, "keep-"+want.keeps, p.ID)
		require.Len(t, p.Loses, 1)
		assert.Equal(t, uint64(4), p.Loses[0].Entries)
		assert.Contains(t, p.Loses[0].Text, want.aside)
		assert.True(t, bytes.Equal(in["n1"].(fstest.MapFS)[want.keeps].Data, analyzetest.CarryOut(t, p, in)["n1"][lastSegment].Data))
		assert.Contains(t, p.Commands[1].Run, want.aside+".before-recovery")
	}
}

func TestOtherMembersTellWhichSegmentCounts(t *testing.T) {
	in := analyzetest.Memory(map[string]fstest.MapFS{"n1": twofold(), "n2": healthy(2), "n3": healthy(3)})
	other := segment(transactions(1, 106, 4)...).Encode()
	for _, theirs := range []string{lastSegment, "6-9"} {
		if theirs == "6-9" {
			in["n2"].(fstest.MapFS)[lastSegment], in["n3"].(fstest.MapFS)[lastSegment] = file(other), file(other)
		}
		c := in.Run(t, systems.All(), analyze.Options{})[0]
		require.True(t, c.Verdict.Decided, c.Verdict.Reason)
		assert.Equal(t, []string{"n1", "n2", "n3"}, slices.Sorted(maps.Keys(reached(c, 9))))
		made := analyzetest.CarryOut(t, c.Plans[0], in)
		assert.True(t, bytes.Equal(made["n2"][lastSegment].Data, made["n1"][lastSegment].Data))
	}
}

// reached returns the nodes that hold all entries up to an index.
func reached(c analyze.Cluster, index uint64) map[string]bool {
	out := map[string]bool{}
	for _, n := range c.Nodes {
		if n.Position.Index == index {
			out[n.Name] = true
		}
	}
	return out
}

// A recovery that left nobody out wrote the configuration that counts: after it
// the members may be at other addresses.
func TestAddressesOfTheLastRecoveryCount(t *testing.T) {
	moved := voters(3)
	for i := range moved.Servers {
		moved.Servers[i].Address = "10.7.0" + moved.Servers[i].Address[6:]
	}
	d := healthy(1)
	d["0000000000000010-0000000000000010"] = file(segment(change(2, moved)).Encode())
	d["open-1"] = file(opened(transactions(3, 11, 2)...))
	d["metadata1"] = file(raftlog.Metadata{Version: 1, Term: 3}.Encode())
	c := analyzetest.Memory(map[string]fstest.MapFS{"n1": d}).Run(t, systems.All(), analyze.Options{Lost: []string{"10.7.0.2:9000", "10.7.0.3:9000"}})[0]
	require.NotEmpty(t, c.Plans)
	assert.Contains(t, c.Plans[0].Warnings[0], "10.7.0.2:9000 and 10.7.0.3:9000 are no longer")
	assert.Contains(t, c.Plans[0].Unproven, "10.7.0.2:9000 and 10.7.0.3:9000 may have been ahead", "a majority is gone")
}
