package differential_test

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/reallib"
)

// rowsOfARun take new pages, which the writes of the next run refer to.
const rowsOfARun = 40

// TestRepairUsesAnIntactSource deletes the last closed segment of real members, and lets a start hide the gap.
// The repaired copies must serve a database that passes the server's own check.
func TestRepairUsesAnIntactSource(t *testing.T) {
	lib := reallib.Available(t)
	for name, tt := range map[string]struct{ members, damaged, rows int }{
		"an intact member":            {3, 1, 3 * rowsOfARun},
		"an earlier state":            {3, 3, rowsOfARun},
		"an earlier state, one voter": {1, 1, rowsOfARun},
	} {
		t.Run(name, func(t *testing.T) {
			members := crashedCluster(t, lib, tt.members)
			for _, m := range members[:tt.damaged] {
				segments, err := filepath.Glob(filepath.Join(m.Dir, "0*-0*"))
				require.NoError(t, err)
				require.NoError(t, os.Remove(segments[len(segments)-1]))
				_, err = lib.Load(t.Context(), m.Dir)
				require.NoError(t, err)
			}

			out := filepath.Join(t.TempDir(), "repaired")
			args := []string{"repair", "--out", out}
			for i, m := range members {
				args = append(args, m.Dir)
				members[i].Dir = filepath.Join(out, filepath.Base(m.Dir))
			}
			output, isDone := lastwrite(args...)
			require.True(t, isDone, output)
			assert.Equal(t, tt.damaged < tt.members, strings.Contains(output, "Nothing is lost"), output)

			onCluster(t, lib, members, func(c *reallib.Conn) error {
				result, err := c.Query("SELECT count(*), (SELECT * FROM pragma_integrity_check) FROM t")
				if err == nil {
					assert.Equal(t, fmt.Sprintf("[[%d ok]]", tt.rows), fmt.Sprint(result.Rows))
					_, err = c.Exec("UPDATE t SET body = ''")
				}
				return err
			})
		})
	}
}

// crashedCluster returns voters that were killed after each of three runs.
func crashedCluster(t *testing.T, lib *reallib.Library, size int) (members []reallib.Member) {
	root := t.TempDir()
	for id := range uint64(size) {
		members = append(members, reallib.Member{ID: id + 1, Address: fmt.Sprint("127.0.0.1:900", id+1), Dir: filepath.Join(root, fmt.Sprint("n", id+1))})
	}

	first := members[0].Dir
	require.NoError(t, os.Mkdir(first, 0o700))
	onCluster(t, lib, members[:1], func(c *reallib.Conn) error {
		_, err := c.Exec("CREATE TABLE t (id INTEGER PRIMARY KEY, body TEXT)")
		return err
	})
	require.NoError(t, lib.Recover(t.Context(), first, members))
	for _, m := range members[1:] {
		require.NoError(t, os.CopyFS(m.Dir, os.DirFS(first)))
	}

	var list []byte
	for _, m := range members {
		list = fmt.Appendf(list, "- ID: %d\n  Address: %s\n  Role: 0\n", m.ID, m.Address)
	}
	for _, m := range members {
		require.NoError(t, os.WriteFile(filepath.Join(m.Dir, "cluster.yaml"), list, 0o600))
		require.NoError(t, os.WriteFile(filepath.Join(m.Dir, "info.yaml"), fmt.Appendf(nil, "ID: %d\nAddress: %s\nRole: 0\n", m.ID, m.Address), 0o600))
	}

	for run := range 3 {
		onCluster(t, lib, members, func(c *reallib.Conn) (err error) {
			for i := 0; i < rowsOfARun && err == nil; i++ {
				_, err = c.Exec(fmt.Sprintf("REPLACE INTO t VALUES (%d, '%s')", run*rowsOfARun+i, strings.Repeat("x", 900)))
			}
			return err
		})
	}
	return members
}

func onCluster(t *testing.T, lib *reallib.Library, members []reallib.Member, use func(*reallib.Conn) error) {
	ctx, cancel := context.WithTimeout(t.Context(), loadTime)
	defer cancel()
	cluster, err := lib.StartCluster(ctx, members)
	require.NoError(t, err)
	defer cluster.Kill()

	require.NoError(t, cluster.OnLeader(ctx, "app", use))
}
