package dump_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

var diffRows = flag.Int("rows", 20000, "rows among which diff --tables has to find one")

// diffTables returns the sections that are not identical, by table.
func diffTables(t *testing.T, status int, args ...string) map[string]analyze.Section {
	t.Helper()
	out, _ := run(t, status, append([]string{"diff", "--tables", "-o", "json"}, args...)...)
	var d analyze.Difference
	require.NoError(t, json.Unmarshal([]byte(out), &d))
	require.NotEmpty(t, d.Sections)
	sections := map[string]analyze.Section{}
	for _, s := range d.Sections {
		if !s.Identical {
			sections[s.Title] = s
		}
	}
	return sections
}

const manyTypes = `CREATE TABLE types (id INT AUTO_INCREMENT PRIMARY KEY, a TINYINT DEFAULT -3, b MEDIUMINT UNSIGNED DEFAULT 70000, c CHAR(9) CHARSET utf8mb4 DEFAULT 'c',
d BINARY(4) DEFAULT 'd', e ENUM('x', 'y') DEFAULT 'y', f SET('x', 'y') DEFAULT 'x,y', g DATE DEFAULT '2020-02-29', h DATETIME(3) DEFAULT NOW(3),
i TIMESTAMP NULL DEFAULT NOW(), j TIME DEFAULT '-1:00:01', k YEAR DEFAULT 1999, l DECIMAL(12, 3) DEFAULT -1.5, m FLOAT DEFAULT 0.1, n BIT(9) DEFAULT 257,
o INET6 DEFAULT '1::', p POINT DEFAULT POINT(1, 2), q CHAR(3) CHARSET ucs2 DEFAULT 'q', r JSON DEFAULT '[]', s CHAR(4) DEFAULT '', t INT AS (a + 1) STORED);`

func TestDiffTables(t *testing.T) {
	r := rand.New(rand.NewPCG(*firstSeed, 2))
	s := newServer(t, realserver.Options{Provider: map[string]string{"gcache.size": "128M"}, Settings: map[string]string{"innodb_log_file_size": "64M"}})
	s.createTables(r, "16K")
	s.sql(fmt.Sprintf(`USE shop; %s INSERT INTO types VALUES (), (), ();
CREATE TABLE large (id INT PRIMARY KEY, v VARCHAR(20)); INSERT INTO large SELECT seq, 'same' FROM seq_1_to_%d;
CREATE TABLE parent (id INT PRIMARY KEY); INSERT INTO parent SELECT seq FROM seq_1_to_5;
CREATE TABLE child (id INT PRIMARY KEY, up INT REFERENCES parent (id) ON DELETE CASCADE ON UPDATE CASCADE); INSERT INTO child SELECT id * 10, id FROM parent;
CREATE TABLE leaf (id INT PRIMARY KEY, up INT REFERENCES child (id) ON DELETE SET NULL); INSERT INTO leaf SELECT id * 10, id FROM child;
CREATE TABLE folded (id CHAR(1) PRIMARY KEY, up CHAR(1) REFERENCES folded (id) ON DELETE CASCADE); INSERT INTO folded VALUES ('a', NULL), ('b', 'A');
CREATE TABLE keyless (v INT); INSERT INTO keyless VALUES (1), (1), (2); CREATE TABLE altered (id INT PRIMARY KEY);`, manyTypes, *diffRows))
	older := s.save("older")

	s.start()
	changes := `USE shop; INSERT INTO types VALUES (); UPDATE types SET a = a + 1; DELETE FROM types LIMIT 1; ALTER TABLE altered MODIFY id BIGINT;
INSERT INTO child VALUES (11, 1); INSERT INTO leaf VALUES (1, 11); DELETE FROM parent WHERE id = 1; UPDATE parent SET id = 9 WHERE id = 2;
CREATE TABLE created (id INT PRIMARY KEY); SET binlog_row_image = MINIMAL; UPDATE large SET v = 'minimal' WHERE id = 1; SET binlog_row_image = FULL;`
	for range 100 {
		changes += randomChange(r, r.IntN(workloadTables), 60) + ";\n"
	}
	s.sql(changes)
	newer := s.save("newer")
	assert.Empty(t, diffTables(t, 0, older, newer))
	assert.Empty(t, diffTables(t, 0, newer, older))
	for table, hasPartialImage := range map[string]bool{"shop.large": true, "shop.types": false} {
		text, _ := run(t, 0, "diff", "--tables", "--table", table, older, newer)
		assert.Equal(t, hasPartialImage, strings.Contains(strings.Join(strings.Fields(text), " "), "Not checked"), text)
	}

	s.start()
	s.sql(`USE shop; SET wsrep_on = 0; UPDATE large SET v = 'secret' WHERE id = 4711; DELETE FROM keyless WHERE v = 1 LIMIT 1; UPDATE types SET b = 1 LIMIT 1;
DELETE FROM leaf WHERE id = 500; SET wsrep_on = 1; UPDATE types SET a = 9; DELETE FROM folded WHERE id = 'a'`)
	diverged := s.save("diverged")
	sections := diffTables(t, 1, older, diverged, "--rows")
	assert.Len(t, sections, 5)
	for _, table := range []string{"shop.large", "shop.keyless", "shop.leaf", "shop.types"} { // a later write set does not hide the change in types
		assert.Equal(t, analyze.Diverged, sections[table].History, table)
		assert.EqualValues(t, 1, sections[table].Different, table)
	}
	assert.Equal(t, []analyze.Pair{{At: 1, A: "(4711,'same')", B: "(4711,'secret')"}}, sections["shop.large"].Differences)
	assert.Equal(t, analyze.Undecided, sections["shop.folded"].History)
	text, _ := run(t, 1, "diff", "--tables", older, diverged)
	assert.NotContains(t, text, "secret")

	require.NoError(t, os.Remove(filepath.Join(newer, "galera.cache")))
	for table, section := range diffTables(t, 1, older, newer) {
		assert.Equal(t, analyze.Undecided, section.History, table)
	}
}

func TestDiffOfStoredClusters(t *testing.T) {
	fixtures.FullTier(t)
	killed := fixtures.Open(t, "galera", "all-killed-under-load").Dir
	assert.Empty(t, diffTables(t, 0, killed, "--node", "node1", "--node", "node3"))

	votedOut := fixtures.Open(t, "galera", "node-voted-out-inconsistent").Dir
	assert.Empty(t, diffTables(t, 0, votedOut, "--node", "node1", "--node", "node2"))
	sections := diffTables(t, 1, votedOut, "--node", "node1", "--node", "node3")
	require.Len(t, sections, 1)
	for _, s := range sections {
		assert.Equal(t, analyze.Diverged, s.History)
	}
	answer, _ := run(t, 1, "analyze", votedOut, "--steps")
	assert.Regexp(t, `(?s)lastwrite diff \S+ --node node[12] --node node3 --tables\n.*systemctl start`, answer)
}
