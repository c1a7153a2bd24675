package dump_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

const encryptedTables = `USE shop;
CREATE TABLE sealed (id INT PRIMARY KEY, body BLOB) SELECT seq id, REPEAT('b', IF(seq % 100, 9, 20000)) body FROM seq_1_to_3000;
CREATE TABLE plain (id INT PRIMARY KEY) ENCRYPTED=NO SELECT 4711 id;
CREATE TABLE zipped (id INT PRIMARY KEY) ROW_FORMAT=COMPRESSED SELECT 1 id;
CREATE TABLE squeezed (id INT PRIMARY KEY) PAGE_COMPRESSED=1 SELECT 1 id;
SET GLOBAL innodb_checksum_algorithm = crc32;
CREATE TABLE old_sealed (id INT PRIMARY KEY, FOREIGN KEY (id) REFERENCES plain (id)) SELECT 4711 id;
CREATE TABLE old_squeezed (id INT PRIMARY KEY) PAGE_COMPRESSED=1 SELECT 1 id`

func TestEncryptedTables(t *testing.T) {
	for _, mode := range []string{"AES_CBC", "AES_CTR"} {
		t.Run(mode, func(t *testing.T) {
			s := newServer(t, realserver.Options{Encrypted: true, Init: map[string]string{"loose_file_key_management_encryption_algorithm": mode}})
			s.sql(encryptedTables)
			keyFile := strings.TrimSpace(s.sql("SELECT @@file_key_management_filename"))
			keys, err := os.ReadFile(keyFile)
			require.NoError(t, err)
			key := regexp.MustCompile(`\w{32}`).FindString(string(keys))
			wrongFile := filepath.Join(t.TempDir(), "wrong")
			require.NoError(t, os.WriteFile(wrongFile, []byte("1;"+strings.Repeat("ab", 32)), 0o600))

			clean := s.save("clean")
			for _, flags := range [][]string{nil, {"--key-file", wrongFile}} {
				out, summary := run(t, 1, append([]string{"dump", clean}, flags...)...)
				assert.Equal(t, 5, strings.Count(summary, ": it is encrypted, "), summary)
				assert.Contains(t, out, "(4711)")
			}
			out, _ := run(t, 0, "dump", filepath.Join(clean, "shop", "sealed.ibd"), "--key-file", keyFile, "--format", "jsonl")
			assert.Equal(t, 3000, rowCount(out, "sealed"))

			s.start()
			s.sql("DELETE FROM shop.sealed WHERE id < 10")
			want := s.state()
			require.NoError(t, s.connect().Exec("BEGIN NOT ATOMIC START TRANSACTION; DELETE FROM shop.sealed WHERE id < 99; END"))
			s.sql("FLUSH ENGINE LOGS")
			s.node.Kill()
			crashed := without(t, s.node.Dir)
			_, summary, status := tryRun(t, "dump", crashed)
			assert.Contains(t, []int{1, 4}, status, "4 unless the server had time for a checkpoint")
			assert.Contains(t, summary, "--key-file")
			given, summary := run(t, 0, "dump", "node="+crashed, "--key-file", keyFile)
			assert.NotContains(t, given+summary, key)
			found, _ := run(t, 0, "dump", "node="+s.node.Home) // the key file is beside the data directory
			assert.Equal(t, given, found)
			answer, _, _ := tryRun(t, "analyze", "-v", s.node.Home)
			assert.NotContains(t, answer, "alformed")
			assert.NotContains(t, answer, key)
			run(t, 0, "diff", "a="+clean, "b="+crashed, "--tables", "--key-file", keyFile)

			require.NoError(t, s.node.StartAlone(t.Context()))
			s.load(given)
			assert.Equal(t, want, s.state())
		})
	}
}

func TestUnusableKeyFiles(t *testing.T) {
	for content, cause := range map[string]string{"Salted__12345678": "openssl", "2;" + strings.Repeat("ab", 16): "ID 1", "": "ID 1"} {
		file := filepath.Join(t.TempDir(), "keys")
		require.NoError(t, os.WriteFile(file, []byte(content), 0o600))
		_, message := run(t, 3, "dump", t.TempDir(), "--key-file", file)
		assert.Contains(t, message, cause)
		assert.NotContains(t, message, "abab")
	}
}
