package paste

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/assert"
)

const (
	firstMessage  = "2026-03-01  4:00:01 0 [Note] WSREP: Prepared SST request"
	secondMessage = "2026-03-01  4:00:02 0 [ERROR] Aborting"
	unitPrefix    = "Mar 01 04:00:02 db1 mariadbd[7]: "
)

func TestSeparateMessages(t *testing.T) {
	const statement = "2026-03-01  4:00:01 2 [ERROR] Slave SQL: Error 'x' on query. Query: 'INSERT INTO logs VALUES (\" " + secondMessage + " \")'"
	for text, want := range map[string]string{
		firstMessage + " " + secondMessage:                           firstMessage + "\n" + secondMessage,
		unitPrefix + firstMessage + " " + unitPrefix + secondMessage: unitPrefix + firstMessage + "\n" + unitPrefix + secondMessage,
		unitPrefix + firstMessage + "\n":                             unitPrefix + firstMessage + "\n",
		statement:                                                    statement,
	} {
		assert.Equal(t, want, string(SeparateMessages([]byte(text))))
	}
}

// FuzzSeparateMessages: nothing changes but blanks, which become line ends.
func FuzzSeparateMessages(f *testing.F) {
	f.Add([]byte(firstMessage + " " + unitPrefix + secondMessage + " WSREP_SST: [INFO] x"))
	f.Fuzz(func(t *testing.T, text []byte) {
		flat := func(b []byte) string { return string(bytes.ReplaceAll(b, []byte("\n"), []byte(" "))) }
		assert.Equal(t, flat(text), flat(SeparateMessages(text)))
	})
}
