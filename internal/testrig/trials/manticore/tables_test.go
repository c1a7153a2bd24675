//go:build trials

package manticore

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// These trials are about the content of tables: merges, flushes, and power cuts that lose unsynced writes.

func TestStandaloneTables(t *testing.T) { runTrials(t, (*trial).tableOutage, hostsWithImages(1)) }

func TestClusterTables(t *testing.T) { runTrials(t, (*trial).tableOutage, hostsWithImages(3)) }

// TestLostRegistries empties manticore.json on all members after each outage.
func TestLostRegistries(t *testing.T) {
	runTrials(t, (*trial).tableOutage, func(tr *trial) {
		tr.losesRegistry = true
		hostsWithImages(3)(tr)
	})
}

func hostsWithImages(count int) func(*trial) {
	return func(tr *trial) {
		if missing := testhost.MissingForImages(); missing != "" {
			tr.Skip("missing prerequisite: " + missing)
		}
		tr.createHosts(count, false, true)
	}
}

var churnedTables = []string{"items", "orders"}

// installTables starts from empty directories. It reports whether the server runs in plain mode.
func (tr *trial) installTables() (isPlain bool) {
	flush := pick(tr.random, "1", "1", "2")
	tr.tables = tableTruth{syncsEachCommit: flush == "1"}
	settings := []string{"binlog_flush = " + flush, "binlog_common = " + pick(tr.random, "0", "0", "0", "1")}
	if tr.oneIn(4) {
		settings = append(settings, "binlog_max_log_size = 16K")
	}
	isPlain = len(tr.hosts) == 1 && tr.oneIn(6)
	tr.story = nil
	tr.notef("%v, plain mode: %t", settings, isPlain)
	require.NoError(tr, tr.cluster.Reinstall(tr.Context(), settings...))
	h := tr.hosts[0]
	for _, table := range churnedTables {
		if isPlain {
			tr.run(h, fmt.Sprintf(`printf 'table %[1]s {\ntype = rt\npath = /var/lib/manticore/%[1]s\n`+
				`rt_field = title\nrt_attr_uint = qty\nrt_attr_string = tag\n}\n' >>%s`, table, configuration))
			continue
		}
		options := pick(tr.random, "", "", "rt_mem_limit='128K' optimize_cutoff='2'")
		tr.tables.mergesByItself = tr.tables.mergesByItself || options != ""
		tr.query(h, "CREATE TABLE "+table+" (title TEXT, qty INT, tag STRING) "+options+
			prose.If(len(tr.hosts) > 1, "; ALTER CLUSTER posts ADD %s", table))
	}
	if isPlain {
		tr.run(h, "systemctl stop manticore && rm -rf /var/lib/manticore/* && sed -i '/replication/d; s/data_dir/binlog_path/' "+configuration+
			" && systemctl start manticore")
	}
	tr.awaitSynced(tr.hosts)
	return isPlain
}

// churn runs writes through one of the hosts. The maintenance statements between them affect only that node.
func (tr *trial) churn(hosts []*host, count int, maintenance ...string) {
	var statements []string
	for range count {
		table := pick(tr.random, "items", "items", "orders")
		statement := tr.drawWrite(prose.If(len(tr.hosts) > 1, "posts:") + table)
		if len(maintenance) > 0 && tr.oneIn(4) {
			statement = strings.NewReplacer("$table", table, "$n", fmt.Sprint(tr.lastID)).Replace(pick(tr.random, maintenance...))
			tr.tables.hasRewrittenFiles = true
		}
		statements = append(statements, statement+";")
		tr.story = append(tr.story, statement[:min(len(statement), 100)])
	}
	tr.query(pick(tr.random, hosts...), strings.Join(statements, "\n"))
	tr.awaitSynced(hosts)
}

func (tr *trial) drawWrite(table string) string {
	tr.lastID++
	first := 1 + tr.random.IntN(600)
	switch tr.random.IntN(6) {
	case 0:
		return fmt.Sprintf("DELETE FROM %s WHERE id BETWEEN %d AND %d", table, first, first+9)
	case 1:
		return fmt.Sprintf("UPDATE %s SET qty = %d, tag = 'u%[2]d' WHERE id BETWEEN %d AND %d", table, tr.lastID, first, first+9)
	}
	var rows []string
	for i := range pick(tr.random, 1, 1, 5, 60) {
		text := strings.Repeat(fmt.Sprintf("word%d again ", i), 1+i%40)
		rows = append(rows, fmt.Sprintf("(%d, 'version%d %s', %d, 't%d')", first+i, tr.lastID, text, i, i))
	}
	return "REPLACE INTO " + table + " (id, title, qty, tag) VALUES " + strings.Join(rows, ", ")
}

