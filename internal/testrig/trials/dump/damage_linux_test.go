//go:build trials

package dump

import (
	"bytes"
	"context"
	"database/sql"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
)

var (
	damages    = flag.Int("damages", 0, "how many damaged copies of killed servers to dump; 0 skips the trial")
	cipherMode = flag.String("encrypt", "", "with -damages: encrypt tables and redo log with this file_key_management_encryption_algorithm")
)

const trialKey = "5d1c0a8e3b7f4962a1e8c4d07b3f9a62"

// keyFile writes the key file of -encrypt.
func keyFile(t *testing.T) string {
	file := t.TempDir() + "/keys"
	require.NoError(t, os.WriteFile(file, []byte("1;"+trialKey+"\n"), 0o600))
	return file
}

const damagesPerKill = 5

var shopSchema = []string{
	"CREATE TABLE orders (id INT PRIMARY KEY, u INT UNIQUE, pad VARCHAR(400))",
	"CREATE TABLE items (id INT AUTO_INCREMENT PRIMARY KEY, up INT, FOREIGN KEY (up) REFERENCES orders (id) ON DELETE CASCADE)",
	"CREATE TABLE parts (id INT PRIMARY KEY, body BLOB) PARTITION BY HASH (id) PARTITIONS 3",
	"CREATE TRIGGER padded BEFORE INSERT ON orders FOR EACH ROW SET NEW.pad = REPEAT('p', 300)",
	"CREATE PROCEDURE nothing() DO 1",
	"INSERT INTO orders (id, u) SELECT seq, seq FROM seq_1_to_3000",
	"INSERT INTO parts SELECT seq, REPEAT('b', IF(seq % 20, 99, 20000)) FROM seq_1_to_300",
}

