package cowsql_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// cowsql decodes every configuration entry at startup, and the other libraries only the last.
func TestUndecodableConfiguration(t *testing.T) {
	bad := raftlog.Entry{Term: 1, Type: raftlog.Change, Payload: []byte("no list ")}
	for _, tt := range []struct {
		name, server string
		voters       int
		isReplaced   bool
		outcome      analyze.Outcome
		severity     analyze.Severity
	}{
		{"last on cowsql", "cowsql", 1, false, analyze.Crashes, analyze.Error},
		{"last on dqlite", "dqlite", 1, false, analyze.Refuses, analyze.Error},
		{"replaced on cowsql", "cowsql", 1, true, analyze.Crashes, analyze.Error},
		{"replaced on dqlite", "dqlite", 1, true, analyze.Clean, analyze.Warning},
		{"replaced on canonical raft", "raft", 1, true, analyze.Clean, analyze.Warning},
		{"replaced on dqlite with peers", "dqlite", 3, true, analyze.Clean, analyze.Error},
	} {
		t.Run(tt.name, func(t *testing.T) {
			entries := append(transactions(1, 2, 2), bad)
			if tt.isReplaced {
				entries = append(entries, change(1, voters(tt.voters)))
			}
			in := analyzetest.Memory(map[string]fstest.MapFS{"n1": of(tt.voters, 1, 1, 0, entries...)})
			c := in.Run(t, systems.All(), analyze.Options{Server: tt.server})[0]
			assert.Equal(t, tt.outcome, c.Nodes[0].Start.Outcome)
			assert.Equal(t, tt.severity, lists.First(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWC065" }).Severity)
			starts := slices.ContainsFunc(c.Plans, func(p analyze.Plan) bool { return p.Title == "Start n1 as it is" })
			assert.Equal(t, tt.severity == analyze.Warning, starts)
		})
	}
}
