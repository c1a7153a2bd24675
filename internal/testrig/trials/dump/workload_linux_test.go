//go:build trials

package dump

import (
	"context"
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// workloads are the groups of MariaDB's tests that take turns. A result file has the statements with all variables expanded.
var workloads = []string{
	"main/type_*", "suite/innodb/r/instant*", "main/ctype_*", "suite/innodb/r/*", "main/partition*", "main/*", "suite/[gv]col/r/*", "suite/versioning/r/*",
	"suite/innodb_[fgz]*/r/*", "plugin/type_*/*/*", "suite/period/r/*", "suite/sql_sequence/*", "suite/innodb/r/*alter*", "suite/parts/r/*innodb",
}

const episodesPerFile = 6

var (
	statementPattern = regexp.MustCompile(`(?ims)^(create (or replace )?(table|sequence|(\w+ )?index)|(alter|drop|rename) (table|sequence)|` +
		`insert|replace|update|delete|set|begin|commit|rollback)\b.*?;$`)
	// excluded statements reach beyond their database, wait, or write much.
	excluded = regexp.MustCompile(`(?i)global|persist|directory|connection|_file|outfile|sleep|benchmark|_lock|password|role|debug|mysql.?\.|` +
		`max_statement|read.only|storage_engine|_to_\d{5}|discard`)
	engineOption    = regexp.MustCompile(`(?i)\bengine\s*=?\s*['"]?\w+['"]?`)
	dropStatement   = regexp.MustCompile(`(?i)^drop`)
	setStatement    = regexp.MustCompile(`(?i)^set`)
	insertStatement = regexp.MustCompile(`(?i)^(insert|replace|create sequence)`)
)

// episodes splits a result file at its DROP statements, which it omits.
func episodes(text string) [][]string {
	all := [][]string{nil}
	for _, statement := range statementPattern.FindAllString(text, -1) {
		if dropStatement.MatchString(statement) {
			all = append(all, nil)
		} else if !excluded.MatchString(statement) {
			all[len(all)-1] = append(all[len(all)-1], engineOption.ReplaceAllString(statement, "ENGINE=InnoDB"))
		}
	}
	return all
}

// runWorkloads runs episodes of MariaDB's tests, each in its own database, until there are enough tables.
func (s *server) runWorkloads(t *testing.T) {
	t.Helper()
	random, used := rand.New(rand.NewPCG(*seed, 0)), map[string]bool{}
	for turn, count := 0, 0; count < *tableCount; turn++ {
		files, err := filepath.Glob(filepath.Join(*suiteDir, workloads[turn%len(workloads)]+".result"))
		require.NoError(t, err)
		require.NotEmpty(t, files, workloads[turn%len(workloads)])
		if file := files[random.IntN(len(files))]; !used[file] {
			used[file] = true
			count += s.runFile(t, file, random)
		}
	}
}

func (s *server) runFile(t *testing.T, path string, random *rand.Rand) (tables int) {
	t.Helper()
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	all, left := episodes(string(text)), episodesPerFile
	for _, i := range random.Perm(len(all)) {
		if left == 0 || len(all[i]) > 200 || !slices.ContainsFunc(all[i], insertStatement.MatchString) {
			continue
		}
		left--
		settings := slices.DeleteFunc(slices.Concat(all[:i]...), func(s string) bool { return !setStatement.MatchString(s) })
		database := fmt.Sprintf("%.50s_%d", strings.TrimSuffix(filepath.Base(path), ".result"), i)
		s.runEpisode(t, database, append(settings, all[i]...))
		if !s.recoverFromCrash(t, database) {
			tables += len(s.pairs(t, "SHOW FULL TABLES FROM "+quote(database)))
		}
	}
	return tables
}

// runEpisode runs statements in a new session, and returns their errors. MariaDB's tests provoke many.
func (s *server) runEpisode(t *testing.T, database string, statements []string) (failures []error) {
	t.Helper()
	db, err := sql.Open("mysql", "root@unix("+s.socket+")/")
	require.NoError(t, err)
	defer db.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	session, err := db.Conn(ctx)
	require.NoError(t, err)
	defer session.Close()
	prologue := []string{"CREATE DATABASE IF NOT EXISTS " + quote(database), "USE " + quote(database), "SET lock_wait_timeout=2 /*M! , max_statement_time=10 */"}
	for _, statement := range slices.Concat(prologue, statements, []string{"COMMIT"}) {
		result, err := session.ExecContext(ctx, statement)
		if err != nil {
			failures = append(failures, fmt.Errorf("%.80s: %w", statement, err))
		} else if rows, _ := result.RowsAffected(); rows > 4000 { // tests double their tables many times
			break
		}
	}
	return failures
}

// runOwnWorkload creates the tables of testdata/types.sql. Versioned comments select what a server supports.
func (s *server) runOwnWorkload(t *testing.T) {
	t.Helper()
	text, err := os.ReadFile("testdata/types.sql")
	require.NoError(t, err)
	statements := strings.Split(strings.TrimSpace(string(text)), ";\n")
	for _, p := range s.pairs(t, "SELECT character_set_name, maxlen FROM information_schema.character_sets") {
		statements = append(statements,
			fmt.Sprintf("CREATE TABLE cs_%s (c CHAR(9) DEFAULT 'a', v VARCHAR(130), t TEXT, e ENUM('x','é','я表'), PRIMARY KEY (v(3))) CHARSET %[1]s", p[0]),
			fmt.Sprintf(`INSERT IGNORE INTO cs_%s VALUES ('', '', '', 1), ('a ', 'b~{ ', 'it''s\\\n', 2), ('é†Ġ', REPEAT('я表', 65), '😀表€', 3)`, p[0]))
	}
	if failures := s.runEpisode(t, "types", statements); failures != nil {
		t.Errorf("%d statements fail, first %v", len(failures), failures[0])
	}
}

func quote(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }
