package servers

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/fixtures/redolog"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// Where Percona XtraDB Cluster keeps its position: in page 5 of the system
// tablespace, after a magic number.
const (
	mysqlPage     = 16384
	trxSysPage    = 5
	positionAt    = 38 + mysqlPage - 3500
	positionMagic = 0x77737265
)

// TestGaleraMySQL kills MySQL under load and adds a position of wsrep to the end of
// its redo log, as Percona's server writes it with each commit. The program has to
// find it there, and the server's own recovery brings it to the page. That goes
// wrong if either reads the log to another end.
func TestGaleraMySQL(t *testing.T) {
	s, data := newMySQLServer(t)
	for round := range max(1, *crashes) {
		s.crash(data)
		dead := filepath.Join(s.dir, fmt.Sprintf("crash%d", round))
		require.NoError(t, realserver.CopyDir(t.Context(), data, dead))
		want := int64(1000 + round)
		appendPosition(t, dead, want)
		state := fmt.Sprintf("# GALERA saved state\nversion: 2.1\nuuid:    %x-0000-0000-0000-000000000000\nseqno:   -1\nsafe_to_bootstrap: 0\n", mysqlGroup[:4])
		require.NoError(t, os.WriteFile(filepath.Join(dead, "grastate.dat"), []byte(state), 0o644))
		node := readGalera(t, "n1="+dead).node(t, "n1")
		s.recover(dead)
		assert.Equal(t, want, positionOnPage(t, dead), "crash %d: the server did not read the log to its end", round)
		assert.Equal(t, want, int64(node.Position.Index), "crash %d", round)
		assert.Equal(t, "exact", string(node.Position.Bound), "crash %d", round)
		require.NoError(t, os.RemoveAll(dead))
	}
}

var mysqlGroup = [16]byte{0xaa, 1, 2, 3}

// A mysqlServer is one server at a time in a directory for its socket.
type mysqlServer struct {
	*testing.T
	dir    string
	random *rand.Rand
}

// newMySQLServer also returns a new data directory.
func newMySQLServer(t *testing.T) (s *mysqlServer, data string) {
	fixtures.FullTier(t)
	version, err := exec.Command("mysqld", "--no-defaults", "--version").Output()
	if err != nil || bytes.Contains(version, []byte("MariaDB")) {
		t.Skip("no MySQL here: see .ci/in-root, and install mysql-server in it")
	}
	t.Log(string(version))
	s = &mysqlServer{T: t, dir: t.TempDir(), random: rand.New(rand.NewPCG(*crashSeed, 0))}
	require.NoError(t, os.Chmod(filepath.Dir(s.dir), 0o755))
	require.NoError(t, exec.Command("chown", "nobody", s.dir).Run())
	data = filepath.Join(s.dir, "data")
	out, err := s.command(data, "--initialize-insecure").CombinedOutput()
	require.NoError(t, err, "%s", out)
	return s, data
}

func (s *mysqlServer) command(data string, more ...string) *exec.Cmd {
	return exec.Command("mysqld", append([]string{"--no-defaults", "--user=nobody", "--datadir=" + data, "--innodb-redo-log-capacity=8M",
		"--innodb-buffer-pool-size=32M", "--socket=" + filepath.Join(s.dir, "s"), "--pid-file=" + filepath.Join(s.dir, "pid"), "--skip-networking", "--mysqlx=OFF"}, more...)...)
}

func (s *mysqlServer) sql(statements string) error {
	cmd := exec.Command("mysql", "--no-defaults", "--socket="+filepath.Join(s.dir, "s"), "--user=root", "--force")
	cmd.Stdin = strings.NewReader(statements)
	return cmd.Run()
}

// start starts the server and waits until it answers.
func (s *mysqlServer) start(data string) *exec.Cmd {
	s.Helper()
	var log bytes.Buffer
	cmd := s.command(data)
	cmd.Stdout, cmd.Stderr = &log, &log
	require.NoError(s, cmd.Start())
	s.Cleanup(func() { _ = cmd.Process.Kill() })
	for end := time.Now().Add(2 * time.Minute); s.sql("SELECT 1") != nil; time.Sleep(200 * time.Millisecond) {
		require.True(s, time.Now().Before(end), "mysqld does not answer")
	}
	return cmd
}

