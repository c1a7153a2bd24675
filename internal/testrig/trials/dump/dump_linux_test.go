package dump

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	tableCount = flag.Int("tables", 0, "how many tables to draw from MariaDB's tests; 0 skips the trial")
	seed       = flag.Uint64("seed", 1, "the seed of the draw")
	suiteDir   = flag.String("suites", "/usr/share/mysql/mysql-test", "the directory of MariaDB's tests")
	rootDir    = flag.String("root", "", "use the MariaDB of this root file system")
	mySQLDir   = flag.String("mysql", "", "use the MySQL 8 whose programs are in DIR/bin")
	pageSize   = flag.String("page-size", "16K", "innodb_page_size")
	keepDir    = flag.String("keep", "", "keep the original data directory here, or reuse it if it exists")
	program    = flag.String("program", "", "the lastwrite to test; by default it is built")
)

// A table is what a server says about one.
type table struct {
	Definition []byte // may be invalid UTF-8
	Checksum   string
}

const listTables = "SELECT table_schema, table_name FROM information_schema.tables " +
	"WHERE table_schema NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema') AND engine = 'InnoDB'"

// tables describes the InnoDB tables by DATABASE.TABLE.
func (s *server) tables(t *testing.T) map[string]table {
	t.Helper()
	tables := map[string]table{}
	for _, p := range s.pairs(t, listTables) {
		name := quote(p[0]) + "." + quote(p[1])
		tables[p[0]+"."+p[1]] = table{[]byte(s.pairs(t, "SHOW CREATE TABLE "+name)[0][1]), s.pairs(t, "CHECKSUM TABLE "+name+" EXTENDED")[0][1]}
	}
	return tables
}

// dropUnreadable removes the tables that the server itself cannot read.
func (s *server) dropUnreadable(t *testing.T) {
	t.Helper()
	for _, p := range s.pairs(t, listTables) {
		name := quote(p[0]) + "." + quote(p[1])
		if err := s.db.QueryRowContext(t.Context(), "CHECKSUM TABLE "+name).Scan(new(string), new(string)); err != nil && !s.recoverFromCrash(t, p[0]) {
			t.Logf("the server cannot read %s: %v", name, err)
			s.pairs(t, "DROP TABLE IF EXISTS "+name)
		}
	}
}

// original fills dataDir unless an earlier run did, and returns its tables as the server shows them after a restart.
func original(t *testing.T, dataDir string) (tables map[string]table) {
	t.Helper()
	if text, err := os.ReadFile(dataDir + ".json"); err == nil {
		require.NoError(t, json.Unmarshal(text, &tables))
		return tables
	}
	if _, err := os.Stat(dataDir); err != nil {
		s := startServer(t, dataDir)
		s.runOwnWorkload(t)
		s.runWorkloads(t)
		s.stop(t)
	}
	s := startServer(t, dataDir)
	defer s.stop(t)
	s.dropUnreadable(t)
	tables = s.tables(t)
	text, err := json.Marshal(tables)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(dataDir+".json", text, 0o600))
	return tables
}

// runDump returns the files of the dump and the program's messages.
func runDump(t *testing.T, dataDir string) (files []string, messages string) {
	t.Helper()
	path, outDir := *program, t.TempDir()+"/out"
	if path == "" {
		path = t.TempDir() + "/lastwrite"
		out, err := exec.CommandContext(t.Context(), "go", "build", "-o", path, "../../../../cmd/lastwrite").CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	cmd := exec.CommandContext(t.Context(), path, "dump", dataDir, "--out", outDir)
	out, err := cmd.CombinedOutput()
	require.Contains(t, []int{0, 1}, cmd.ProcessState.ExitCode(), "%v: %s", err, out)
	files, err = filepath.Glob(outDir + "/*.sql")
	require.NoError(t, err)
	require.NotEmpty(t, files, "%s", out)
	return files, string(out)
}

func TestDump(t *testing.T) {
	if *tableCount == 0 {
		t.Skip("needs -tables: make trials-dump")
	}
	dataDir := *keepDir
	if dataDir == "" {
		dataDir = t.TempDir() + "/original"
	}
	want := original(t, dataDir)
	checkStatementsAsDefinitions(t, dataDir, want)
	files, messages := runDump(t, dataDir)
	s := startServer(t, t.TempDir()+"/loaded")
	defer s.stop(t)
	for _, file := range files {
		if out, err := s.load(t, file); err != nil {
			t.Errorf("%s does not load: %s", filepath.Base(file), out[max(0, len(out)-400):])
		}
	}
	got, equal, refused := s.tables(t), 0, 0
	for _, name := range slices.Sorted(maps.Keys(want)) {
		_, reason, isRefused := strings.Cut(messages, "skipped "+name+": ")
		switch loaded, exists := got[name]; {
		case isRefused:
			reason, _, _ = strings.Cut(reason, "\n")
			t.Logf("refused %s: %s", name, reason)
			refused++
		case !exists:
			t.Errorf("%s is missing", name)
		case !assert.Equal(t, string(want[name].Definition), string(loaded.Definition), name):
		case want[name].Checksum != loaded.Checksum:
			t.Errorf("%s has other rows", name)
		default:
			equal++
		}
	}
	t.Logf("%s: %d tables, %d equal, %d refused", s.pairs(t, "SELECT VERSION(), ''")[0][0], len(want), equal, refused)
}
