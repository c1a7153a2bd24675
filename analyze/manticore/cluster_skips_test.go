package manticore_test

import (
	"fmt"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
)

// withRows returns a node whose binlog has one transaction for each letter. view lists its last Primary Component.
func withRows(number int, rows string, view ...int) fstest.MapFS {
	return posts(number, len(rows), func(n *node) {
		n.clusters[0].members = view
		n.clusters[0].memory = 9
		n.tables["t1"] = table{tid: len(rows), content: func(tid int) string { return fmt.Sprint("row ", rows[tid-1]) }}
	})
}

func TestSkippedTransactionsAreNoFork(t *testing.T) {
	const complete = "abcdefgh"
	together := []int{1, 2, 3}
	all := []string{"n1", "n2", "n3"}
	for name, tt := range map[string]struct {
		rows    string
		view    []int
		running []string
		isFork  bool
	}{
		"one gap":                         {"abfgh", together, all, false},
		"two gaps":                        {"abdegh", together, all, false},
		"read before its peers":           {"abef", together, all, false},
		"read after its peers":            {"abghijklm", together, all, false},
		"all have crashed since":          {"abfgh", together, nil, false},
		"a write of its own":              {"abXgh", together, all, true},
		"a write of its own after a gap":  {"abeXg", together, all, true},
		"another order":                   {"abfed", together, all, true},
		"later writes that no peer has":   {"abghi", together, nil, true},
		"the same rows on the other side": {"abfgh", []int{1}, all, true},
	} {
		t.Run(name, func(t *testing.T) {
			in := three(withRows(1, tt.rows, tt.view...), withRows(2, complete, together...), withRows(3, complete, together...))
			c := run(t, in, analyze.Options{Running: tt.running})[0]

			finds := func(id string) bool {
				return slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == id })
			}
			assert.Equal(t, tt.isFork, finds("LWM030"))
			assert.Equal(t, !tt.isFork, c.Verdict.Decided)
			if tt.isFork {
				return
			}

			assert.True(t, finds("LWM019"))
			assert.Equal(t, []string{"n2", "n3"}, c.Verdict.MostRecent)
			assert.Empty(t, c.Plans[0].Loses)
			if tt.running == nil {
				assert.Equal(t, analyze.FateReset, c.Plans[0].FateOf("n1"))
			} else {
				assert.Equal(t, "stop-n1", c.Plans[0].ID)
			}
		})
	}
}

func TestShortNodeHidesNoFork(t *testing.T) {
	in := three(withRows(1, "abfgh", 1, 2), withRows(2, "abcdefgh", 1, 2), withRows(3, "abXYZ", 3))
	c := one(t, in)
	assert.False(t, c.Verdict.Decided)
	assert.Len(t, c.Histories, 2)
}

func TestShortNodeIsStoppedBeforeAnotherJoins(t *testing.T) {
	in := three(withRows(1, "abfgh", 1, 2), withRows(2, "abcdefgh", 1, 2), withRows(3, "ab", 1, 2, 3))
	p := run(t, in, analyze.Options{Running: []string{"n1", "n2"}})[0].Plans[0]
	assert.Equal(t, "stop-n1", p.ID)
	assert.Len(t, p.Commands, 1)
}
