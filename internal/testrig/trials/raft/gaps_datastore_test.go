//go:build trials

package raft

import (
	"fmt"
	"os/exec"
	"strings"

	"github.com/stretchr/testify/require"
)

// A datastoreServer is one dqlite-demo whose database also has the table of Kubernetes, and is written as canonical/k8s-dqlite does:
// each change is a new row with the earlier value, and a compaction deletes the old rows.
type datastoreServer struct {
	demoServer
	writes *int
}

const (
	kineSchema = `CREATE TABLE kine (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT NOT NULL, created INTEGER, deleted INTEGER,
		create_revision INTEGER NOT NULL, prev_revision INTEGER, lease INTEGER, value BLOB, old_value BLOB);
		CREATE INDEX kine_name_index ON kine (name, id); CREATE UNIQUE INDEX kine_name_prev_revision_uindex ON kine (prev_revision, name)`
	kinePrefix = "/registry/configmaps/shop/"

	// An object has its value at both ends, so that a torn one shows. One in 16 is large. Half of its text can be compressed.
	kineObject = `CAST(%[1]s || '|' || hex(randomblob(iif(random() %% 16 = 0, 4000 + abs(random() %% 8000), 150 + abs(random() %% 900)))) ||
		printf('%%.*c', abs(random() %% 2400), ' ') || '|' || %[1]s AS BLOB)`
	meanObjectSize = 4000 // with its share of the pages

	kineCompaction = `DELETE FROM kine WHERE id < (SELECT max(id) - 20 FROM kine) AND id IN (
		SELECT prev_revision FROM kine WHERE prev_revision > 0 AND id < (SELECT max(id) - 20 FROM kine)
		UNION SELECT id FROM kine WHERE id > (SELECT max(id) - 200 FROM kine) AND deleted)`
	writesOfOneCompaction = 60
)

// query returns the last revision of each key that is not deleted.
func (datastoreServer) query() string {
	return fmt.Sprintf(`SELECT key, iif(substr(text, -length(head) - 1) = '|' || head, head, 'torn') FROM (
		SELECT substr(name, %d) AS key, CAST(value AS TEXT) AS text, substr(CAST(value AS TEXT), 1, instr(CAST(value AS TEXT), '|') - 1) AS head
		FROM kine WHERE id IN (SELECT max(id) FROM kine GROUP BY name) AND NOT deleted)`, len(kinePrefix)+1)
}

func (s datastoreServer) sql(statement string) (string, error) {
	out, err := exec.CommandContext(s.Context(), "dqlite", "--servers", s.address, "demo", statement).CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%w: %.300s", err, out)
	}
	return string(out), nil
}

// fill writes objects of a total size.
func (s datastoreServer) fill(size int) ledger {
	const transactionSize = 350 << 10 // the demo refuses one of some MiB
	transactions := size / transactionSize
	_, err := s.sql(kineSchema)
	require.NoError(s, err)

	keys, count := ledger{}, size/meanObjectSize/transactions+1
	for i := range transactions {
		_, err := s.sql(fmt.Sprintf(`WITH RECURSIVE n(i) AS (SELECT %d UNION ALL SELECT i + 1 FROM n WHERE i < %d)
			INSERT INTO kine (name, created, deleted, create_revision, prev_revision, lease, value)
			SELECT printf('%sk%%x', i * 2654435761 %% 4294967296), 1, 0, 0, 0, 0, `+strings.ReplaceAll(fmt.Sprintf(kineObject, "i"), "%", "%%")+" FROM n",
			i*count+1, (i+1)*count, kinePrefix))
		require.NoError(s, err)
	}
	for i := 1; i <= transactions*count; i++ {
		keys[fmt.Sprintf("k%x", uint32(i)*2654435761)] = fmt.Sprint(i)
	}
	return keys
}

func (s datastoreServer) put(key, value string, exists bool) (ledger, error) {
	if *s.writes++; *s.writes%writesOfOneCompaction == 0 {
		if _, err := s.sql(kineCompaction); err != nil {
			return nil, err
		}
	}

	_, err := s.sql(fmt.Sprintf(`INSERT INTO kine (name, created, deleted, create_revision, prev_revision, lease, value, old_value)
		SELECT '%[1]s', %[2]t, %[3]t, 0, coalesce(max(id), 0), 0, %[4]s, value FROM kine WHERE name = '%[1]s'`,
		kinePrefix+key, !exists, value == "", fmt.Sprintf(kineObject, "'"+value+"'")))
	return ledger{key: value}, err
}

func (s datastoreServer) values(ledger) (map[string]string, error) {
	out, err := s.sql(s.query())
	values := map[string]string{}
	for line := range strings.Lines(out) {
		key, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "|")
		values[key] = value
	}
	return values, err
}
