package startlog

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestApplicationTextIsRemoved has the forms in which MariaDB 10.11 has logged the text of a SIGNAL, and MySQL's variants of them.
func TestApplicationTextIsRemoved(t *testing.T) {
	const at, text = "2027-01-05 14:01:55 8 ", "Zq7x Doe 4111111111111111"
	const applied = "[ERROR] Slave SQL: Could not execute Write_rows_v1 event on table s.t; "
	for lines, stays := range map[string]string{
		at + "[ERROR] Event Scheduler: [root@localhost][s.e] " + text + "\nsecond Zq7x line":                      "[s.e]",
		at + "[ERROR] [MY-010045] [Server] Event Scheduler: [root@localhost][s.e] " + text:                        "[s.e]",
		at + "[Warning] Aborted connection 8 (init_connect command failed)\n" + at + "[Warning] " + text:          "init_connect",
		at + "[Warning] Aborted connection 8 (init_connect command failed; diagnostics area: MY-001644 - " + text: "init_connect",
		"ERROR: 1644  " + text: "1644",
		at + applied + text + ", Error_code: 30001; At line 1 in s.g, Error_code: 4094; handler error HA_ERR_GENERIC": "HA_ERR_GENERIC",
		at + applied + text + ", Error_code: 1062; handler error HA_ERR_GENERIC":                                      "Error_code: 1062",
		at + "[Warning] Slave: " + text + " Error_code: 30001":                                                        "Error_code: 30001",
		at + "[ERROR] Slave SQL: Error '" + text + "' on query. Default database: ''. Query: 'insert":                 "on query",
		at + "[Note] WSREP: Member 0(n1) initiates vote on 0a1b:5,c4a1:  " + text + ", Error_code: 1644;":             "initiates vote",
		at + applied + "Can't find record in 't', Error_code: 1032; handler error HA_ERR_KEY_NOT_FOUND":               "Can't find record",
		at + applied + "Deadlock found when trying to get lock; try restarting transaction, Error_code: 1213;":        "Deadlock found",
		at + "[Note] Event Scheduler: [root@localhost].[s.e] event execution failed.":                                 "execution failed",
	} {
		var got string
		for line := range strings.Lines(string(ConcealText([]byte(lines), nil))) {
			got += Redact(line) + "\n"
			assert.Equal(t, Redact(line), Redact(Redact(line)), "a bundle's lines are redacted again")
		}
		assert.NotRegexp(t, "Zq7x|Doe|4111", got)
		assert.Contains(t, got, stays)
	}
}
