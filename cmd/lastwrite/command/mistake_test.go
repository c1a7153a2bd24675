package command_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

func TestHelpTakesPagesAndProducts(t *testing.T) {
	for guess, meant := range map[string]string{
		"kubernetes": "manual containers", "recovery kubernetes": "manual containers", "reports": "manual report", "backups": "manual verify", "backup": "manual verify",
		"mariadb": "recovery galera", "cowsql": "recovery cowsql", "bootstrap": "recovery",
	} {
		want, _, _ := run(0, strings.Fields("help "+meant)...)
		got, stderr, status := run(0, strings.Fields("help "+guess)...)
		assert.Equal(t, invocation.ExitOK, status, stderr)
		assert.Equal(t, want, got, guess)
	}
	stdout, _, _ := run(0, "help", "dump")
	assert.Contains(t, stdout, "Flags:", "a command comes before the page of its name")
}

func TestAGuessGetsTheNextCommand(t *testing.T) {
	const collect = "lastwrite collect --ssh root@db1 --path /var/lib/mysql --out incident"
	for line, want := range map[string]string{
		"-V":                                 "--version",
		"analyze . -json":                    "-o json",
		"rollback":                           "lastwrite undo",
		"extract . --table shop.orders":      "It is a flag of diff, dump, transactions and undo",
		"list backup":                        "lastwrite dump PATH --list",
		"repair n1 --dry-run":                "lastwrite analyze PATH... -v",
		"dump . shop orders":                 "lastwrite dump . --table shop.orders",
		"dump . shop":                        "lastwrite dump . --table 'shop.*'",
		"plan db1 db2 db3":                   "-o recover.sh",
		"analyze . --host db1":               "collect --ssh",
		"backup":                             "lastwrite help backups",
		"root@db1:/var/lib/mysql":            collect,
		"analyze root@db1:/var/lib/mysql":    collect,
		"verify db1=root@db1:/var/lib/mysql": collect,
		"dump root@db1:/var/lib/mysql":       collect,
		"verify s3://bucket/full.xb":         "pipe one archive in",
		"analyze 127.0.0.1:9001":             "check the spelling",
		"analyze c:/missing":                 "check the spelling",
	} {
		stdout, stderr, status := run(0, strings.Fields(line)...)
		assert.Equal(t, invocation.ExitUsage, status, line)
		assert.Empty(t, stdout, line)
		assert.Contains(t, stderr, want, line)
	}
}

func TestPlanTakesTheHostListOfCollect(t *testing.T) {
	fixtures.FullTier(t)
	nodes := fixtures.Open(t, "galera", "hand-edited-grastate").Dir
	t.Chdir(t.TempDir())
	script := func(flags string) string {
		_, stderr, status := run(0, append([]string{"plan", nodes, "-o", "recover.sh"}, strings.Fields(flags)...)...)
		require.Equal(t, invocation.ExitOK, status, stderr)
		text, err := os.ReadFile("recover.sh")
		require.NoError(t, err)
		require.NoError(t, os.Remove("recover.sh"))
		return string(text)
	}
	want := script("--ssh node1=node1 --ssh node2=ops@node2.example --ssh node3=db3")
	assert.Contains(t, want, "ops@node2.example")
	assert.Equal(t, want, script("--ssh node1,ops@node2.example,node3=db3"))
}

func TestASyntaxErrorInClusterYAMLHasItsLine(t *testing.T) {
	file := filepath.Join(t.TempDir(), "cluster.yaml")
	require.NoError(t, os.WriteFile(file, []byte("- ID: 1\n\tAddress: a:1\n"), 0o600))
	_, stderr, status := run(0, "analyze", fixtures.Open(t, "cowsql", "clean-stop").Dir, "--cluster-yaml", file)
	assert.Equal(t, invocation.ExitUsage, status)
	assert.Contains(t, stderr, "cluster.yaml: line 2: it is indented with a tab")
}

func TestPipedInputGetsItsCommand(t *testing.T) {
	reader, writer, err := os.Pipe()
	require.NoError(t, err)
	defer reader.Close()
	defer writer.Close()

	var stdout, stderr strings.Builder
	env := invocation.System()
	env.Stdin, env.Stdout, env.Stderr = reader, &stdout, &stderr
	assert.Zero(t, command.Main([]string{}, env))
	assert.Contains(t, stderr.String(), "| lastwrite analyze -")
}
