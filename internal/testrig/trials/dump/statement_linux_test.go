//go:build trials

package dump

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/parse/mysql/frm"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// checkStatementsAsDefinitions requires that the output of SHOW CREATE TABLE gives the same record layout as the .frm file.
func checkStatementsAsDefinitions(t *testing.T, dataDir string, tables map[string]table) {
	t.Helper()
	outcomes := map[string]int{}
	for name, original := range tables {
		database, tableName, _ := strings.Cut(name, ".")
		file, err := os.ReadFile(filepath.Join(dataDir, frm.FileName(database), frm.FileName(tableName)+".frm"))
		if err != nil {
			continue // MySQL
		}
		want, err := tabledef.FromFRM(file)
		if err != nil || want.Unsupported != nil {
			continue // the dump refuses it, which is listed
		}
		if got, err := tabledef.ParseSchema(string(original.Definition)).Table(database, tableName, false); err != nil {
			outcomes[err.Error()]++
		} else if assert.Equal(t, layout(want), layout(got), "%s: %s", name, original.Definition) {
			outcomes["same layout"]++
		}
	}
	t.Logf("SHOW CREATE TABLE as the definition: %v", outcomes)
}

func layout(t *tabledef.Table) []string {
	lines := []string{fmt.Sprint(t.ClusteredKey, t.HasFulltext, t.IsPartitioned, t.IsSequence)}
	for _, c := range t.Columns {
		if !c.IsVirtual {
			value, err := c.AppendSQL(nil, append([]byte{0x80}, bytes.Repeat([]byte{1}, max(0, c.FixedSize-1))...))
			lines = append(lines, fmt.Sprintln(c.Name, c.IsNullable, c.IsInserted, c.FixedSize, c.IsLong, string(value), err))
		}
	}
	return lines
}
