package wesql

import (
	"bytes"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestDeepRunChecksPages(t *testing.T) {
	nodes, _ := analyzetest.Case(t, "wesql", "single-node-default-config-kill9")
	server := nodes.Load(t)["node1"]
	plain := maps.Clone(server)
	maps.DeleteFunc(plain, func(name string, _ *fstest.MapFile) bool {
		return strings.Contains(name, "bin") || strings.Contains(name, "smartengine")
	})
	for _, dir := range []fstest.MapFS{server, plain} {
		damaged := func() []analyze.Finding {
			c := analyzetest.Nodes{"n1": dir}.Run(t, []analyze.System{System{}}, analyze.Options{Deep: true})[0]
			assert.NotEmpty(t, c.Nodes[0].Checked)
			return lists.Where(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWW140" })
		}
		assert.Empty(t, damaged())
		dir["ibdata1"] = &fstest.MapFile{Data: bytes.Clone(dir["ibdata1"].Data)}
		dir["ibdata1"].Data[2<<14+999] ^= 1
		assert.Len(t, damaged(), 1)
	}
}
