package repair

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

func TestEveryPathOfAStepStaysInside(t *testing.T) {
	for name, change := range map[string]func(*analyze.Step){
		"":              func(*analyze.Step) {},
		"file":          func(s *analyze.Step) { s.File = "../a" },
		"length":        func(s *analyze.Step) { s.Parts[0].Length = -2 },
		"member's file": func(s *analyze.Step) { s.Members[0].File = "/a" },
		"member's node": func(s *analyze.Step) { s.Members[0].Node = ".." },
	} {
		s := analyze.Step{
			File: "a", Parts: []analyze.Part{{Node: "n1", File: "127.0.0.1:9001/a"}},
			Members: []analyze.Member{{Node: "n1", File: "a", Name: "a"}, {Data: []byte("x"), Name: "b"}},
		}
		change(&s)
		assert.Equal(t, name == "", file(s).validate() == nil, name)
	}
}

func TestPartOfOneNode(t *testing.T) {
	own := []analyze.Step{{Op: analyze.Copy, Node: "n1", File: "."}, {Op: analyze.LeaveOut, Node: "n1", File: "b"}}
	f := file(append(own, analyze.Step{Op: analyze.LeaveOut, Node: "n2", File: "."})...)
	assert.Equal(t, own, f.Only("n1").Plan.Steps)
	assert.Empty(t, f.Only("n2").Plan.Steps)
}

func TestNoPlanWritesAnEmptyDatabase(t *testing.T) {
	isRefused := func(embeds bool, op analyze.StepOp, parts ...analyze.Part) bool {
		_, err := New("", analyze.Cluster{}, analyze.Plan{EmbedsDatabase: embeds, Steps: []analyze.Step{{Op: op, File: "a", Parts: parts}}}, nil)
		return err != nil
	}
	assert.True(t, isRefused(true, analyze.Write, analyze.Part{}))
	assert.False(t, isRefused(true, analyze.Write, analyze.Part{Data: []byte("x")}))
	assert.False(t, isRefused(true, analyze.Write))
	assert.False(t, isRefused(true, analyze.Copy, analyze.Part{}))
	assert.False(t, isRefused(false, analyze.Write, analyze.Part{}))
}

func TestOnlyUnusedClutterIsDropped(t *testing.T) {
	f := file(analyze.Step{Op: analyze.Cut, File: "._a", Parts: []analyze.Part{{Node: "n1", File: "._a"}}})
	kept := []Digest{{Node: "n1", File: "._a"}, {Node: "n1", File: "b"}}
	f.Inputs = append([]Digest{{Node: "n1", File: "._c"}}, kept...)
	f.dropClutter()
	assert.Equal(t, kept, f.Inputs)
}

func TestIsPlan(t *testing.T) {
	assert.True(t, IsPlan(strings.NewReader(`{"schema": "lastwrite.plan/9"}`)))
	assert.False(t, IsPlan(strings.NewReader(`{"schema": "lastwrite.report/1"}`)))
}
