package paste_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/text/paste"
)

func TestLogsAndFragments(t *testing.T) {
	const message = "2026-11-21 23:51:00 0 [Note] WSREP: x\n"
	one, two := fmt.Sprintf(state, 672), fmt.Sprintf(state, 673)
	pod := func(name string, seqno int) string {
		return fmt.Sprintf("    %s:\n      seqno: %d\n      uuid: %s\n", name, seqno, group)
	}
	saved := func(name string) string {
		return fmt.Sprintf("    %s:\n      safeToBootstrap: false\n      seqno: -1\n      uuid: %s\n", name, group)
	}
	tests := []struct{ name, text, want string }{
		{"lines without a time", message + "tar: write error\n\nstack ends\n" + message + "Killed\n\nAny idea?\n", ": log=5"},
		{"an entrypoint", "+ seqno=3\n+ cat grastate.dat\n" + one + "Assigning " + group + ":3 to x\n+ exec mysqld\n" + message, ": log=7"},
		{"a pod reports its crash", "+ set +x\nIt is pxc-0 node with sequence number (seqno): 18\nthe mysql pods wait\n+ exec mysqld\n" + message, "pxc-0: seqno:18 log=2"},
		{"a state file after a log", message + one, ": seqno:672 log=1"},
		{"a heading after a log", "db1:\n" + message + "db2:\n" + message, "db1: log=1\ndb2: log=1"},
		{"the version of a program", "We run version: 10.6.12\n" + one + "Server version: 2.1\n", ": seqno:672"},
		{"a sentence with a key", "I have already set safe_to_bootstrap: 1\nand it shows seqno: -1\n", ""},
		{"one key of another file", "uuid: " + group + "\n", ""},
		{"a node is mentioned twice", "db1:\n" + one + "db2:\n" + two + "db1:\n" + message, "db1: seqno:672 log=1\ndb2: seqno:673"},
		{"pods as keys", "  state:\n" + saved("shop-0") + saved("shop-1") + "  recovered:\n" + pod("shop-0", 7) + pod("shop-1", 8),
			"shop-0: seqno:-1 log=1\nshop-1: seqno:-1 log=1"},
	}
	for _, tt := range tests {
		assert.Equal(t, tt.want, show(paste.Parse([]byte(tt.text))), tt.name)
	}
}
