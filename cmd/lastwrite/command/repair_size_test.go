package command

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/repair"
)

func TestCopiedBytesCountEachCopy(t *testing.T) {
	f := &repair.File{Inputs: []repair.Digest{{Node: "n1", File: "a", Size: 100}}}
	whole := analyze.Part{Node: "n1", File: "a", Length: -1}
	f.Plan.Steps = []analyze.Step{{Parts: []analyze.Part{whole}}, {Parts: []analyze.Part{whole, {Node: "n1", File: "a", Offset: 10, Length: 5}}}}
	assert.EqualValues(t, 205, copiedBytes(f))
}

func TestLongRepairsOfferTheStepsInPlace(t *testing.T) {
	c := fixtures.Open(t, "galera", "all-killed-under-load")
	require.NotEmpty(t, analyseTest(t, []invocation.Argument{{Path: c.Dir}}).Result.Clusters[0].Plans[0].Repair)
	require.NoError(t, os.Truncate(filepath.Join(c.Node(t, "node3").Path, "t/a0.ibd"), longRead))
	a := analyseTest(t, []invocation.Argument{{Path: c.Dir}})
	p := &a.Result.Clusters[0].Plans[0]
	assert.Empty(t, p.Repair, "the report does not offer the copies")

	announced := func(bytes int64) string {
		var text strings.Builder
		announceCopies(a, invocation.Env{Stderr: &text}, p, bytes, "out")
		return text.String()
	}

	assert.Empty(t, announced(longRead-1))
	assert.Contains(t, announced(24<<30), "24 GiB")
	assert.Contains(t, announced(24<<30), p.See)
	p.Restored = true
	assert.NotContains(t, announced(24<<30), p.See)
}