// startWithDefaults starts a server without any option but its places and those of -encrypt. The result is nil if it refuses the directory.
func startWithDefaults(t *testing.T, dataDir string) *server {
	t.Helper()
	home := t.TempDir()
	options := []string{"--datadir=" + dataDir, "--user=root", "--tmpdir=" + home}
	if *cipherMode != "" {
		options = append(options, "--plugin-load-add=file_key_management", "--file-key-management-filename="+keyFile(t),
			"--file-key-management-encryption-algorithm="+*cipherMode, "--innodb-encrypt-tables=ON", "--innodb-encrypt-log=ON", "--innodb-encryption-threads=1")
	}
	if _, err := os.Stat(dataDir); err != nil {
		out, err := command(t, "mariadb-install-db", "", append(options, "--auth-root-authentication-method=normal", "--skip-test-db")...).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	s := &server{socket: home + "/socket", dataDir: dataDir}
	s.process = command(t, "mariadbd", "", append(options, "--skip-networking", "--socket="+s.socket, "--pid-file="+home+"/pid")...)
	require.NoError(t, s.process.Start())
	var err error
	s.db, err = sql.Open("mysql", "root@unix("+s.socket+")/?readTimeout=30s")
	require.NoError(t, err)
	for deadline := time.Now().Add(time.Minute); s.db.PingContext(t.Context()) != nil; time.Sleep(50 * time.Millisecond) {
		state, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", s.process.Process.Pid))
		if bytes.Contains(state, []byte(") Z ")) || time.Now().After(deadline) {
			s.kill()
			return nil
		}
	}
	return s
}

func (s *server) kill() {
	_ = s.process.Process.Kill() // it may have crashed
	_ = s.process.Wait()
	_ = s.db.Close()
}

// killUnderLoad kills the server while two clients write.
func (s *server) killUnderLoad(ctx context.Context, random *rand.Rand) {
	var clients sync.WaitGroup
	load, stop := context.WithCancel(ctx)
	for range 2 {
		r := rand.New(rand.NewPCG(random.Uint64(), 0))
		clients.Go(func() {
			for load.Err() == nil {
				statement := []string{
					"REPLACE INTO shop.orders (id, u) VALUES (%d, %d)", "INSERT INTO shop.items (up) VALUES (%d), (%d)",
					"REPLACE INTO shop.parts VALUES (%d, REPEAT('c', %d))", "UPDATE shop.orders SET pad = 'short' WHERE id > %d LIMIT %d",
				}[r.IntN(4)]
				_, _ = s.db.ExecContext(load, fmt.Sprintf(statement, r.IntN(4000), r.IntN(4000)>>r.IntN(8))) // conflicts are part of the load
			}
		})
	}
	time.Sleep(time.Duration(200+random.IntN(600)) * time.Millisecond)
	s.kill()
	stop()
	clients.Wait()
}

// rowCounts omits the tables that the server cannot read.
func (s *server) rowCounts(ctx context.Context) map[string]int {
	counts := map[string]int{}
	for _, table := range []string{"orders", "items", "parts"} {
		var n int
		if s.db.QueryRowContext(ctx, "SELECT COUNT(*) FROM shop."+table+" FORCE INDEX (PRIMARY)").Scan(&n) == nil {
			counts[table] = n
		}
	}
	return counts
}

func (s *server) checksums(t *testing.T) [][2]string {
	return s.pairs(t, "CHECKSUM TABLE shop.orders, shop.items, shop.parts EXTENDED")
}

func (s *server) shopState(t *testing.T) [][2]string {
	return slices.Concat(s.checksums(t),
		s.pairs(t, "SELECT trigger_name, action_statement FROM information_schema.triggers WHERE trigger_schema = 'shop'"),
		s.pairs(t, "SELECT name, body FROM mysql.proc WHERE db = 'shop'"),
		s.pairs(t, "SELECT table_name, referenced_table_name FROM information_schema.referential_constraints WHERE constraint_schema = 'shop'"))
}

// damageOneFile removes or truncates a file, or zeroes one of its blocks that are in use, or flips a bit in one.
func damageOneFile(t *testing.T, dir string, r *rand.Rand) (description string) {
	const blockSize = 4096
	var files []string
	for _, pattern := range []string{"ibdata1", "ibdata1", "ib_logfile0", "ib_logfile0", "undo*", "shop/*.*", "shop/*.ibd", "mysql/proc.*"} {
		matches, _ := filepath.Glob(filepath.Join(dir, pattern))
		files = append(files, matches...)
	}
	if r.IntN(5) == 0 { // most others do not concern the application
		files, _ = filepath.Glob(filepath.Join(dir, "*"))
		inDatabases, _ := filepath.Glob(filepath.Join(dir, "*", "*"))
		files = slices.DeleteFunc(append(files, inDatabases...), func(file string) bool {
			info, err := os.Stat(file)
			return err != nil || info.IsDir() || info.Size() == 0
		})
	}
	file := files[r.IntN(len(files))]
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	var used []int
	for at := 0; at < len(content); at += blockSize {
		if block := content[at:min(at+blockSize, len(content))]; bytes.Count(block, []byte{0}) < len(block) {
			used = append(used, at)
		}
	}
	at := append(used, 0)[r.IntN(max(1, len(used)))]
	block := content[at:min(at+blockSize, len(content))]
	kind := []string{"removed", "truncated", "zeroed", "flipped"}[r.IntN(4)]
	switch kind {
	case "removed":
		err = os.Remove(file)
	case "truncated":
		err = os.Truncate(file, int64(at))
	case "zeroed":
		clear(block)
		err = os.WriteFile(file, content, 0o600)
	default:
		block[r.IntN(len(block))] ^= 1 << r.IntN(8)
		err = os.WriteFile(file, content, 0o600)
	}
	require.NoError(t, err)
	return fmt.Sprintf("%s %s at %d", strings.TrimPrefix(file, dir+"/"), kind, at)
}

func copyDirectory(t *testing.T, from, to string) {
	require.NoError(t, os.RemoveAll(to))
	require.NoError(t, exec.CommandContext(t.Context(), "cp", "-a", "--sparse=always", from, to).Run())
}

// dumpAsAdvised adds --unrecovered if the program asks for it.
func dumpAsAdvised(t *testing.T, lastwrite, dataDir string) (script []byte, summary string, status int) {
	args := []string{"dump", dataDir}
	if *cipherMode != "" {
		args = append(args, "--key-file", keyFile(t))
	}
	for _, args := range [][]string{args, append(args, "--unrecovered")} {
		var messages bytes.Buffer
		dump := exec.CommandContext(t.Context(), lastwrite, args...)
		dump.Stderr = &messages
		script, _ = dump.Output() // the caller checks the status
		summary = messages.String()
		status = dump.ProcessState.ExitCode()
		if status != 4 || !strings.Contains(summary, "--unrecovered") {
			break
		}
	}
	assert.NotContains(t, string(script)+summary, trialKey)
	return script, summary, status
}

// mayDiffer reports whether the damaged file can have changed a table, and the summary of the dump warns of that.
// Any file of InnoDB can keep the redo log from being applied, which concerns all tables.
func mayDiffer(table, damagedFile, summary string) bool {
	isSystemFile := strings.HasPrefix(damagedFile, "ib") || strings.HasPrefix(damagedFile, "undo")
	isOwnFile := strings.HasPrefix(damagedFile, strings.Replace(table, ".", "/", 1))
	if strings.Contains(summary, "WARNING: ") && (isSystemFile || filepath.Ext(damagedFile) == ".ibd") {
		return true
	}
	return (isSystemFile || isOwnFile) && strings.Contains(summary, " "+table+": ")
}

func TestMayDiffer(t *testing.T) {
	const (
		aboutAll   = "WARNING: the pages were read as they are"
		aboutTable = "LOST in shop.orders: the rows after id=3"
	)
	for _, c := range []struct {
		file, summary string
		want          bool
	}{
		{"shop/orders.ibd", aboutTable, true},
		{"ibdata1", aboutTable, true},
		{"ib_logfile0", aboutAll, true},
		{"shop/items.ibd", aboutAll, true},
		{"shop/orders.ibd", "", false},
		{"shop/items.ibd", aboutTable, false},
		{"mysql/proc.MAD", aboutAll, false},
	} {
		assert.Equal(t, c.want, mayDiffer("shop.orders", c.file, c.summary), "%+v", c)
	}
}

// TestDamagedFiles: every dump loads, no table has fewer rows than the server recovers, status 0 means that nothing is missing,
// and a table is exact unless a warning concerns it.
func TestDamagedFiles(t *testing.T) {
	if *damages == 0 {
		t.Skip("needs -damages: see docs/dev/trials-dump.md")
	}
	work := t.TempDir()
	lastwrite := build.ProgramOr(t, *program)
	random := rand.New(rand.NewPCG(*seed, 1))
	target := startWithDefaults(t, work+"/target")
	defer target.kill()
	source := startWithDefaults(t, work+"/source")
	require.Empty(t, source.runEpisode(t, "shop", shopSchema))
	source.stop(t)
	source = startWithDefaults(t, source.dataDir)
	var want [][2]string
	tally := map[string]int{}
	for number := range *damages {
		if number%damagesPerKill == 0 {
			source.killUnderLoad(t.Context(), random)
			copyDirectory(t, source.dataDir, work+"/killed")
			source = startWithDefaults(t, source.dataDir)
			want = source.shopState(t)
		}
		t.Run(strconv.Itoa(number), func(t *testing.T) {
			defer postmortem.KeepIfFailed(t, work)
			copyDirectory(t, work+"/killed", work+"/damaged")
			description := damageOneFile(t, work+"/damaged", random)
			script, summary, status := dumpAsAdvised(t, lastwrite, work+"/damaged")
			tally[fmt.Sprint("status ", status)]++
			require.Contains(t, []int{0, 1}, status, "%s: %s", description, summary)
			require.NoError(t, os.WriteFile(work+"/dump.sql", script, 0o600))
			target.pairs(t, "DROP DATABASE IF EXISTS shop")
			_, rejection := target.load(t, []string{work + "/dump.sql"})
			if status == 0 {
				assert.Empty(t, rejection, description)
				assert.Equal(t, want, target.shopState(t), "%s: %s", description, summary)
			} else {
				assert.Contains(t, rejection, partialLoad, description)
				file, _, _ := strings.Cut(description, " ")
				for i, checksum := range target.checksums(t) {
					assert.True(t, checksum == want[i] || mayDiffer(checksum[0], file, summary), "%s: %s: %s", description, checksum[0], summary)
				}
			}
			var recovered map[string]int
			if s := startWithDefaults(t, work+"/damaged"); s != nil {
				recovered = s.rowCounts(t.Context())
				s.kill()
				tally["the server starts"]++
			}
			loaded := target.rowCounts(t.Context())
			for table, rows := range recovered {
				assert.GreaterOrEqual(t, loaded[table], rows, "%s: %s: %s", description, table, summary)
				tally["tables compared with the server"]++
			}
			t.Logf("%s: status %d, loaded %v, the server has %v", description, status, loaded, recovered)
		})
	}
	source.kill()
	t.Log(tally)
}
