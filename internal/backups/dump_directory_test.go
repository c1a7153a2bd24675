package backups

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

func TestATabFileHasTheTableThatItDefines(t *testing.T) {
	const file = "@0J@00a4rzte"
	for text, table := range map[string]string{filled("ärzte", "id", 1, 0): "ärzte", "CREATE VIEW `v` AS SELECT 1;\n": file} {
		definition, _, err := new(sqldump.TabReader).ReadDefinition(strings.NewReader(text))
		require.NoError(t, err)
		assert.Equal(t, table, definedTable(definition, file))
	}
}
