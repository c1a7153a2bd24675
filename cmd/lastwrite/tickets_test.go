package main

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// A failedStart is planted in the first node of a case. In its texts, PASSWORD, ROW, HOST and TABLE stand for markers.
type failedStart struct {
	family, name string
	files        map[string]string // appended to
	reveals      string            // what a report still has to say
}

var failedStarts = []failedStart{
	{
		"galera", "clean-stop-one-by-one",
		map[string]string{
			"my.cnf":         "[mariadbd]\nwsrep_cluster_address=gcomm://HOST.example\n!includedir conf.d\n",
			"conf.d/sst.cnf": "[mariadbd]\nwsrep_sst_auth: \"sst:PASSWORD\"\n",
			"TABLE/db.opt":   "default-character-set=latin1\n",
			"error.log": "2027-01-02 03:04:05 0 [Note] Starting MariaDB 10.11.19-MariaDB source revision 1 as process 7\n" +
				"2027-01-02 03:04:05 0 [Warning] WSREP: Failed to resolve tcp://HOST.example:4567\n" +
				"2027-01-02 03:04:05 2 [ERROR] Slave SQL: on table TABLE.t; Duplicata du champ 'ROW' pour la clef 'PRIMARY', Error_code: 1062\n" +
				"sh: 1: PASSWORD: not found\n" +
				"2027-01-02 03:04:05 0 [ERROR] mariadbd: unknown option '--wsrep_sst_auth: \"sst:PASSWORD\"'\n" +
				"2027-01-02 03:04:05 0 [ERROR] Aborting\n",
		},
		"unknown option '--wsrep_sst_auth",
	},
	{
		"manticore", "clean-stop-staggered",
		map[string]string{
			"etc/manticoresearch/manticore.conf": "source TABLE\n{\n\tsql_host = HOST.example\n\tsql_pass PASSWORD\n}\n",
			"var/log/manticore/searchd.log": "[Sat Jan  2 03:04:05.000 2027] [7] starting daemon version '13.11.1 2f9c226b6@260814' ...\n" +
				"[Sat Jan  2 03:04:05.100 2027] [7] WARNING: 'HOST.example:9312': receiving failure (errno=111, msg=Connection refused)\n" +
				"[Sat Jan  2 03:04:05.200 2027] [7] WARNING: table 'TABLE': duplicate id 'ROW'\n" +
				"[Sat Jan  2 03:04:05.300 2027] [7] WARNING: conn HOST.example:5123(1), sock=9: failed; query 'INSERT INTO TABLE VALUES (1, 'ROW')'\n" +
				"[Sat Jan  2 03:04:05.400 2027] [7] FATAL: failed to parse config file '/etc/HOST/manticore.conf': expected '=', got PASSWORD\n",
		},
		"failed to parse config file",
	},
	{
		"wesql-synthetic", "three-node-leader-crash",
		map[string]string{
			"my.cnf": "[mysqld]\nobjectstore_endpoint=https://HOST.example\nobjectstore_bucket=TABLE\nobjectstore_secret_key PASSWORD\n",
			"mysqld.err": "2027-01-02T03:04:05.000000Z 0 [System] [MY-010116] [Server] mysqld (mysqld 8.0.35) starting as process 7\n" +
				"2027-01-02T03:04:05.100000Z 5 [ERROR] [MY-010584] [Repl] Replica SQL: on table app.TABLE; Duplicate entry 'ROW' for key 'PRIMARY'\n" +
				"2027-01-02T03:04:05.200000Z 0 [ERROR] [MY-000000] [Server] the signature with PASSWORD was refused by HOST.example\n" +
				"2027-01-02T03:04:05.300000Z 0 [ERROR] [MY-000068] [Server] unknown option '--objectstore_secret_key PASSWORD'.\n" +
				"2027-01-02T03:04:05.400000Z 0 [ERROR] [MY-010119] [Server] Aborting\n",
		},
		"[redacted]",
	},
}

// TestTicketsLeakNothing: no report and no bundle has a secret or a row, and a strict one has no name either.
func TestTicketsLeakNothing(t *testing.T) {
	name := strings.Repeat(mark, 5)
	for level, markers := range map[string]*strings.Replacer{
		"values": strings.NewReplacer("PASSWORD", "P"+name+"1", "ROW", secret("row"), "HOST", "db7", "TABLE", "invoices"),
		"strict": strings.NewReplacer("PASSWORD", "P"+name+"1", "ROW", secret("row"), "HOST", "h"+name, "TABLE", "t"+name),
	} {
		for _, f := range failedStarts {
			t.Run(f.family+"/"+level, func(t *testing.T) {
				t.Parallel()
				c := fixtures.Open(t, f.family, f.name)
				for file, text := range f.files {
					plant{t, c.Nodes[0].Path}.write(markers.Replace(file), markers.Replace(text))
				}
				reports := outputs(t, c.Dir, level)
				assertSecret(t, "a report", []byte(reports))
				assert.True(t, strings.Contains(reports, f.reveals), "no report has %q", f.reveals)
				ticket := filepath.Join(t.TempDir(), "ticket.tar.zst")
				var said bytes.Buffer
				env := invocation.Env{Stdout: &said, Stderr: &said, Getenv: os.Getenv, Terminal: func(io.Writer) (int, bool) { return 0, false }}
				require.Equal(t, invocation.ExitOK, command.Main([]string{"bundle", c.Dir, "--redact", level, "-o", ticket}, env), said.String())
				require.Equal(t, invocation.ExitOK, command.Main([]string{"inspect", ticket}, env), said.String())
				assertSecret(t, "inspect", said.Bytes())
				assertSecret(t, "the bundle", decompressed(t, ticket))
			})
		}
	}
}

func decompressed(t *testing.T, file string) []byte {
	t.Helper()
	packed, err := os.ReadFile(file)
	require.NoError(t, err)
	z, err := zstd.NewReader(nil)
	require.NoError(t, err)
	defer z.Close()
	data, err := z.DecodeAll(packed, nil)
	require.NoError(t, err)
	return data
}
