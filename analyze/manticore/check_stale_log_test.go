package manticore_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
)

// afterTransfer is a cluster of equal nodes: n1 has its rows in the log, the others in their tables.
func afterTransfer(searchdLog string) map[string]fstest.MapFS {
	flushed := func(n *node) { n.tables["t1"] = table{tid: 9, flushed: 9} }
	n1 := posts(1, 9, nil)
	n1["var/log/manticore/searchd.log"] = &fstest.MapFile{Data: []byte("[Sun Nov 22 00:16:20.000 2026] [7] " + searchdLog + "\n")}
	return three(n1, posts(2, 9, flushed), posts(3, 9, flushed))
}

const fullTransfer = "WARNING: Failed to prepare for incremental state transfer"

func TestTableFilesArePreferredAfterATransfer(t *testing.T) {
	for line, first := range map[string]string{fullTransfer: "n2", "accepting connections": "n1"} {
		c := one(t, afterTransfer(line))
		assert.Len(t, c.Verdict.MostRecent, 3)
		assert.Equal(t, first, c.Plans[0].Base, line)
	}
}