const (
	saveChunk = "FLUSH RAMCHUNK $table"
	saveRAM   = "FLUSH TABLE $table"
	merge     = "OPTIMIZE TABLE $table OPTION cutoff=1, sync=1"
)

// writeBack stands for the half minute after which Linux has written all files. It affects only the disks of the test hosts.
func (tr *trial) writeBack() {
	tr.story = append(tr.story, "write back")
	for _, h := range tr.hosts {
		tr.run(h, "sync")
	}
	tr.tables.writtenBack = tr.documents(tr.hosts[0], churnedTables...)
	tr.tables.hasRewrittenFiles = false
}

func (tr *trial) tableOutage() {
	maintenance := []string{saveChunk, saveChunk, saveChunk, saveRAM, saveRAM, merge}
	if isPlain := tr.installTables(); len(tr.hosts) == 1 && !isPlain {
		maintenance = append(maintenance, "TRUNCATE TABLE $table", "ALTER TABLE $table ADD COLUMN c$n "+pick(tr.random, "INT", "STRING"))
	}
	for range tr.hosts {
		tr.churn(tr.hosts, 30, saveChunk)
	}
	tr.writeBack()
	tr.churn(tr.hosts, tr.random.IntN(20), maintenance...)
	for range tr.hosts {
		tr.churn(tr.hosts, tr.random.IntN(16), merge)
	}
	if tr.oneIn(2) {
		tr.writeBack()
	}
	how := pick(tr.random, kill, kill, powerCut, powerCut, powerCut, powerCut, cleanStop)
	last := tr.hosts
	if len(tr.hosts) > 1 && tr.oneIn(2) {
		var first []*host
		first, last = tr.divide(1)
		tr.end(how, first...)
		tr.awaitSynced(last)
	}
	tr.churn(last, 1+tr.random.IntN(8))
	tr.tables.acknowledged = tr.documents(last[0], churnedTables...)
	tr.tables.isPowerCut = how == powerCut
	if how == powerCut {
		time.Sleep(2 * time.Second) // binlog_flush = 2 syncs every second
	}
	tr.end(how, last...)
	tr.totals["outages: "+how]++
	if how == cleanStop {
		out, status := tr.verifyCopy(last[0])
		require.Zero(tr, status, "healthy tables are accused:\n%s", out)
	}
	if tr.losesRegistry || how != cleanStop && len(tr.hosts) == 1 && tr.oneIn(8) {
		tr.notef("manticore.json is emptied")
		tr.tables.isRegistryEmptied = true
		for _, h := range tr.hosts {
			tr.run(h, "truncate --no-create --size=0 /var/lib/manticore/manticore.json")
		}
	}
	if how != cleanStop && tr.random.IntN(6) < len(tr.hosts) {
		order, _ := tr.divide(len(tr.hosts))
		tr.notef("the services start: %v", names(order))
		tr.tables.haveServicesStarted = true
		for _, h := range order {
			tr.run(h, "timeout 60 systemctl start manticore || systemctl stop manticore; systemctl reset-failed")
		}
		tr.totals["outages after which the services started"]++
	}
	tr.checkDocuments(tr.recoverTables())
}

func (tr *trial) verifyCopy(h *host) (string, int) {
	tr.run(h, "tar -C / -cf /run/copy.tar var/lib/manticore etc/manticoresearch")
	return tr.shell("cp " + h.Path("/run/copy.tar") + " . && lastwrite verify --deep copy.tar")
}

