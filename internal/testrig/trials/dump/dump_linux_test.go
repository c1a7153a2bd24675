//go:build trials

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

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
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

const equal, failed = "equal", "failed"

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
	outDir := postmortem.TempDir(t) + "/out"
	cmd := exec.CommandContext(t.Context(), build.ProgramOr(t, *program), "dump", dataDir, "--out", outDir)
	out, err := cmd.CombinedOutput()
	require.Contains(t, []int{0, 1}, cmd.ProcessState.ExitCode(), "%v: %s", err, out)
	files, err = filepath.Glob(outDir + "/*.sql")
	require.NoError(t, err)
	require.NotEmpty(t, files, "%s", out)
	return files, string(out)
}

func TestDump(t *testing.T) {
	if *tableCount == 0 {
		t.Skip("needs -tables: make trials NAME=dump")
	}
	dataDir := *keepDir
	if dataDir == "" {
		dataDir = postmortem.TempDir(t) + "/original"
	}
	want := original(t, dataDir)
	checkStatementsAsDefinitions(t, dataDir, want)
	files, messages := runDump(t, dataDir)
	checkSingleFile(t, dataDir, filepath.Dir(files[0]))
	s := startServer(t, postmortem.TempDir(t)+"/loaded")
	defer s.stop(t)
	rejections := s.loadAll(t, files)
	got, outcomes := s.tables(t), map[string]int{}
	for _, name := range slices.Sorted(maps.Keys(want)) {
		outcome := failed
		_, reason, isRefused := strings.Cut(messages, "skipped "+name+": ")
		switch loaded, exists := got[name]; {
		case isRefused:
			outcome, _, _ = strings.Cut("refused: "+reason, "\n")
		case strings.Contains(rejections[name], "Unknown system variable 'system_versioning_insert_history'") && strings.Contains(messages, name):
			outcome = "system-versioned: this server cannot load it, as the program warns"
		case !exists || rejections[name] != "" && !(strings.Contains(rejections[name], partialLoad) && strings.Contains(messages, "WARNING on "+name+":")):
			t.Errorf("%s is not loaded: %s", name, rejections[name])
		default:
			outcome = s.compare(t, name, want[name], loaded)
		}
		if outcomes[outcome]++; outcome != equal && outcome != failed {
			t.Logf("%s: %s", name, outcome)
		}
	}
	t.Logf("%s: %d tables", s.pairs(t, "SELECT VERSION(), ''")[0][0], len(want))
	for _, outcome := range slices.Sorted(maps.Keys(outcomes)) {
		t.Logf("%5d %s", outcomes[outcome], outcome)
	}
}

// loadAll returns the client's errors by table. It loads a file again at the end if its table needs a sequence that is still missing.
func (s *server) loadAll(t *testing.T, files []string) map[string]string {
	t.Helper()
	const noSuchTable = "1146 "
	rejections, isPostponed := map[string]string{}, map[string]bool{}
	for len(files) > 0 {
		n, message := s.load(t, files)
		if n == len(files) {
			break
		}
		if file := files[n]; strings.Contains(message, noSuchTable) && !isPostponed[file] {
			files, isPostponed[file] = append(files, file), true
		} else {
			rejections[frm.NameOfFile(strings.TrimSuffix(filepath.Base(file), ".sql"))] = message
		}
		files = files[n+1:]
	}
	return rejections
}

// checkSingleFile requires that a tablespace without its data directory gives the same rows as the dump in outDir.
func checkSingleFile(t *testing.T, dataDir, outDir string) {
	t.Helper()
	rows := func(path string) []string {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool { return !strings.HasPrefix(line, "(") })
	}
	dir := postmortem.TempDir(t)
	originals, err := filepath.Glob(dataDir + "/types/instant.*")
	require.NoError(t, err)
	require.NoError(t, exec.CommandContext(t.Context(), "cp", append(originals, dir)...).Run())
	files, _ := runDump(t, dir+"/instant.ibd")
	require.Len(t, rows(files[0]), 901)
	require.Equal(t, rows(outDir+"/types.instant.sql"), rows(files[0]))
}
