package paste_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/text/paste"
)

// TestWrappings: whatever carries a text, two nodes and their names come out of it.
func TestWrappings(t *testing.T) {
	text := "root@db1:~# cat /var/lib/mysql/grastate.dat\n" + fmt.Sprintf(state, 672) + "root@db2:~# cat /var/lib/mysql/grastate.dat\n" + fmt.Sprintf(state, 673)
	each := func(change func(n int, line string) string) string {
		var out []string
		for i, line := range strings.Split(strings.TrimSpace(text), "\n") {
			out = append(out, change(i+1, line))
		}
		return strings.Join(out, "\n") + "\n"
	}
	for name, carried := range map[string]string{
		"a quotation":          each(func(_ int, l string) string { return "> " + l }),
		"of a quotation":       each(func(_ int, l string) string { return ">> " + l }),
		"bullets":              each(func(_ int, l string) string { return "* " + l }),
		"numbers":              each(func(n int, l string) string { return fmt.Sprintf("%4d | %s", n, l) }),
		"the time":             each(func(_ int, l string) string { return "[2026-12-23 20:45:32] " + l }),
		"the time in ISO form": each(func(_ int, l string) string { return "2026-12-23T20:45:32Z " + l }),
		"HTML":                 each(func(_ int, l string) string { return l + "<br>" }),
		"blanks of a page":     strings.ReplaceAll(text, " ", "\u00a0"),
		"equals signs":         strings.ReplaceAll(strings.ReplaceAll(text, "seqno:  ", "seqno ="), "uuid:   ", "uuid = "),
	} {
		assert.Equal(t, "db1: seqno:672\ndb2: seqno:673", show(paste.Parse([]byte(carried))), name)
	}
}

func TestPositionsOfSeveralNodes(t *testing.T) {
	const uuid, line = "63162fcd-e604-11f1-b617-1e0bf65a9bc5", "2026-11-21 23:51:00 0 [Note] WSREP: Recovered position: %s:%d\n"
	a, b := fmt.Sprintf(line, uuid, 31), fmt.Sprintf(line, uuid, 29)
	assert.Equal(t, "db1: log=1\ndb2: log=1", show(paste.Parse([]byte("db1 shows position 31:\n"+a+"db2 shows position 29:\n"+b))))
	assert.Equal(t, ": log=2\n: log=1", show(paste.Parse([]byte("The first says\n"+a+"and the other one\n"+b))))
	pod := "      db-%d:\n        Seqno:  %d\n        Uuid:   " + uuid + "\n"
	own := "      db-%d:\n        Safe To Bootstrap:  false\n        Seqno:              -1\n        Uuid:               " + uuid + "\n"
	status := "    Recovered:\n" + fmt.Sprintf(pod, 0, 31) + fmt.Sprintf(pod, 1, 29) + "    State:\n" + fmt.Sprintf(own, 0) + fmt.Sprintf(own, 1)
	assert.Equal(t, "db-0: seqno:-1 log=1\ndb-1: seqno:-1 log=1", show(paste.Parse([]byte(status))))
}
