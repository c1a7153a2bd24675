package manticore_test

import (
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
)

func TestSettingsOfAPercolateTableAreChecked(t *testing.T) {
	percolate := func(number int, settings string) fstest.MapFS {
		m := posts(number, 30, clean)
		m[t1+".meta"] = file(`{"meta_version":9,"index_format_version":67,"schema":{},"pqs":[],"tid":30}`)
		m[t1+".settings"] = file(settings)
		delete(m, t1+".ram")
		return m
	}

	for settings, isDamaged := range map[string]bool{"": false, `{"preopen":true}`: false, `{"preopen":tr`: true} {
		c := one(t, three(percolate(1, settings), percolate(2, "{}"), percolate(3, "{}")))
		assert.Equal(t, isDamaged, hasFinding(c, "LWM049"), settings)
		if isDamaged {
			assert.NotEqual(t, "n1", c.Plans[0].Base)
		}
	}
}

func TestASavedPercolateTableIsNotTruncated(t *testing.T) {
	savedAt := func(number, tid int) fstest.MapFS {
		m := posts(number, 30, func(n *node) { n.clusters[0].memory, n.tables["t1"] = 0, table{tid: 30, flushed: tid} })
		m[t1+".meta"] = file(fmt.Sprintf(`{"meta_version":9,"index_format_version":67,"schema":{},"pqs":[],"tid":%d}`, tid))
		return m
	}

	c := one(t, three(savedAt(1, 30), savedAt(2, 0), savedAt(3, 0)))
	assert.True(t, c.Verdict.Decided, c.Verdict.Reason)
	assert.Len(t, c.Verdict.MostRecent, 3)
}
