package tally

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

func TestStatementsWithdrawTheNumberOfRows(t *testing.T) {
	for name, tt := range map[string]struct{ statements, known []string }{
		"a commit":                 {[]string{"COMMIT"}, []string{"a", "b", "ä"}},
		"an account":               {[]string{"CREATE USER u"}, []string{"a", "b", "ä"}},
		"a new database":           {[]string{"CREATE DATABASE IF NOT EXISTS shop"}, []string{"a", "b", "ä"}},
		"a write in another case":  {[]string{"DELETE FROM shop.A"}, []string{"b", "ä"}},
		"an exchange":              {[]string{"ALTER TABLE shop.a EXCHANGE PARTITION p WITH TABLE shop.b"}, []string{"ä"}},
		"a name in latin1":         {[]string{"TRUNCATE shop.`\xe4`"}, []string{"a", "b"}},
		"a rollback":               {[]string{"ROLLBACK TO `s`"}, []string{"b", "ä"}},
		"a whole XA transaction":   {[]string{"XA END X'61',X'',1", "XA COMMIT X'61',X'',1"}, []string{"b", "ä"}},
		"only the end of one":      {[]string{"XA COMMIT X'61',X'',1"}, nil},
		"a dropped database":       {[]string{"DROP DATABASE shop"}, nil},
		"a function":               {[]string{"SELECT shop.f()"}, nil},
		"a MERGE table":            {[]string{"CREATE TABLE shop.m (n INT) ENGINE=MERGE UNION=(shop.a)"}, nil},
		"a view alone":             {[]string{"CREATE VIEW shop.v AS SELECT * FROM shop.a"}, []string{"a", "b", "ä"}},
		"a write through the view": {[]string{"CREATE VIEW shop.v AS SELECT * FROM shop.a", "DELETE FROM shop.v"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			counter := newTallier()
			counter.written[counter.table("shop", "a")] = true
			counter.table("shop", "b")
			counter.table("shop", "ä")
			counter.table("mysql", "proc")

			for _, text := range tt.statements {
				require.NoError(t, counter.Event(new(rowlog.NewStatement(text, 0, 1)), nil))
				counter.EndGroup(nil)
			}

			known := lists.Where(counter.result().Tables, func(table restore.ChangedTable) bool { return table.IsKnown })
			assert.ElementsMatch(t, tt.known, lists.Map(known, func(table restore.ChangedTable) string { return table.Table }))
		})
	}
}

func TestFlushStatusWithdrawsTheCounters(t *testing.T) {
	counter := newTallier()
	counter.altered = 3
	counter.addStatement("FLUSH PRIVILEGES", "")
	assert.EqualValues(t, 3, counter.result().Altered)

	counter.addStatement("FLUSH STATUS", "")
	assert.Zero(t, counter.result().Altered)
}
