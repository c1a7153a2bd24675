package conclude

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestOnlyInstalledFilesNeedANewCopy(t *testing.T) {
	serving, damaged := &analyze.Node{Name: "n1"}, &analyze.Node{Name: "n2"}
	serving.Observed.Running, serving.Observed.Opened = true, true
	copyTo := func(target, source string) analyze.Step {
		return analyze.Step{Op: analyze.Copy, Node: target, File: "file", Parts: []analyze.Part{{Node: source, File: "file"}}}
	}

	for name, test := range map[string]struct {
		steps []analyze.Step
		want  []string
	}{
		"from the serving node":      {[]analyze.Step{copyTo("n2", "n1")}, []string{"n1"}},
		"from its own files":         {[]analyze.Step{copyTo("n2", "n2")}, nil},
		"beside an uninstalled copy": {[]analyze.Step{copyTo("n1", "n1"), copyTo("n2", "n2")}, nil},
	} {
		install := analyze.Command{Node: "n2", Spec: step.Step{Object: step.Object{Takes: "n2/file"}}, Work: &analyze.Work{}}
		plan := &analyze.Plan{Steps: test.steps, Commands: []analyze.Command{install}}
		result := &pipeline.Result{Clusters: []analyze.Cluster{{Nodes: []*analyze.Node{serving, damaged}}}}
		assert.ElementsMatch(t, test.want, (&Analysis{Result: result}).runningSources(&result.Clusters[0], plan), name)
	}
}
