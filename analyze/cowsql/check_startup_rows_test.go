package cowsql_test

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// withRows returns a standalone Incus server whose only transaction wrote its database as
// it is after some statements.
func withRows(t *testing.T, server fstest.MapFS, statements string) fstest.MapFS {
	image, err := sqlite.Checkpointed(server[globalDir+"db.bin"].Data, server[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)
	frames := raftlog.Frames{Database: "db.bin", PageSize: 4096}
	for page := range slices.Chunk(executed(t, image, statements), 4096) {
		frames.Pages = append(frames.Pages, raftlog.Page{Number: uint64(len(frames.Pages) + 1), Data: page})
	}
	files := fstest.MapFS{globalDir + "open-1": file(opened(raftlog.Entry{Term: 1, Type: raftlog.Command, Payload: frames.Encode()}))}
	for _, name := range []string{"database/local.db", globalDir + "metadata1", globalDir + confSegment} {
		files[name] = server[name]
	}
	return files
}

func TestStartupRows(t *testing.T) {
	server := standalone(t)
	const second = "INSERT INTO nodes (name, description, address, schema, api_extensions, arch) SELECT 'b', '', '10.0.0.2:8443', schema, api_extensions, arch FROM nodes"
	for _, tt := range []struct{ name, statements, id, says, step string }{
		{"healthy", "UPDATE nodes SET description = 'changed'", "", "", "systemctl start"},
		{"the address of a member", "UPDATE nodes SET address = '10.0.0.1:8443'", "LWC091", "10.0.0.1:8443", "UPDATE nodes SET address"},
		{"a row of another member", second, "LWC091", "b at 10.0.0.2:8443", "# Write statements into /var/lib/incus/database/patch.global.sql"},
		{"a gap in the schema", "INSERT INTO schema (version, updated_at) SELECT max(version) - 3, 0 FROM schema", "LWC092", "Missing updates", "INSERT INTO schema"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := judge(t, map[string]fstest.MapFS{"server1": withRows(t, server, tt.statements)})
			var want []analyzetest.Want
			if tt.id != "" {
				want = append(want, analyzetest.Want{ID: tt.id, Node: "server1", Says: tt.says})
			}
			analyzetest.AssertFindings(t, []analyze.Cluster{c}, want...)
			assert.Contains(t, c.Plans[0].Commands[1].Run, tt.step)
			assert.Empty(t, c.Plans[0].Unproven)
		})
	}
}
