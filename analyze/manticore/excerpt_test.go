package manticore

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

func TestExcerpts(t *testing.T) {
	state := func(seqno string) []byte {
		return []byte("# GALERA saved state\nversion: 2.1\nuuid:    d39fb555-e609-11f1-8cfd-e2fe157f0c5e\nseqno:   " + seqno + "\nsafe_to_bootstrap: 0\n")
	}
	n1 := &analyze.Excerpt{Name: "n1", Path: "n1/var/lib/manticore", State: state("41")}
	n2 := &analyze.Excerpt{Name: "n2", Path: "n2/var/lib/manticore", State: state("44")}
	require.True(t, System{}.Recognises(n1))
	c := System{}.JudgeExcerpts([]*analyze.Excerpt{n1, n2}, analyze.Options{})[0]
	assert.Regexp(t, `^Only if these 2 are all nodes of the cluster, .* bootstrap n2\.`, c.Plans[0].Title)
	n2.State = bytes.Replace(n2.State, []byte("bootstrap: 0"), []byte("bootstrap: 1"), 1)
	c = System{}.JudgeExcerpts([]*analyze.Excerpt{n1, n2}, analyze.Options{})[0]
	assert.Regexp(t, `^n2 stopped last, at seqno 44: bootstrap`, c.Plans[0].Title)
	assert.Equal(t, []string{"n2"}, c.Verdict.MostRecent)
	n2.State = bytes.Replace(state("44"), []byte("d39fb555"), []byte("0368e650"), 1)
	c = System{}.JudgeExcerpts([]*analyze.Excerpt{n1, n2}, analyze.Options{})[0]
	assert.Contains(t, c.Plans[0].Title, "Do not start searchd yet", "seqnos of two histories don't compare")
	assert.True(t, System{}.Recognises(&analyze.Excerpt{Path: "paste.txt", Origin: "/var/lib/manticore/grastate", State: state("41")}))
	assert.True(t, System{}.Recognises(&analyze.Excerpt{Path: "paste.txt", State: []byte("# saved replication state\nversion: 2.1\n")}))
	n2.State = state("-1")
	c = System{}.JudgeExcerpts([]*analyze.Excerpt{n1, n2}, analyze.Options{})[0]
	assert.Contains(t, c.Plans[0].Title, "Do not start searchd yet", "a crashed node may be ahead")

	n1.State, n2.State = []byte("seqno: 41\n"), []byte("seqno: 44\n")
	c = System{}.JudgeExcerpts([]*analyze.Excerpt{n1, n2}, analyze.Options{})[0]
	assert.Equal(t, analyze.None, c.Nodes[1].Position.Bound, "a seqno without a state UUID is no position")

	list := listing.Parse([]byte("binlog\ngalera.cache\n-rw------- 1 root root 0 Nov 22 00:16 manticore.json\nstate.sql\nt1\n"))[0]
	c = System{}.JudgeExcerpts([]*analyze.Excerpt{{Name: "n3", Listing: list}}, analyze.Options{})[0]
	var ids []string
	for _, f := range c.Findings {
		ids = append(ids, f.ID)
	}
	assert.ElementsMatch(t, []string{"LWM002", "LWM005", "LWM060"}, ids)
}
