package systems_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/internal/rows/tablediff"
)

func TestABudgetInBytes(t *testing.T) {
	t.Parallel()
	nodes, _ := analyzetest.Field(t, "galera", "damaged-page-is-read-and-not-reported")
	dirs := nodes.Load(t)
	run := func(o analyze.Options) []string {
		return damagedTables(runOnHosts(t, analyzetest.Memory(dirs), o, always))
	}
	within := func(bytes int64) analyze.Options {
		return analyze.Options{PageBudget: analyze.PageBudget{Bytes: bytes}}
	}
	damaged := []string{"db1 LWG049"}

	const systemTablespace = "ibdata1"
	dirs["db1"][systemTablespace] = &fstest.MapFile{Data: slices.Concat(dirs["db1"][systemTablespace].Data, make([]byte, 32<<20))}
	assert.Equal(t, damaged, run(within(16<<20)), "a larger system tablespace does not hide the tables")
	assert.Empty(t, run(within(64<<10)))

	beyond := within(64 << 10)
	beyond.Rows = tablediff.Reader(t.Context())
	assert.Equal(t, damaged, run(beyond), "the comparison of the rows meets the page")
}
