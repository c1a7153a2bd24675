package manticore_test

import (
	"bytes"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/answer"
)

func TestTheRegistryOfAJoinerIsWrittenOnItsHost(t *testing.T) {
	const registry = data + "/manticore.json"
	for name, c := range map[string]struct {
		after, added string
		needsData    bool
	}{
		"an option":           {`"posts":{`, `"options":{"gcache.size":"4M"},`, false},
		"a secret option":     {`"posts":{`, `"options":{"socket.ssl_key":"/etc/key"},`, true},
		"a distributed table": {`"indexes":{`, `"all":{"type":"distributed","locals":["t1"]},`, true},
	} {
		in := three(posts(1, 30, nil), posts(2, 30, nil), posts(3, 20, nil))
		for _, files := range in {
			files[registry].Data = bytes.Replace(files[registry].Data, []byte(c.after), []byte(c.after+c.added), 1)
		}
		in["n3"][registry] = file("")

		p := one(t, in).Plans[0]
		require.Equal(t, c.needsData, answer.TakesCopies(&p), name)
		if !c.needsData {
			written := analyze.Gather(p.Commands, func(x analyze.Command) []string { return x.Spec.Object.Writes })
			require.Len(t, written, 1)
			assert.JSONEq(t, string(analyzetest.CarryOut(t, p, analyzetest.Memory(in))["n3"][registry].Data), written[0])
		}
	}
}

func TestTheDeadChunkOfAJoinerNeedsNoRepair(t *testing.T) {
	member := func(number int) fstest.MapFS {
		return posts(number, 30, func(n *node) { n.tables["t1"] = table{tid: 30, flushed: 20, documents: 20} })
	}

	p := one(t, three(member(1), member(2), without(member(3), t1+".0.sph"))).Plans[0]
	assert.Equal(t, analyze.FateReset, p.FateOf("n3"))
	assert.False(t, answer.TakesCopies(&p))
}
