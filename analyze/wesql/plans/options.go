package plans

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
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// The output directories with the option files of new nodes. The steps print the same files.
const (
	rebuilt   = "rebuilt-data-node"
	newLogger = "new-logger"
)

// configure lets repair write the option files of a plan's new nodes.
func configure(g *state.Group, p *plan.Draft, address string) {
	add := func(dir, because, text string) {
		parts := []analyze.Part{{Data: []byte(text)}}
		p.Steps = append(p.Steps, analyze.Step{Op: analyze.Write, Node: dir, File: "my.cnf", Because: because, Parts: parts})
	}
	if i := slices.IndexFunc(p.Actions, initializesLogger); i >= 0 {
		add(newLogger, "a node that stores the log but no tables", loggerOptions(g, p.Actions[i].Host))
	} else if i := slices.IndexFunc(p.Actions, writesOptions); i >= 0 {
		add(rebuilt, "the values that must match the old node", dataOptions(g, p.Actions[i].Host, address))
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
func known(g *state.Group, get func(*ondisk.Model) string) string {
	nodes := g.Servers()
	slices.SortStableFunc(nodes, func(a, b *ondisk.Model) int {
		return rank.Int(b.Node.Role == ondisk.RoleData) - rank.Int(a.Node.Role == ondisk.RoleData)
	})
	return cmp.Or(lists.Map(nodes, get)...)
}

// begin writes what all nodes of a cluster have, with the places that only the
// operator knows in capitals.
func begin(g *state.Group, f *optionFile, h *recovery.Host) {
	f.WriteString("[mysqld]\n")
	hostOptions(g, f, h)
	f.set("sync_binlog", "1")
	for _, name := range []string{"sync_relay_log", autoLeaderTransfer} {
		f.set(name, known(g, func(m *ondisk.Model) string { return m.Option(name) }))
	}
	f.set(innodb.Folding, known(g, tableNameCase))
	f.set("log_bin", known(g, func(m *ondisk.Model) string { return m.Base }), "binlog")
	f.set("raft_replication_cluster_id", g.ClusterID())
	f.set("serverless", "ON")
}

// tableNameCase returns the lower_case_table_names that a server needs for the data, "" for the default.
func tableNameCase(m *ondisk.Model) string {
	if m.Folding != nil {
		return prose.If(*m.Folding != 0, "%d", *m.Folding)
	}
	return m.Option(innodb.Folding)
}

// endpoint returns a placeholder for an address that can have a password or a token, because the steps print the option file.
func endpoint(m *ondisk.Model) string {
	setting, _ := m.Settings.Last("objectstore_endpoint")
	return prose.Either(setting.Redacted || strings.ContainsAny(setting.Value, "@?"), "ENDPOINT", setting.Value)
}

// storeOptions say where the object store is.
func storeOptions(g *state.Group, f *optionFile) {
	s := &ondisk.Store{}
	if holder := g.Source(); holder != nil {
		s = holder.Store
	}
	f.set("objectstore_provider", known(g, func(m *ondisk.Model) string { return m.Conf.WeSQL.StoreProvider.V }), "PROVIDER")
	f.set("objectstore_region", known(g, func(m *ondisk.Model) string { return m.Conf.WeSQL.StoreRegion.V }), s.Region, "REGION")
	f.set("objectstore_endpoint", known(g, endpoint))
	f.set("objectstore_use_https", known(g, func(m *ondisk.Model) string { return m.Option("objectstore_use_https") }))
	f.set("objectstore_bucket", known(g, func(m *ondisk.Model) string { return m.Conf.WeSQL.StoreBucket.V }), s.Bucket, "BUCKET")
	f.set("repo_objectstore_id", s.Repository, known(g, func(m *ondisk.Model) string { return m.Conf.WeSQL.Repository.V }), "REPOSITORY")
	f.set("branch_objectstore_id", s.Branch, known(g, func(m *ondisk.Model) string { return m.Conf.WeSQL.Branch.V }), "BRANCH")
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
func dataOptions(g *state.Group, h *recovery.Host, address string) string {
	var f optionFile
	begin(g, &f, h)
	_, port, _ := strings.Cut(g.AddressNow(address), ":")
	fmt.Fprintf(&f, "# the raft port is %s, after the colon of %s\n", oneLine(cmp.Or(port, "PORT")), oneLine(g.AddressNow(address)))
	f.set("table_on_objectstore", "ON")
	storeOptions(g, &f)
	if holder := g.Source(); holder != nil {
		for _, name := range slices.Sorted(maps.Keys(holder.Store.Clusters)) {
			if holder.Store.Clusters[name].Members.Own() == address {
				f.set("server_id_on_objectstore", name)
			}
		}
	} else if known(g, func(m *ondisk.Model) string { return m.Option("server_id_on_objectstore") }) != "" {
		f.set("server_id_on_objectstore", "ID_OF_THE_LOST_NODE")
	}
	f.WriteString(credentials)
	return f.String()
}

// loggerOptions is the option file of a new logger (mysql-test/suite of wesql/wesql,
// cluster_logger_rebuild). Its tables would be on its own disk; it has none.
func loggerOptions(g *state.Group, h *recovery.Host) string {
	var f optionFile
	begin(g, &f, h)
	f.set("raft_replication_log_type_node", "ON")
	f.set("table_on_objectstore", "OFF")
	storeOptions(g, &f)
	f.WriteString(credentials)
	return f.String()
}
