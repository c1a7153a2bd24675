package cowsql_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

// largeDatastore returns a single server whose datastore is too large to be read in memory. A gap precedes its last transaction, which creates a secret.
func largeDatastore(t *testing.T) fstest.MapFS {
	before := executed(t, nil, `CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT, deleted INTEGER, value BLOB);
		WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 700)
		INSERT INTO kine (name, deleted, value) SELECT '/registry/leases/shop/private', 0, zeroblob(100000) FROM n`)
	after := executed(t, before, "INSERT INTO kine (name, deleted, value) VALUES ('/registry/secrets/shop/key', 0, 'a')")

	changes := func(old, image []byte) []raftlog.Entry {
		const pageSize = 4096
		frames := raftlog.Frames{Database: "k8s", PageSize: pageSize}
		for at := 0; at < len(image); at += pageSize {
			if at >= len(old) || !bytes.Equal(old[at:at+pageSize], image[at:at+pageSize]) {
				frames.Pages = append(frames.Pages, raftlog.Page{Number: uint64(at/pageSize + 1), Data: image[at : at+pageSize]})
			}
		}
		return []raftlog.Entry{{Term: 1, Type: raftlog.Command, Payload: frames.Encode()}}
	}
	files := node(1, 1, []raftlog.Entry{change(1, voters(1))}, changes(nil, before), []raftlog.Entry{barrier(1)}, changes(before, after))
	delete(files, raftlog.ClosedName(3, 3))
	files["cluster.yaml"] = file(fmt.Appendf(nil, "- Address: %s\n  ID: %d\n  Role: 0\n", address(1), id(1)))
	return files
}

func TestLargeDatastore(t *testing.T) {
	fixtures.FullTier(t)
	dirs := map[string]fstest.MapFS{"n1": largeDatastore(t)}

	c := judge(t, dirs)
	require.NotEmpty(t, c.ObjectLosses)
	assert.Equal(t, []string{"shop/key"}, c.ObjectLosses[0].Names)
	require.NotNil(t, c.Usage)
	assert.Equal(t, "shop/private", c.Usage.Keys[0].Name)
	assert.Equal(t, 700, c.Usage.Keys[0].Rows)

	bundled := judgeBundles(t, dirs, func(evidence map[string]json.RawMessage) { assert.NotContains(t, string(evidence["summary"]), "shop") })
	assert.Equal(t, c.Usage.WithoutNames(), bundled.Usage)
	assert.Nil(t, analyzetest.Memory(dirs).Run(t, systems.All(), analyze.Options{RanksOnly: true})[0].Usage)
}
