package cowsql_test

import (
	"bytes"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/fixtures/raftlog"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// changeBetween returns the transaction that makes one database of another.
func changeBetween(before, after []byte) raftlog.Entry {
	frames := raftlog.Frames{Database: "db.bin", PageSize: 4096}
	for at := 0; at < len(after); at += 4096 {
		if page := after[at : at+4096]; at >= len(before) || !bytes.Equal(page, before[at:at+4096]) {
			frames.Pages = append(frames.Pages, raftlog.Page{Number: uint64(at/4096 + 1), Data: page})
		}
	}
	return raftlog.Entry{Term: 1, Type: raftlog.Command, Payload: frames.Encode()}
}

// The open segment fits the database without the last closed one, so only the ids can show that it is missing.
func TestLastClosedSegmentIsMissing(t *testing.T) {
	const (
		profile   = "INSERT INTO profiles (name, description, project_id) VALUES (hex(randomblob(8)), '', 1);"
		operation = "INSERT INTO operations (uuid, node_id, type) VALUES (hex(randomblob(8)), 1, 0);"
		update    = "UPDATE projects SET description = 'changed';"
		volumeID  = "UPDATE sqlite_sequence SET seq = seq + 1 WHERE name = 'storage_volumes';"
	)
	server := standalone(t)
	first, err := sqlite.Checkpointed(server[globalDir+"db.bin"].Data, server[globalDir+"db.bin-wal"].Data)
	require.NoError(t, err)

	for name, tt := range map[string]struct {
		closed, open string
		isDeleted    bool
	}{
		"a new profile":                 {profile, operation, true},
		"an update by an operation":     {operation + update + "DELETE FROM operations;", operation, true},
		"an operation before an insert": {operation, profile, true},
		"nothing is missing":            {profile + operation, operation, false},
		"several operations at once":    {update, operation + operation, false},
		"a row that is deleted at once": {update, profile + "DELETE FROM profiles WHERE id = last_insert_rowid();", false},
		"the id of a volume snapshot":   {"INSERT INTO sqlite_sequence VALUES ('storage_volumes', 1);", volumeID, false},
		"a renamed table":               {"CREATE TABLE a (id INTEGER PRIMARY KEY AUTOINCREMENT); INSERT INTO a VALUES (1);", "ALTER TABLE a RENAME TO b;", false},
	} {
		t.Run(name, func(t *testing.T) {
			second := executed(t, first, tt.closed)
			files := fstest.MapFS{
				globalDir + raftlog.ClosedName(2, 2): file(segment(changeBetween(nil, first)).Encode()),
				globalDir + "open-1":                 file(opened(changeBetween(second, executed(t, second, tt.open)))),
			}
			if !tt.isDeleted {
				files[globalDir+raftlog.ClosedName(3, 3)] = file(segment(changeBetween(first, second)).Encode())
			}
			for _, name := range []string{"database/local.db", globalDir + "metadata1", globalDir + confSegment} {
				files[name] = server[name]
			}

			c := judge(t, map[string]fstest.MapFS{"server1": files})
			assert.Equal(t, tt.isDeleted, slices.ContainsFunc(c.Findings, func(f analyze.Finding) bool { return f.ID == "LWC024" }))
			require.NotEmpty(t, c.Plans)
			assert.Equal(t, !tt.isDeleted, slices.ContainsFunc(c.Plans, func(p analyze.Plan) bool { return answer.LossesOf(&c, &p).Kind == analyze.LosesNothing }))
		})
	}
}
