package manticore_test

import (
	"testing"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/manticore"
)

func TestEffectContract(t *testing.T) {
	system := manticore.System{}
	crashed := plantest.Read(t, system, analyzetest.Memory(three(posts(1, 30, nil), posts(2, 30, nil), posts(3, 12, nil))), analyze.Options{})
	serving := analyzetest.Memory(three(inView(1, 30, 1, 2), inView(2, 30, 1, 2), inView(3, 9, 1, 2, 3)))
	unlisted := three(posts(1, 30, nil), posts(2, 30, nil), posts(3, 12, nil))
	for _, files := range unlisted {
		files[data+"/manticore.json"].Data = nil
	}
	plantest.AssertContract(t, plantest.Family{System: system, AddCheck: manticore.AddCheck, Equals: crashed, Cases: map[string]plantest.Case{
		"bootstrap":     crashed,
		"standalone":    plantest.Read(t, system, analyzetest.Nodes{"n1": standalone(30)}, analyze.Options{}),
		"rebuild":       plantest.Read(t, system, analyzetest.Memory(unlisted), analyze.Options{}),
		"force-primary": plantest.Read(t, system, serving, analyze.Options{Running: []string{"n1", "n2"}}),
		"join":          plantest.Read(t, system, serving, analyze.Options{Running: []string{"n1", "n2"}}),
	}})
}
