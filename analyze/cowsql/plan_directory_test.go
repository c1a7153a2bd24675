package cowsql_test

import (
	"net"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/internal/testrig/reallib"
)

func TestRealLibraryServesTheDumpInAnLZ4Frame(t *testing.T) {
	lib := reallib.Available(t)
	files := standalone(t)
	delete(files, globalDir+raftlog.ClosedName(980, 1026))
	in := analyzetest.Nodes{"n": files}
	served := func(server string) reallib.Tables {
		p := in.Run(t, systems.All(), analyze.Options{Server: server})[0].Plans[0]
		dir := filepath.Join(t.TempDir(), "n")
		require.NoError(t, os.CopyFS(dir, analyzetest.CarryOut(t, p, in)["n"]))
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		require.NoError(t, listener.Close())
		rows, err := lib.Rows(t.Context(), filepath.Join(dir, globalDir), 1, listener.Addr().String(), []string{"db.bin"})
		require.NoError(t, err)
		return rows["db.bin"]
	}
	framed := served("dqlite")
	assert.Positive(t, framed["profiles"].Rows)
	assert.Equal(t, served("cowsql"), framed)
}
