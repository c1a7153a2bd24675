package galera

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/plans"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func TestRestoreEmptiesEveryMember(t *testing.T) {
	log := slices.Concat(members("n1", "n2"), writes("w", 20))
	old := node(t, "night", 1, log).with(func(m *state.Model) { m.Backup = &ondisk.Backup{Prepared: true} })
	nodes := []*analyze.Node{old.Node, node(t, "n1", 1, log).Node, node(t, "n2", 1, log, writes("a", 2)).Node}
	clusters, err := System{}.Judge(t.Context(), nodes, analyze.Options{Choose: "night"})
	require.NoError(t, err)
	p := lists.First(clusters[0].Plans, func(p analyze.Plan) bool { return p.Base == "night" })
	assert.NotEmpty(t, p.Unproven)
	bootstrap := slices.IndexFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "galera_new_cluster") })
	require.Positive(t, bootstrap)
	for _, name := range []string{"n1", "n2"} {
		isEmptying := func(c analyze.Command) bool { return c.On(name) && strings.Contains(c.Run, "touch emptied") }
		assert.True(t, slices.ContainsFunc(p.Commands[:bootstrap], isEmptying), name)
		assert.True(t, p.Commands[len(p.Commands)-1].On(name), "the last check is on %s too", name)
	}
	assert.Empty(t, answer.NoScript(&p))
	assert.False(t, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On("night") }), "a backup is no host")
}

func TestDumpIsRestoredAsItsServerRan(t *testing.T) {
	for _, isGalera := range []bool{false, true} {
		dump := &analyze.KeptDump{KeptFile: analyze.KeptFile{Paths: []string{"all.sql"}}, Name: "all", IsGalera: isGalera}
		p := System{}.JudgeDump(&analyze.BackupSet{Dump: dump}, analyze.Options{}).Plans[0]
		assert.NotEmpty(t, p.Unproven)
		assert.Equal(t, isGalera, slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return c.On(plans.OtherNodes) }))
	}
}

// dumpPlan returns the plan for a dump with one log, and all that its steps paste.
func dumpPlan(server string, isGalera bool, o analyze.Options) (p analyze.Plan, pasted string) {
	dump := &analyze.KeptDump{KeptFile: analyze.KeptFile{Paths: []string{"all.sql"}}, Name: "all", Server: server, IsGalera: isGalera}
	p = System{}.JudgeDump(&analyze.BackupSet{Dump: dump, Logs: []analyze.KeptFile{{Paths: []string{"bin.000001"}}}, Transactions: 1}, o).Plans[0]
	for _, group := range recovery.Blocks(p.Commands) {
		pasted += recovery.Pasted(group...) + "\n"
	}
	return p, pasted
}

func TestRestoreTakesItsProgramsFromTheBackup(t *testing.T) {
	for _, tt := range []struct {
		server     string
		isGalera   bool
		has, lacks string
	}{
		{"10.11.19-MariaDB-log", false, `(?s)mariadb-binlog --no-defaults --skip-gtid-strict-mode.*mariadb-install-db`, `mysqlbinlog|_WSREP_NEW_CLUSTER`},
		{"10.6.21-MariaDB", true, `galera_new_cluster`, `gtid-strict`},
		{"8.4.2", false, `(?s)mysqlbinlog.*mysqld --initialize-insecure.*--skip-replica-start`, `mariadb|install_db|--mysqld|bootstrap|--wsrep`},
		{"5.7.44-48-log", false, `--skip-slave-start`, `mariadb|bootstrap`},
		{"8.0.35-27.1", true, `(?s)--initialize-insecure.*--initialize-insecure.*mysql@bootstrap`, `mariadb`},
	} {
		for _, o := range []analyze.Options{{}, {Host: "docker", Onto: []string{"shop_db1", "db2=/srv/db2"}}} {
			p, pasted := dumpPlan(tt.server, tt.isGalera, o)
			assert.Empty(t, answer.NoScript(&p), tt.server)
			if o.Host == "" {
				assert.Regexp(t, tt.has, pasted)
				assert.NotRegexp(t, tt.lacks, pasted)
			}
			before, _, _ := strings.Cut(pasted, "touch replayed") // the starts have tests of their own
			for line := range strings.Lines(before) {
				assert.LessOrEqual(t, len(line), 101, line)
			}
		}
	}
}

func TestRestoreHosts(t *testing.T) {
	p, _ := dumpPlan("11.8.9-MariaDB", true, analyze.Options{Onto: []string{"db2", "db1", "db3"}})
	assert.Equal(t, []string{"db2", "db1", "db3"}, p.Restore.Hosts)
	assert.Equal(t, 3, p.Commands[len(p.Commands)-1].Work.Confirms.Members)

	p, _ = dumpPlan("11.8.9-MariaDB", false, analyze.Options{Onto: []string{"db2", "db1"}})
	assert.Equal(t, []string{"db2"}, p.Restore.Hosts)
	assert.Contains(t, strings.Join(p.Warnings, " "), "no step is for db1")

	p, pasted := dumpPlan("11.8.9-MariaDB", true, analyze.Options{Host: "docker"})
	assert.Contains(t, answer.NoScript(&p), "--onto")
	assert.Contains(t, pasted, "in_image mariadb-binlog")
	assert.NotContains(t, pasted, "systemctl")
}
