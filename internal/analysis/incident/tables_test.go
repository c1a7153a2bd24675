package incident

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/parse/galera"
)

type countedTables struct {
	count       int64
	isExplained bool
}

func (c countedTables) TransactionsSince(string, *analyze.Node) (int64, bool) {
	return c.count, c.isExplained
}

func TestTablesShowTheKeptHistory(t *testing.T) {
	const oldUUID, newUUID = "f0f4bb30-e609-11f1-bec5-42e34c715013", "108e197f-e60a-11f1-8544-5f3aff5327e8"
	id, _ := galera.ParseUUID(newUUID)
	created, _ := id.Time()
	script := func(base string, age time.Duration) []nodestate.Record {
		return []nodestate.Record{{Base: base, Begun: created.Add(-age), Finished: created.Add(time.Minute - age)}}
	}
	own, earlier, other := script("db1", time.Second), script("db1", time.Hour), script("db2", time.Second)
	unchanged, written, changing, lacking := countedTables{0, true}, countedTables{5, true}, countedTables{5, false}, countedTables{-1, false}

	for name, c := range map[string]struct {
		tables                         countedTables
		runs                           []nodestate.Record
		isCached, hasNewUUID, wasSplit bool
		isProven, hasProblem           bool
	}{
		"unchanged":                      {tables: unchanged, isProven: true},
		"unchanged after a split":        {tables: unchanged, wasSplit: true},
		"written on any base":            {tables: written},
		"written after the script":       {tables: written, runs: own, isProven: true},
		"written after cached entries":   {tables: written, isCached: true, isProven: true},
		"read under writes":              {tables: changing, runs: own, isCached: true},
		"behind its cache":               {tables: lacking, runs: own, isCached: true},
		"new UUID":                       {tables: written, hasNewUUID: true, isProven: true},
		"new UUID of the chosen side":    {tables: written, hasNewUUID: true, wasSplit: true, runs: own, isProven: true},
		"new UUID of the other side":     {tables: written, hasNewUUID: true, wasSplit: true, runs: other, hasProblem: true},
		"new UUID, read under writes":    {tables: changing, hasNewUUID: true, runs: own},
		"new UUID long after the script": {tables: changing, hasNewUUID: true, runs: earlier, hasProblem: true},
		"new UUID on older tables":       {tables: lacking, hasNewUUID: true, runs: own, hasProblem: true},
	} {
		server := &analyze.Node{Name: "db2", Model: c.tables, Position: analyze.Position{History: oldUUID}}
		kept := keptHistory{base: "db1", compared: c.isCached, unproven: []string{"db2"}}
		if c.hasNewUUID {
			server.Position.History, kept.problem = newUUID, "another history"
		}
		k := confirmation{
			before: &previous.Cluster{Verdict: analyze.Verdict{Decided: !c.wasSplit}}, now: &analyze.Cluster{},
			servers: []*analyze.Node{server}, earlier: []*analyze.Node{{Name: "db1"}}, runs: c.runs,
		}

		kept = k.withTables(kept, oldUUID)
		assert.Equal(t, c.isProven, kept.isProven(), name)
		assert.Equal(t, c.hasProblem, kept.problem != "", name)
	}
}
