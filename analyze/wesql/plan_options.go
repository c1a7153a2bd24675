package wesql

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/hosttest"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/steps/step"
	"github.com/lastwrite/lastwrite/parse/innodb"
)

// The output directories with the option files of new nodes. The steps print the same files.
const (
	rebuilt   = "rebuilt-data-node"
	newLogger = "new-logger"
)

// configure lets repair write the option files of a plan's new nodes.
func (g *group) configure(p *plan.Draft, address string) {
	add := func(dir, because, text string) {
		parts := []analyze.Part{{Data: []byte(text)}}
		p.Steps = append(p.Steps, analyze.Step{Op: analyze.Write, Node: dir, File: "my.cnf", Because: because, Parts: parts})
	}
	if i := slices.IndexFunc(p.Actions, initializesLogger); i >= 0 {
		add(newLogger, "a node that stores the log but no tables", g.loggerOptions(p.Actions[i].Host))
	} else if i := slices.IndexFunc(p.Actions, writesOptions); i >= 0 {
		add(rebuilt, "the values that must match the old node", g.dataOptions(p.Actions[i].Host, address))
	}
}

func writesOptions(a recovery.Action) bool {
	return preparesDirectory(a) || a.Op == recovery.Write && a.Path == packagedOptions
}

// An optionFile is the text of an option file, a line for each value that is
// known.
type optionFile struct{ strings.Builder }

// oneLine is a value of the configuration without what would begin another line.
func oneLine(s string) string {
	return strings.Map(func(c rune) rune {
		if c < ' ' || c == 0x7f {
			return -1
		}
		return c
	}, s)
}

// set adds an option with the first of the values that is known.
func (f *optionFile) set(name string, values ...string) {
	if value := oneLine(cmp.Or(values...)); value != "" {
		fmt.Fprintf(f, "%s=%s\n", name, value)
	}
}

// known returns a value of the first server that has it, data nodes first.
func (g *group) known(get func(*model) string) string {
	nodes := g.servers()
	slices.SortStableFunc(nodes, func(a, b *model) int { return rank.Int(b.Node.Role == roleData) - rank.Int(a.Node.Role == roleData) })
	return cmp.Or(lists.Map(nodes, get)...)
}

// begin writes what all nodes of a cluster have, with the places that only the
// operator knows in capitals.
func (g *group) begin(f *optionFile, h *recovery.Host) {
	f.WriteString("[mysqld]\n")
	g.hostOptions(f, h)
	f.set("sync_binlog", "1")
	for _, name := range []string{"sync_relay_log", autoLeaderTransfer} {
		f.set(name, g.known(func(m *model) string { return m.option(name) }))
	}
	f.set(innodb.Folding, g.known((*model).tableNameCase))
	f.set("log_bin", g.known(func(m *model) string { return m.Base }), "binlog")
	f.set("raft_replication_cluster_id", g.clusterID())
	f.set("serverless", "ON")
}

// tableNameCase returns the lower_case_table_names that a server needs for the data, "" for the default.
func (m *model) tableNameCase() string {
	if m.Folding != nil {
		return prose.If(*m.Folding != 0, "%d", *m.Folding)
	}
	return m.option(innodb.Folding)
}

// endpoint returns a placeholder for an address that can have a password or a token, because the steps print the option file.
func (m *model) endpoint() string {
	setting, _ := m.settings.Last("objectstore_endpoint")
	return prose.Either(setting.Redacted || strings.ContainsAny(setting.Value, "@?"), "ENDPOINT", setting.Value)
}

// storeOptions say where the object store is.
func (g *group) storeOptions(f *optionFile) {
	s := &store{}
	if holder := g.source(); holder != nil {
		s = holder.Store
	}
	f.set("objectstore_provider", g.known(func(m *model) string { return m.Conf.WeSQL.StoreProvider.V }), "PROVIDER")
	f.set("objectstore_region", g.known(func(m *model) string { return m.Conf.WeSQL.StoreRegion.V }), s.Region, "REGION")
	f.set("objectstore_endpoint", g.known((*model).endpoint))
	f.set("objectstore_use_https", g.known(func(m *model) string { return m.option("objectstore_use_https") }))
	f.set("objectstore_bucket", g.known(func(m *model) string { return m.Conf.WeSQL.StoreBucket.V }), s.Bucket, "BUCKET")
	f.set("repo_objectstore_id", s.Repository, g.known(func(m *model) string { return m.Conf.WeSQL.Repository.V }), "REPOSITORY")
	f.set("branch_objectstore_id", s.Branch, g.known(func(m *model) string { return m.Conf.WeSQL.Branch.V }), "BRANCH")
}

// placeholderLine matches a line of these option files whose value only the operator knows.
const placeholderLine = "=(DATADIR|SERVER_ID|PROVIDER|REGION|ENDPOINT|BUCKET|REPOSITORY|BRANCH|ID_OF_.*)$"

var placeholder = regexp.MustCompile(placeholderLine)

// rejectPlaceholders stops a plan before a server reads an option file that still has a placeholder.
func rejectPlaceholders(h *recovery.Host, file string) recovery.Action {
	return do.Run{
		Decides: true, IsTest: true,
		Code:    hosttest.LacksLine(recovery.Quote(file), recovery.Quote(placeholderLine)),
		Does:    "check that the option file has no placeholder",
		Failure: "replace the values in capitals in " + file + ", then continue",
	}.With(step.Reads).On(h)
}

// credentials end an option file.
const credentials = "# credentials of the object store come from the environment:\n# AWS_ACCESS_KEY_ID=KEY, AWS_SECRET_ACCESS_KEY=SECRET\n"

// dataOptions is the option file of a rebuilt data node: the values that must be
// the same as before, from the evidence; credentials as placeholders.
func (g *group) dataOptions(h *recovery.Host, address string) string {
	var f optionFile
	g.begin(&f, h)
	_, port, _ := strings.Cut(g.addressNow(address), ":")
	fmt.Fprintf(&f, "# the raft port is %s, after the colon of %s\n", oneLine(cmp.Or(port, "PORT")), oneLine(g.addressNow(address)))
	f.set("table_on_objectstore", "ON")
	g.storeOptions(&f)
	if holder := g.source(); holder != nil {
		for _, name := range slices.Sorted(maps.Keys(holder.Store.Clusters)) {
			if holder.Store.Clusters[name].Members.Own() == address {
				f.set("server_id_on_objectstore", name)
			}
		}
	} else if g.known(func(m *model) string { return m.option("server_id_on_objectstore") }) != "" {
		f.set("server_id_on_objectstore", "ID_OF_THE_LOST_NODE")
	}
	f.WriteString(credentials)
	return f.String()
}

// loggerOptions is the option file of a new logger (mysql-test/suite of wesql/wesql,
// cluster_logger_rebuild). Its tables would be on its own disk; it has none.
func (g *group) loggerOptions(h *recovery.Host) string {
	var f optionFile
	g.begin(&f, h)
	f.set("raft_replication_log_type_node", "ON")
	f.set("table_on_objectstore", "OFF")
	g.storeOptions(&f)
	f.WriteString(credentials)
	return f.String()
}
