package main

import (
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// examplesWithHosts are not run, because they contact or change hosts.
var examplesWithHosts = []string{
	"lastwrite collect --ssh db1,db2,db3 --out incident",
	"lastwrite collect --ssh db1,db2,ops@db3 --out incident",
	"lastwrite collect --kubernetes shop/galera --out incident",
	"lastwrite collect --docker --out incident",
	"sudo lastwrite analyze", // see TestThisHost
	"sudo lastwrite plan -o recover.sh",
	"sudo sh recover.sh",
}

// exampleInputs are the folders below fixtures that the setups use, by the name of their shell variable.
var exampleInputs = map[string]string{
	"GALERA":     "galera/node-voted-out-inconsistent",
	"SPLIT":      "galera/split-brain-two-bootstraps-same-uuid",
	"RAFT":       "cowsql/clean-stop",
	"RAFT_SPLIT": "cowsql/split-brain-two-recoveries",
	"INCUS":      "cowsql/incus-layout",
	"WESQL":      "wesql-synthetic/data-node-lost",
	"COLLECTION": "cases/galera/service-hides-unready-pods",
	"ROW_LOG":    "cases/backups/undo-by-local-time",
	"DUMP":       "cases/backups/table-from-logs-in-the-default-format",
}

// exampleShell defines the helpers of the setups, and mocks the other programs of the examples.
const exampleShell = `HOME=$PWD TZ=UTC; export HOME TZ
link() { mkdir -p "$(dirname "$2")" && ln -s "$1" "$2"; }
nodes() { for i in 1 2 3; do link "$1$i" "$2$i"; done; }
journalctl() { cat "$GALERA/node3/error.log"; }
man() { cat; }
mariadb() { cat; }
`

// The setups that several examples share.
const (
	withRaftNodes  = `nodes "$RAFT/n" n`
	withRaftSplit  = `nodes "$RAFT_SPLIT/n" n`
	withGalera     = `nodes "$GALERA/node" db`
	withSplitBrain = `nodes "$SPLIT/node" db`
	withCollection = `link "$COLLECTION/incident" incident`
	withServing    = `tar -xf "$FIXTURES/../analyze/diagnosis/health/testdata/join.tar.zst"; mv after incident`
	withBackups    = `tar -xf "$FIXTURES/sample/backup-folder.tar.zst"`
	withRowLog     = `link "$ROW_LOG/binlogs" backup; link "$ROW_LOG/binlogs" var/lib/mysql`
	withTicket     = withRaftNodes + `; lastwrite bundle n1 n2 n3 -o ticket.tar.zst`
	withPlan       = withRaftNodes + `; lastwrite plan n1 n2 n3 -o PLAN.json`
)

// An exampleRun has the shell code that provides the files of an example, its exit status, and a part of its standard output.
type exampleRun struct {
	setup  string
	status int
	prints string
}

var exampleRuns = map[string]exampleRun{
	"lastwrite analyze n1 n2 n3":                               {withRaftNodes, 0, "3 nodes"},
	"lastwrite analyze incident":                               {withCollection, 1, "3 nodes"},
	"lastwrite analyze node1=/mnt/a node2=/mnt/b --lost node3": {`link "$GALERA/node1" mnt/a; link "$GALERA/node2" mnt/b`, 0, "2 nodes"},
	"ls -lR /var/lib/incus/database | lastwrite analyze -":     {`link "$INCUS/server1" var/lib/incus`, 4, "Incus"}, // one of several members
	"lastwrite analyze after --previous incident -o ticket.md": {`link "$RAFT" incident; cp -R "$RAFT" after`, 0, ""},

	"lastwrite analyze ticket.tar.zst":                                       {withTicket, 0, "3 nodes"},
	"lastwrite analyze ticket.tar.zst -o text -o report.json -o report.html": {withTicket, 0, "3 nodes"},

	"lastwrite plan incident -o recover.sh":                        {withCollection, 0, "sh recover.sh"},
	"lastwrite plan incident --compare -o compare.sh":              {withServing, 0, "sh compare.sh"},
	"lastwrite plan n1 n2 n3 -o recover.sh":                        {`nodes "$GALERA/node" n`, 0, "sh recover.sh"},
	"lastwrite restore /backup --ssh db1,db2,db3 -o recover.sh":    {withBackups, 0, "sh recover.sh"},
	"lastwrite plan n1 n2 n3 -o PLAN.json":                         {withRaftNodes, 0, "PLAN.json"},
	"lastwrite plan n1 n2 n3 --plan continue-from-n2 -o PLAN.json": {withRaftSplit, 0, "PLAN.json"},

	"lastwrite repair n1 n2 n3 --out repaired":           {withRaftNodes, 0, "written to repaired"},
	"lastwrite repair PLAN.json n1 n2 n3 --out repaired": {withPlan, 0, "written to repaired"},
	"lastwrite repair PLAN.json --node n2 /var/lib/mysql --out /var/lib/mysql.new": {
		`nodes "$GALERA/node" n; lastwrite plan n1 n2 n3 -o PLAN.json; link "$GALERA/node2" var/lib/mysql`, 0, "mysql.new",
	},

	"lastwrite diff n1 n2":                                       {withRaftSplit, 1, "n2"},
	"lastwrite diff db1 db2 --tables --rows":                     {`link "$GALERA/node1" db1; link "$GALERA/node3" db2`, 1, "t.x"},
	"lastwrite diff backup.tar.zst --node n1 --node n3 -o json":  {`cp "$FIXTURES/cowsql/clean-stop/nodes.tar.zst" backup.tar.zst`, 0, "lastwrite.diff/"},
	"lastwrite diff old=/backup/n1 new=/srv/n1 --rows --limit 5": {`link "$RAFT_SPLIT/n3" backup/n1; link "$RAFT_SPLIT/n1" srv/n1`, 1, "kv"},
	"lastwrite diff node1 objectstore":                           {`link "$WESQL/logger1" node1; link "$WESQL/objectstore" objectstore`, 1, "objectstore"},

	"lastwrite extract db1 db2 db3 --node db3 --not-in db1 --out lost":         {withSplitBrain, 1, "replay.sql"},
	"lastwrite extract db3 --from '2026-03-01 21:14:00Z' --to 700 --out since": {withSplitBrain, 0, "replay.sql"},
	"lastwrite extract n1 --out n1.databases":                                  {withRaftNodes, 0, "n1.databases"},
	"lastwrite extract n1 --at 60 --out before-the-accident":                   {withRaftNodes, 0, "60"},

	"lastwrite restore /backup":                                         {withBackups, 0, "lastwrite restore ./backup -o recover.sh"},
	"lastwrite restore /backup --rehearse -o rehearse.sh":               {withBackups, 0, "sh rehearse.sh"},
	"lastwrite restore /backup --until binlog.000002:536 -o recover.sh": {withBackups, 0, "sh recover.sh"},

	"lastwrite transactions /var/lib/mysql --table shop.orders --min-rows 100": {withRowLog, 0, "200 updated"},
	"lastwrite transactions /backup --from 14:05Z --in-order":                  {withRowLog, 0, "1 updated"},
	"lastwrite undo /var/lib/mysql":                                            {withRowLog, 0, "--at bin.000002:373"},
	"lastwrite undo /backup --from bin.000002:373 --to 13:06Z --out undo":      {withRowLog, 0, "200 rows"},
	"lastwrite undo /var/lib/mysql --at 443 --out undo":                        {`link "$GALERA/node3" var/lib/mysql`, 0, "undo.sql"},

	"lastwrite dump db1 --list":                                   {withGalera, 0, "t.a0"},
	"lastwrite dump backup.tar.zst --table shop.orders | mariadb": {`cp "$FIXTURES/sample/backup-folder.tar.zst" backup.tar.zst`, 0, "-- End of the dump."},
	"lastwrite dump db1 db2 --table 'shop.*' --out tables":        {withBackups + "; mv backup/full db1; cp -R db1 db2", 1, ""}, // it has an Aria table
	"lastwrite dump shop/orders.ibd --format jsonl":               {withBackups + "; mv backup/full/shop .", 0, `"row"`},

	"lastwrite dump /backup --table shop.orders --until binlog.000002:536 | mariadb": {withBackups, 0, "-- End of the dump."},
	"lastwrite dump all.sql.gz --table 'shop.*' --into shop_copy | mariadb":          {`gzip <"$DUMP/backup/shop.sql" >all.sql.gz`, 0, "shop_copy"},

	"lastwrite verify /backup/db1":                               {withBackups + "; mv backup/full backup/db1", 0, "good"},
	"lastwrite verify /backup":                                   {withBackups + "; rm backup/binlogs/binlog.000003", 1, "FAILED"},
	"lastwrite verify old-copy --as-of end":                      {withBackups + "; mv backup old-copy", 0, "OK: "},
	"lastwrite verify repaired --manifest repaired/MANIFEST.txt": {withRaftNodes + "; lastwrite repair n1 n2 n3 --out repaired", 0, "good"},

	"lastwrite explain":        {"", 0, "LWG015"},
	"lastwrite explain LWC013": {"", 0, "LWC013"},
	`lastwrite explain "WSREP: It may not be safe to bootstrap the cluster"`: {"", 0, "safe_to_bootstrap"},
	"journalctl -u mariadb -b | lastwrite explain -":                         {"", 0, "inconsisten"},

	"lastwrite inspect n1": {withRaftNodes, 0, "metadata1"},
	"lastwrite inspect n1/0000000000000002-0000000000000068": {withRaftNodes, 0, "segment"},
	"lastwrite inspect ticket.tar.zst":                       {withTicket, 0, "3 nodes"},
	"lastwrite inspect n1/open-1 --hex --limit 3":            {withRaftSplit, 0, "header CRC"},
	"lastwrite inspect backup/node1/galera.cache --limit 20": {`link "$GALERA" backup`, 0, "seqno"},

	"lastwrite rank n1 n2 n3":                  {withRaftNodes, 0, "\tn3\t"},
	"lastwrite rank /backup/today | head -n 1": {`link "$RAFT" backup/today`, 0, "1\tn"},

	"lastwrite bundle n1 n2 n3 -o ticket.tar.zst":                          {withRaftNodes, 0, "3 nodes"},
	"lastwrite bundle /backup --until binlog.000002:536 -o ticket.tar.zst": {withBackups, 0, "ticket.tar.zst"},
	"lastwrite bundle incident --redact strict -o ticket.tar.zst":          {withCollection, 0, "3 nodes"},

	"lastwrite help analyze":                      {"", 0, "--fail-on"},
	"lastwrite help recovery":                     {"", 0, "recover.sh"},
	"lastwrite help recovery mariadb":             {"", 0, "Galera"},
	"lastwrite help manual limits":                {"", 0, "Supported"},
	"lastwrite man | man -l -":                    {"", 0, ".SH NAME"},
	"lastwrite man --dir ~/.local/share/man/man1": {"", 0, ""},
}

func TestEveryHelpExampleIsListed(t *testing.T) {
	root := command.Root(invocation.Env{Stdout: io.Discard, Stderr: io.Discard, Getenv: func(string) string { return "" }})
	root.InitDefaultHelpCmd()
	shown := examplesOf(root)
	slices.Sort(shown)

	listed := append(slices.Collect(maps.Keys(exampleRuns)), examplesWithHosts...)
	assert.ElementsMatch(t, slices.Compact(shown), listed, "each example needs a row in exampleRuns or examplesWithHosts")
}

// examplesOf returns the examples of a command and of those below it, each on one line and without its comment.
func examplesOf(cmd *cobra.Command) (examples []string) {
	for line := range strings.Lines(strings.ReplaceAll(cmd.Example, "\n    ", " ")) {
		line, _, _ = strings.Cut(line, " # ")
		if line = strings.TrimSpace(line); line != "" && !strings.HasPrefix(line, "#") {
			examples = append(examples, line)
		}
	}
	for _, c := range cmd.Commands() {
		examples = append(examples, examplesOf(c)...)
	}
	return examples
}

// TestHelpExamples runs each example as it is printed, except that absolute paths start in the test's directory.
func TestHelpExamples(t *testing.T) {
	fixtures.Program(t, "zstd")
	fixtures.Linux(t)
	stored, err := filepath.Abs(filepath.Join(repository, "fixtures"))
	require.NoError(t, err)
	t.Setenv("FIXTURES", stored)
	for variable, folder := range exampleInputs {
		t.Setenv(variable, fixtures.Unpack(t, folder))
	}

	local := strings.NewReplacer(" /", " ./", "=/", "=./")
	for _, line := range slices.Sorted(maps.Keys(exampleRuns)) {
		t.Run(line, func(t *testing.T) {
			want, dir := exampleRuns[line], t.TempDir()

			printed, status := runLine(t, dir, exampleShell+"set -e; { :\n"+want.setup+"\n} >&2; touch ready; set +e\n"+local.Replace(line))

			require.FileExists(t, filepath.Join(dir, "ready"), "the setup has failed")
			assert.Equal(t, want.status, status)
			assert.Contains(t, strings.Join(printed, "\n"), want.prints)
		})
	}
}
