package tabledef_test

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

func TestLoggedColumnsAndKeys(t *testing.T) {
	parse := func(name string) *tabledef.Table {
		content, err := os.ReadFile("../frm/testdata/" + name + ".frm")
		require.NoError(t, err)
		table, err := tabledef.FromFRM(content)
		require.NoError(t, err)
		assert.Equal(t, name == "computed", table.Special != "")
		return table
	}
	computed := parse("computed")
	var generated []string
	var image []rowlog.Value
	for _, c := range computed.Logged {
		image = append(image, rowlog.Value{Absent: c.IsGenerated})
		if c.IsGenerated {
			generated = append(generated, c.Name)
		}
	}
	assert.Equal(t, []string{"v", "s"}, generated)
	assert.True(t, computed.IsComplete(image))
	image[0].Absent = true
	assert.False(t, computed.IsComplete(image))

	assert.Equal(t, []int{1, 0}, parse("text_key").Key)
	assert.Nil(t, parse("no_key").Key)
	assert.Equal(t, tabledef.UniqueKey{Name: "room", Parts: []frm.KeyPart{{Column: 1, Length: 4}}, HasUnlistedParts: true}, parse("period").Unique[1])
	assert.Equal(t, []tabledef.UniqueKey{
		{Name: "a", Parts: []frm.KeyPart{{Column: 2, Length: 5}}}, {Name: "url", Parts: []frm.KeyPart{{Column: 1}}, IsHashed: true},
	}, parse("long_unique").Unique[1:])
	texts := parse("texts").Logged
	assert.Equal(t, []string{"new", "paid", "3", "it's */ done"}, texts[19].Labels)
	assert.Equal(t, "inet6", texts[24].Plugin)
	assert.Equal(t, uint16(8), texts[6].CollationID)
}

func TestPartitions(t *testing.T) {
	const ranges = "RANGE (a) SUBPARTITION BY HASH (a) "
	for clause, want := range map[string][]string{
		"KEY ()":                {"p0"},
		"HASH (a) PARTITIONS 3": {"p0", "p1", "p2"},
		"SYSTEM_TIME LIMIT 9":   {"p0", "pn"},
		"LIST (a) (PARTITION `x-1` VALUES IN (1, 2), PARTITION y DEFAULT)":             {"x@002d1", "y"},
		ranges + "SUBPARTITIONS 2 (PARTITION x VALUES LESS THAN (9))":                  {"x#SP#xsp0", "x#SP#xsp1"},
		ranges + "(PARTITION x VALUES LESS THAN (9) (SUBPARTITION u, SUBPARTITION v))": {"x#SP#u", "x#SP#v"},
	} {
		table, err := fromSQL([]byte("CREATE TABLE t (a INT) PARTITION BY " + clause))
		require.NoError(t, err)
		assert.Equal(t, want, table.Partitions(), clause)
	}
}
