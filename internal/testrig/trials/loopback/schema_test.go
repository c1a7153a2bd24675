//go:build trials

package loopback

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A feature is a group of tables, with the schema changes that are run on them.
type feature struct {
	name    string
	tables  map[string]string // by name: what follows the columns in CREATE TABLE
	changes []string          // each can be repeated; ";" separates its statements
}

// A schema is the features of one trial.
type schema []feature

const columns = "(id BIGINT AUTO_INCREMENT PRIMARY KEY, n INT NOT NULL DEFAULT 0, body VARCHAR(200) NOT NULL DEFAULT ''"

func drawSchema(random *rand.Rand, o realserver.Options) schema {
	s := schema{{"plain", map[string]string{"app.plain": ", KEY (n))", "app.bulk": ", pad TEXT)"}, []string{
		"OPTIMIZE TABLE app.plain",
		"ALTER TABLE app.plain FORCE, ALGORITHM=COPY",
		"CREATE INDEX IF NOT EXISTS by_body ON app.plain (body(10)); DROP INDEX by_body ON app.plain",
		"CREATE OR REPLACE TABLE app.next LIKE app.plain; RENAME TABLE app.plain TO app.last, app.next TO app.plain, app.last TO app.next",
		"CREATE DATABASE IF NOT EXISTS brief; CREATE OR REPLACE TABLE brief.t (id INT PRIMARY KEY); DROP DATABASE brief",
		"CREATE OR REPLACE VIEW app.recent AS SELECT id FROM app.plain",
	}}}
	optional := []feature{
		{"partitions", map[string]string{"app.parted": ") PARTITION BY HASH (id) PARTITIONS 2"}, []string{
			"ALTER TABLE app.parted ADD PARTITION PARTITIONS 1; ALTER TABLE app.parted COALESCE PARTITION 1",
			"ALTER TABLE app.parted TRUNCATE PARTITION p0",
			"ALTER TABLE app.parted FORCE",
		}},
		{"full-text", map[string]string{"app.searched": ", FULLTEXT words (body))"}, []string{
			"TRUNCATE app.searched",
			"ALTER TABLE app.searched DROP INDEX IF EXISTS words; ALTER TABLE app.searched ADD FULLTEXT words (body)",
		}},
		{"engines", map[string]string{"app.aria": ") ENGINE=Aria", "app.isam": ") ENGINE=MyISAM"}, []string{
			"ALTER TABLE app.aria FORCE", "TRUNCATE app.isam",
		}},
		{"names", map[string]string{"`dépôt-1`.`Zähler 2`": ")"}, []string{
			"RENAME TABLE `dépôt-1`.`Zähler 2` TO app.`表`, app.`表` TO `dépôt-1`.`Zähler 2`",
			"ALTER TABLE `dépôt-1`.`Zähler 2` FORCE, ALGORITHM=COPY",
		}},
	}
	if o.Settings["innodb_file_per_table"] == "ON" && o.Init["innodb_page_size"] != "32K" {
		optional = append(optional, feature{"compression", map[string]string{
			"app.zipped": ") ROW_FORMAT=COMPRESSED KEY_BLOCK_SIZE=2", "app.punched": ") PAGE_COMPRESSED=1",
		}, []string{"OPTIMIZE TABLE app.zipped", "TRUNCATE app.punched"}})
	}
	return append(s, lists.Where(optional, func(feature) bool { return random.IntN(3) > 0 })...)
}

func (s schema) names() []string { return lists.Map(s, func(f feature) string { return f.name }) }

func (s schema) create() string {
	var b strings.Builder
	b.WriteString("SET NAMES utf8mb4; CREATE DATABASE app; CREATE DATABASE `dépôt-1`; CREATE TABLE app.ledger (id BIGINT PRIMARY KEY);\n")
	for _, f := range s {
		for _, table := range slices.Sorted(maps.Keys(f.tables)) {
			b.WriteString("CREATE TABLE " + table + " " + columns + f.tables[table] + ";\n")
		}
	}
	return b.String()
}

func (s schema) tables() (names []string) {
	for _, f := range s {
		names = append(names, slices.Sorted(maps.Keys(f.tables))...)
	}
	return names
}
