package cowsql_test

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// TestLoneMemberWaits: whoever belongs to a cluster waits for the others, whatever is
// left of its own directory.
func TestLoneMemberWaits(t *testing.T) {
	list := func(roles ...int) *fstest.MapFile {
		var out []byte
		for i, role := range roles {
			out = fmt.Appendf(out, "- Address: %s\n  ID: %d\n  Role: %d\n", address(i+1), id(i+1), role)
		}
		return file(out)
	}
	own := healthy(3)
	unknown := healthy(3)
	delete(unknown, "info.yaml")
	delete(unknown, "cluster.yaml")
	for _, tt := range []struct {
		name, missing string
		dir           fstest.MapFS
	}{
		{"a spare", "10.0.0.1:9000 and 10.0.0.2:9000", fstest.MapFS{
			"metadata1": file(raftlog.Metadata{Version: 1, Term: 1}.Encode()), "info.yaml": own["info.yaml"], "cluster.yaml": list(0, 0, 2),
		}},
		{"its log is gone", "10.0.0.1:9000 and 10.0.0.2:9000", fstest.MapFS{
			"metadata1": own["metadata1"], "info.yaml": own["info.yaml"], "cluster.yaml": list(0, 0, 0),
		}},
		{"it waits to join", "10.0.0.1:9000", fstest.MapFS{
			"info.yaml": own["info.yaml"], "cluster.yaml": file([]byte("- Address: 10.0.0.1:9000\n  ID: 0\n  Role: 0\n")), "join": file(nil),
		}},
		{"nothing tells which member it is", "2 members", unknown},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := judge(t, map[string]fstest.MapFS{"n3": tt.dir})
			a := answer.Answer(&c, []string{"n3"}, "", false)
			assert.Equal(t, analyze.Wait, a.Kind)
			assert.Regexp(t, "^Do not start anything yet: (members? )?"+tt.missing+` (was|were) not provided and may be ahead\.`, a.Headline)
			assert.Contains(t, a.Headline, "10.0.0.1:9000")
			assert.False(t, a.Loses.Known)
		})
	}
}