// recoverTables follows the answers until the servers run, and returns the last report.
func (tr *trial) recoverTables() report {
	for attempt := 0; ; attempt++ {
		screen, _ := tr.collect("--all-data")
		r := tr.analyze("")
		p := r.Plans[0]
		tr.notef("%s: %s (%s)", p.ID, p.Title, r.Answer.Loses.Text)
		require.Less(tr, attempt, 8, screen)
		for _, f := range r.Findings {
			require.NotContains(tr, []string{"LWM029", "LWM030"}, f.ID, "an invented split brain:\n%s", screen)
		}
		require.NotContains(tr, r.Answer.Loses.Text, "each choice", "an invented split brain:\n%s", screen)
		verb, node, _ := strings.Cut(p.ID, "-")
		serving := lists.Where(tr.hosts, func(h *host) bool { return tr.cluster.Status(tr.Context(), h)["status"] == "primary" })
		switch {
		case verb == "wait":
			time.Sleep(3 * time.Second)
		case verb == "add":
			tr.query(lists.First(tr.hosts, func(h *host) bool { return h.Name == node }), clusterStatement.FindString(p.Commands[0].Run))
		case verb == "kill" || verb == "stop":
			tr.end(prose.Either(verb == "kill", kill, cleanStop), lists.First(tr.hosts, func(h *host) bool { return h.Name == node }))
		case slices.ContainsFunc(p.Warnings, func(w string) bool { return strings.Contains(w, "still accepts writes") }):
			tr.end(cleanStop, serving...)
		case !slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return !c.Check }):
			return r
		case strings.Contains(p.Title, "create the cluster again"):
			tr.recreateCluster(p)
			return r
		case tr.random.IntN(100) < *typed:
			tr.copyRepairs(p)
			tr.typeSteps(p)
			tr.totals["plans that were typed"]++
			return r
		default:
			out, status := tr.runScript(p)
			require.Zero(tr, status, out)
			require.Empty(tr, tr.heldHosts(), out)
			tr.totals["plans that recover.sh ran: "+string(r.Answer.Kind)]++
			return r
		}
	}
}

// copyRepairs puts the output of repair on the hosts, if the steps need it.
func (tr *trial) copyRepairs(p analyze.Plan) {
	if !slices.ContainsFunc(p.Commands, func(c analyze.Command) bool { return strings.Contains(c.Run, "OUT/") }) {
		return
	}
	out, status := tr.shell("lastwrite plan incident -o PLAN.json; lastwrite repair PLAN.json incident --out OUT")
	require.Zero(tr, status, out)
	for _, h := range tr.hosts {
		tr.run(h, "rm -rf OUT")
		require.NoError(tr, os.CopyFS(h.Path("/root/OUT"), os.DirFS(filepath.Join(tr.dir, "OUT"))))
	}
}

// checkDocuments compares the tables of all nodes with the statement and the counts of a report.
func (tr *trial) checkDocuments(r report) {
	tr.awaitSynced(tr.hosts)
	p := r.Plans[0]
	listed := strings.Fields(tr.query(tr.hosts[0], "SHOW TABLES"))
	tables := lists.Where(churnedTables, func(name string) bool { return slices.Contains(listed, name) })
	served := tr.documents(tr.hosts[0], tables...)
	for _, h := range tr.hosts[1:] {
		require.Empty(tr, differences(served, tr.documents(h, tables...)), "the tables of node1 and %s", h.Name)
	}
	for _, n := range r.Nodes {
		for _, t := range n.Facts.Tables {
			if n.Name == p.Base && t.AfterRepair != nil && slices.Contains(tables, t.Name) {
				count := strings.TrimSpace(tr.query(tr.hosts[0], "SELECT COUNT(*) FROM "+t.Name))
				require.Equal(tr, fmt.Sprint(*t.AfterRepair), count, "the announced documents of %s", t.Name)
				tr.totals["announced document counts that were exact"]++
			}
		}
	}
	require.NoError(tr, tr.tables.check(r.Answer.Loses, served))
	changed := differences(tr.tables.acknowledged, served)
	tr.notef("%d documents differ", len(changed))
	tr.totals[fmt.Sprintf("stated: %s; all documents as acknowledged: %t", formOf(r.Answer.Loses), len(changed) == 0)]++
}

var clusterStatement = regexp.MustCompile(`(CREATE|ALTER|JOIN) CLUSTER [^"]*`)

// recreateCluster types the steps of a rebuild, and does its manual tasks with the statements that they print.
func (tr *trial) recreateCluster(p analyze.Plan) {
	tr.copyRepairs(p)
	for _, c := range p.Commands {
		hosts, err := tr.cluster.Named(c.Nodes()...)
		require.NoError(tr, err)
		statement := clusterStatement.FindString(c.Run)
		for _, h := range hosts {
			if strings.HasPrefix(statement, "JOIN") {
				tr.run(h, "systemctl stop manticore && mv /var/lib/manticore/* $(mktemp -d) && systemctl start manticore")
			}
			if statement == "" {
				tr.run(h, c.Run)
			} else {
				tr.query(h, strings.ReplaceAll(statement, "NAME", "posts"))
			}
		}
	}
	tr.totals["clusters that were created again"]++
}
