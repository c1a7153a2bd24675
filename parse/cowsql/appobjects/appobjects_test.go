package appobjects

import (
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

const kine = `CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, deleted INTEGER, value BLOB);
CREATE TABLE pairs (k TEXT PRIMARY KEY) WITHOUT ROWID;
INSERT INTO kine (name, deleted, value) VALUES ('/registry/pods/shop/web', 0, zeroblob(100000)), ('/registry/secrets/shop/key', 0, 'a');`

func database(t testing.TB, statements string) []byte {
	file := filepath.Join(t.TempDir(), "db")
	db, err := sql.Open("sqlite", file+"?_pragma=synchronous(0)")
	require.NoError(t, err)
	_, err = db.ExecContext(t.Context(), statements)
	require.NoError(t, errors.Join(err, db.Close()))
	image, err := os.ReadFile(file)
	require.NoError(t, err)
	return image
}

func TestKubernetesObjectsAndRows(t *testing.T) {
	before := New()
	require.NoError(t, before.Add(sqlite.ImageOf(database(t, kine)), ""))
	after := New()
	require.NoError(t, after.Add(sqlite.ImageOf(database(t, kine+`INSERT INTO pairs VALUES ('x');
		INSERT INTO kine (name, deleted, value) VALUES ('/registry/pods/shop/web', 1, ''), ('/registry/secrets/shop/key', 0, 'b'),
		('/registry/leases/a/b', 0, ''), ('/registry/example.com/orders/o', 0, ''), ('compact_rev_key', 0, '')`)), ""))
	assert.Equal(t, []Object{{Kind: "pod", Name: "shop/web"}}, before.NotIn(after))
	assert.Equal(t, []Object{{Kind: "secret", Name: "shop/key"}}, after.ChangedIn(before))
	assert.Equal(t, map[string]int{"secret": 1, "other object": 1, RowKind: 1}, after.Counts())
}

func FuzzInventory(f *testing.F) {
	f.Add(database(f, kine))
	f.Add(database(f, "CREATE TABLE instances (id, name); INSERT INTO instances VALUES ('x', NULL)"))
	f.Fuzz(func(t *testing.T, image []byte) {
		v := New()
		_ = errors.Join(v.Add(sqlite.ImageOf(image), ""), v.AddGlobal(sqlite.ImageOf(image))) // damage is expected
		assert.LessOrEqual(t, len(v.Objects), len(image))
	})
}

func TestKubernetesUsage(t *testing.T) {
	const revisions = `WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300)
INSERT INTO kine (name, deleted, value) SELECT '/registry/leases/kube-system/scheduler', 0, zeroblob(5000) FROM n`
	usage, err := KubernetesUsage(sqlite.ImageOf(database(t, kine+revisions)))
	require.NoError(t, err)

	assert.Equal(t, []int{302, 3}, []int{usage.Rows, usage.LiveKeys})
	assert.InEpsilon(t, 299*5000, usage.OldBytes, 0.02)
	assert.Equal(t, Object{Kind: "lease", Name: "kube-system/scheduler"}, usage.Keys[0].Object)
	assert.Equal(t, 300, usage.Keys[0].Rows)
	assert.Equal(t, []string{"lease", "pod", "secret"}, lists.Map(usage.Kinds, func(s Share) string { return s.Kind }))

	_, err = KubernetesUsage(sqlite.ImageOf(database(t, "CREATE TABLE other (id)")))
	assert.ErrorIs(t, err, sqlite.ErrNoTable)
}

func globalInventory(t *testing.T, statements string) *Inventory {
	v := New()
	require.NoError(t, v.AddGlobal(sqlite.ImageOf(database(t, statements))))
	return v
}

func TestADatabaseFromAnSQLDumpKeepsItsOrigin(t *testing.T) {
	originWith := func(created string) uint64 {
		return globalInventory(t, "CREATE TABLE schema (updated_at); INSERT INTO schema VALUES ("+created+")").Origin
	}
	assert.Equal(t, originWith("1799561834"), originWith("'2027-01-10 06:17:14+00:00'"))
	assert.NotEqual(t, originWith("1799561834"), originWith("'2027-01-10 06:17:15+00:00'"))
}

func TestAnInstanceWithoutSettingsIsBare(t *testing.T) {
	v := globalInventory(t, `CREATE TABLE instances (id, name); INSERT INTO instances VALUES (1, 'web'), (2, 'gone');
		CREATE TABLE instances_config (instance_id, key); INSERT INTO instances_config VALUES (1, 'volatile.uuid')`)
	assert.Equal(t, []Object{{Kind: Instance, Name: "gone"}}, v.Bare)
}
