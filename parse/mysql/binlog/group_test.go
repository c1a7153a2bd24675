package binlog

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// eventsOf builds events of 100 bytes from words: a type, or else the text of a statement.
func eventsOf(words []string) (events []Event) {
	gtid := func(flags byte) []byte { return []byte{7, 12: flags} }
	known := map[string]Event{
		"mariadb":    {Type: GTIDType, Body: gtid(0)},
		"standalone": {Type: GTIDType, Body: gtid(GTIDStandalone)},
		"mysql":      {Type: MySQLGTIDType, Body: make([]byte, 25)},
		"map":        {Type: TableMapType},
		"rows":       {Type: WriteRowsType},
		"xid":        {Type: XIDType, Body: []byte{9, 7: 0}},
		"prepare":    {Type: XAPrepareType},
		"payload":    {Type: PayloadType},
	}
	for i, word := range words {
		e, isKnown := known[word]
		if !isKnown {
			e = Event{Type: QueryType, Body: append(make([]byte, 14), word...)}
		}
		e.Offset, e.Length = int64(i)*100, 100
		events = append(events, e)
	}
	return events
}

// groupsOf describes each complete transaction by the indexes of its first and last events.
func groupsOf(g Grouper, events string) string {
	var groups []string
	for _, e := range eventsOf(strings.Split(events, "|")) {
		if !g.Add(&e) {
			continue
		}

		text := fmt.Sprintf("%d-%d", g.Current.Start/100, g.Current.End/100-1)
		if g.Current.IsStatement {
			text += " alone"
		}
		groups = append(groups, text)
	}
	return strings.Join(groups, ", ")
}

func TestGrouper(t *testing.T) {
	for events, want := range map[string]string{
		"mariadb|map|rows|xid|standalone|DROP TABLE t":                           "0-3, 4-5 alone",
		"mariadb|CREATE TABLE t (a int)|map|rows|COMMIT":                         "0-4",
		"mariadb|SAVEPOINT a|REPLACE t SET a=1|ROLLBACK TO a|ROLLBACK":           "0-4",
		"mariadb|map|rows|XA END X'61'|prepare|standalone|XA COMMIT X'61'":       "0-4, 5-6 alone",
		"mariadb|map|mariadb|map|rows|xid":                                       "2-5",
		"mysql|BEGIN|INSERT t SET a=1|xid|mysql|DROP TABLE t|mysql|payload":      "0-3, 4-5 alone, 6-7",
		"mysql|XA START X'61'|map|rows|XA END X'61'|prepare|mysql|XA ROLLBACK a": "0-5, 6-7 alone",
		"map|rows|xid|BEGIN|COMMIT|mysql|DROP TABLE t":                           "5-6 alone",
	} {
		assert.Equal(t, want, groupsOf(Grouper{}, events), events)
	}
}

func TestGrouperWithoutGTIDs(t *testing.T) {
	assert.Equal(t, "1-3, 4-6", groupsOf(Grouper{AcceptsMissingGTID: true}, "rows|map|rows|xid|BEGIN|DELETE FROM t|COMMIT"))
}