// crash lets clients write, and kills the server at any moment.
func (s *mysqlServer) crash(data string) {
	server := s.start(data)
	require.NoError(s, s.sql("CREATE DATABASE IF NOT EXISTS d; CREATE TABLE IF NOT EXISTS d.t (i INT AUTO_INCREMENT PRIMARY KEY, b TEXT, KEY (b(9)));"))
	done := make(chan struct{})
	go func() {
		defer close(done)
		for {
			var b strings.Builder
			for range 100 {
				fmt.Fprintf(&b, "INSERT INTO d.t (b) VALUES (REPEAT('%c', %d)); UPDATE d.t SET b = CONCAT(b, 'x') ORDER BY i DESC LIMIT 2;\n", 'a'+s.random.IntN(26), s.random.IntN(3000))
			}
			if s.sql(b.String()) != nil {
				return
			}
		}
	}()
	time.Sleep(time.Second + time.Duration(rand.IntN(2000))*time.Millisecond)
	require.NoError(s, server.Process.Kill())
	_ = server.Wait() // killed, as is meant
	<-done
}

// recover lets a server apply its log and shut down.
func (s *mysqlServer) recover(data string) {
	server := s.start(data)
	require.NoError(s, s.sql("SHUTDOWN"))
	err := server.Wait()
	require.True(s, err == nil || errors.As(err, new(*exec.ExitError)), "%v", err)
}

// appendPosition adds a mini-transaction with a position after the last whole one
// of a redo log.
func appendPosition(t *testing.T, dir string, seqno int64) {
	names, err := filepath.Glob(filepath.Join(dir, "#innodb_redo", "#ib_redo*[0-9]"))
	require.NoError(t, err)
	var files []innodb.File
	for _, name := range names {
		f, err := os.OpenFile(name, os.O_RDWR, 0)
		require.NoError(t, err)
		defer f.Close()
		info, err := f.Stat()
		require.NoError(t, err)
		files = append(files, innodb.File{Name: filepath.Base(name), Size: info.Size(), At: f})
	}
	log, refusal, _, err := innodb.ReadLog(t.Context(), files, func([]byte) {})
	require.NoError(t, err)
	require.Empty(t, refusal)
	value := append(binary.BigEndian.AppendUint32(nil, positionMagic), redolog.XID(mysqlGroup, seqno)...)
	record := redolog.MySQLString(0, trxSysPage, positionAt, value...)
	record[0] |= 0x80 // the only one of its mini-transaction
	const header, trailer, block, first = 12, 508, 512, 2048
	for lsn, begun := log.End, false; len(record) > 0; {
		aligned, from := lsn&^(block-1), max(int(lsn%block), header)
		var b [block]byte
		var at int64
		var file *os.File
		for _, f := range files {
			var head [16]byte
			_, err := f.At.ReadAt(head[:], 0)
			require.NoError(t, err)
			if start := binary.BigEndian.Uint64(head[8:]); aligned >= start && aligned < start+uint64(f.Size)-first {
				file, at = f.At.(*os.File), first+int64(aligned-start)
			}
		}
		require.NotNil(t, file, "no file has LSN %d", aligned)
		_, err := file.ReadAt(b[:], at)
		require.NoError(t, err)
		if lsn%block <= header { // what is there was written before
			clear(b[:])
		}
		binary.BigEndian.PutUint32(b[0:], uint32(aligned/block)&0x3fffffff+1)
		binary.BigEndian.PutUint32(b[8:], uint32(aligned/block>>30)+1)
		if !begun && binary.BigEndian.Uint16(b[6:]) == 0 {
			binary.BigEndian.PutUint16(b[6:], uint16(from))
		}
		begun = true
		n := copy(b[from:trailer], record)
		record, lsn = record[n:], aligned+uint64(from+n)
		if from+n == trailer {
			lsn = aligned + block
		}
		binary.BigEndian.PutUint16(b[4:], uint16(lsn-aligned))
		redolog.SealBlock(b[:])
		_, err = file.WriteAt(b[:], at)
		require.NoError(t, err)
	}
}

// positionOnPage reads the position that a server left in the system tablespace.
func positionOnPage(t *testing.T, dir string) int64 {
	data, err := os.ReadFile(filepath.Join(dir, "ibdata1"))
	require.NoError(t, err)
	const seqnoAt = 4 + 12 + 24
	return int64(binary.LittleEndian.Uint64(data[trxSysPage*mysqlPage+positionAt+seqnoAt:]))
}
