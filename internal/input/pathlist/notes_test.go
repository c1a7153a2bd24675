package pathlist_test

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
)

func TestSeverity(t *testing.T) {
	result := &pipeline.Result{Clusters: []analyze.Cluster{{Nodes: []*analyze.Node{{Path: "t.zip/db1.tar.gz/var/lib/mysql"}}}}}
	assert.Equal(t, analyze.Error, pathlist.Severity("t.zip/db10.rar", result))
	assert.Equal(t, analyze.Info, pathlist.Severity("t.zip/db1.rar", result), "another copy of a node that was read")
	assert.Equal(t, analyze.Info, pathlist.Severity("t.zip/db.rar", result))
	assert.Equal(t, analyze.Info, pathlist.Severity("t.zip/db20260101.rar", result))
	assert.Equal(t, analyze.Info, pathlist.Severity("t.zip/screenshots.rar", result))
	result.Clusters[0].Verdict.Missing = []string{"10.0.0.3"}
	assert.Equal(t, analyze.Warning, pathlist.Severity("t.zip/screenshots.rar", result))
}
