package command

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/report"
)

type diffOptions struct {
	inputOptions
	outputs
	Nodes []string
	Rows  bool
	Limit int

	Tables   bool
	Patterns []string // of the tables
	KeyFile  string
}

func newDiff(env Env) *cobra.Command {
	o := &diffOptions{}
	cmd := &cobra.Command{
		Use:   "diff [NAME=]A [NAME=]B",
		Short: "Show where the histories of two nodes diverge",
		Long: `diff shows where the histories of two nodes of one cluster diverge, and which
writes only one of them has.

For cowsql and dqlite it compares the logs entry by entry. It then rebuilds the
databases of both nodes in a temporary directory, at their last common index and
at the end of each log, and counts the rows that differ.

For Galera it compares state UUIDs, positions, and the gcaches seqno by seqno:
the first write set that differs, the write sets that only one node committed,
and whether each would join the other by IST or SST. With --tables it compares
the rows of two stopped nodes instead. Differences that the write sets between
their positions explain do not count.

For Manticore it compares every replication cluster that both hosts belong to:
state UUIDs, seqnos, each table's binlog by TID and content, and the gcaches. It
also lists the clusters that only one host belongs to.

For two WeSQL nodes, or a node and an object store, it compares the consensus
logs entry by entry, and shows the entries that each would delete if the other
became the leader.

Nodes without a common history are not compared further. A and B are directories
or archives with one node each. For a path with several nodes, choose two with
--node. For bundles, only the histories are compared, not the databases.

Rows may contain secrets, so they are shown only with --rows (cowsql, dqlite and
Galera). The exit status is 1 if anything differs.`,
		Example: `  lastwrite diff n1 n2
  lastwrite diff db1 db2 --tables --rows    # Galera: the rows that diverged
  lastwrite diff backup.tar.zst --node n1 --node n3 -o json
  lastwrite diff old=/backup/n1 new=/srv/n1 --rows --limit 5
  lastwrite diff node1 objectstore          # WeSQL: entries not yet archived`,
		Args: atLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := o.validate(args); err != nil {
				return err
			}
			if o.Limit < 0 {
				return usage("--limit %d: must not be negative", o.Limit)
			}
			if two := len(o.Nodes) == 2 || len(o.Nodes) == 0 && len(args) == 2; !two {
				return usage("diff compares two nodes: pass two paths, or choose two nodes with --node\nusage: %s", cmd.UseLine())
			}
			return diff(cmd.Context(), env, args, o)
		},
	}
	o.inputOptions.addFlags(cmd.Flags())
	unlisted(cmd, "lost", "server", "host")
	o.offer(cmd.Flags(), "text", "json")
	cmd.Flags().StringArrayVar(&o.Nodes, "node", nil, "compare the node with this `NAME`, if a path contains several (use it twice)")
	cmd.Flags().BoolVar(&o.Rows, "rows", false, "show the rows that differ, which may contain secrets")
	cmd.Flags().BoolVar(&o.Tables, "tables", false, "Galera: compare the rows of all tables")
	cmd.Flags().StringArrayVar(&o.Patterns, "table", nil, "Galera: compare the rows of this `DB.TABLE`; * and ? are wildcards (repeatable)")
	addKeyFileFlag(cmd.Flags(), &o.KeyFile)
	cmd.Flags().IntVar(&o.Limit, "limit", 20, "show at most `N` entries, rows and tables in each list; 0 for all")
	return cmd
}

const diffSchema = "lastwrite.diff/2"

// A diffDocument is what diff prints.
type diffDocument struct {
	Schema string      `json:"schema"`
	Tool   report.Tool `json:"tool"`
	System string      `json:"system"`
	Equal  bool        `json:"identical"` // nothing that counts differs
	analyze.Difference

	ofTables bool // each section compares the rows of a table
}

func diff(ctx context.Context, env Env, args []string, o *diffOptions) error {
	o.Tables = o.Tables || o.Patterns != nil
	o.noDigests, o.checksums, o.skipsUsage = o.Tables, true, true
	o.choose = choice.NewestOfEachPath
	o.names = o.Nodes
	if o.Tables { // it reads all rows itself
		o.rows = noRows
	}
	a, err := analyse(ctx, env, arguments(args), &o.inputOptions)
	if err != nil {
		return err
	}
	defer a.close()

	if archives := a.collectedArchives(o.Nodes); archives != nil && (o.Rows || o.Tables) {
		return diff(ctx, env, archives, o)
	}

	defer a.logProblems(env)
	if o.Rows || o.Tables {
		command := prose.Either(o.Tables, "diff --tables", "diff --rows")
		if fetch, dir := a.subject().TableFetch(); fetch != "" {
			return usage("the collection lacks the data files that %s needs; fetch them, and pass %s instead:\n%s", command, dir, fetch)
		}
		if err := a.wantFiles(command); err != nil {
			return err
		}
	}
	sides, err := a.diffSides(args, o.Nodes)
	if err != nil {
		return err
	}
	d, err := a.compare(ctx, env, sides, o)
	if err != nil {
		return err
	}
	for _, in := range a.inputs {
		if err := requireUnchanged(ctx, in); err != nil {
			return err
		}
	}
	if err := o.writeEither(env, d, func(w io.Writer) { d.text(printer{w}, o.Limit) }); err != nil {
		return err
	}
	switch {
	case a.incomplete:
		return &exit{ExitIncomplete, nil}
	case !d.Equal:
		return &exit{ExitFindings, nil}
	}
	return nil
}

// compare has the family of two nodes compare them, and compares the databases
// where they can be rebuilt.
func (a *analysis) compare(ctx context.Context, env Env, nodes [2]*analyze.Node, o *diffOptions) (*diffDocument, error) {
	x, y := nodes[0], nodes[1]
	if x.System != y.System {
		return nil, usage("%s and %s: they cannot be compared", describeProduct(x), describeProduct(y))
	}
	if n := lists.First(nodes[:], func(n *analyze.Node) bool { return n.Model == nil }); n != nil {
		return nil, usage("%s has no data to compare", n.Name)
	}
	_, rebuilds := cowsqlstate.ViewOf(x)
	if o.Tables && !rebuilds {
		return a.compareTables(ctx, env, nodes, o)
	} else if o.Patterns != nil {
		return nil, usage("--table is for Galera; of cowsql and dqlite nodes, diff compares all tables")
	}
	if o.Rows && !rebuilds && x.System != (galera.System{}).Name() {
		return nil, usage("--rows supports only cowsql, dqlite and Galera; %s", describeProduct(x))
	}
	family := lists.First(systems.All(), func(s analyze.System) bool { return s.Name() == x.System })
	found, err := family.Compare(ctx, x, y, o.Limit)
	var unread *fs.PathError
	switch {
	case errors.As(err, &unread):
		return nil, &exit{ExitIncomplete, err}
	case err != nil:
		return nil, &exit{ExitUsage, err}
	}
	switch {
	case found.Sections[0].History == analyze.Foreign, !rebuilds && !o.Rows:
	case !rebuilds:
		rows, err := a.changedRows(ctx, nodes, o.Limit)
		if err != nil {
			return nil, &exit{ExitIncomplete, err}
		}
		found.Sections = append(found.Sections, rows...)
	case a.bundled() != nil:
		found.Facts.Add("databases", "", "The databases are not in the bundle. To compare them, pass the directories: %s", recovery.Words(a.directories()))
	default:
		databases, err := a.compareDatabases(ctx, env, nodes, &found.Sections[0], o)
		if err != nil {
			return nil, &exit{ExitIncomplete, err}
		}
		found.Sections = append(found.Sections, databases...)
	}
	for i, side := range []*analyze.Side{&found.A, &found.B} {
		for _, f := range a.wrongWith(nodes[i]) {
			side.Facts.Add("finding", f.ID, "error: %s (%s)", f.Title, f.ID)
		}
	}
	return report.Complete(&diffDocument{Schema: diffSchema, Tool: reportTool(), System: x.System, Equal: found.Identical(), Difference: *found}), nil
}

func reportTool() report.Tool { return report.Tool{Name: "lastwrite", Version: Version()} }

// diffSides returns the two nodes to compare: those of the names, or the one
// of each input.
func (a *analysis) diffSides(args, names []string) (sides [2]*analyze.Node, err error) {
	all := a.nodes()
	if len(all) == 0 {
		return sides, a.nothing()
	}
	for i, name := range names {
		if sides[i] = a.node(name); sides[i] == nil {
			return sides, usage("--node %s: the available nodes are %s", name, strings.Join(lists.Map(all, nodeName), ", "))
		}
	}
	if len(names) == 2 {
		return sides, nil
	}
	for i := range sides {
		_, where := splitName(args[i])
		here := lists.Where(all, func(n *analyze.Node) bool { return a.inputs[n.Input].Argument == i })
		switch len(here) {
		case 0:
			return sides, &exit{ExitIncomplete, fmt.Errorf("%s: no node was recognized", where)}
		case 1:
			sides[i] = here[0]
		default:
			return sides, usage("%s contains several nodes; choose one for each side with --node: %s", where, strings.Join(lists.Map(here, nodeName), ", "))
		}
	}
	return sides, nil
}

// nodes returns every node once, by name: one host may be in several clusters.
func (a *analysis) nodes() []*analyze.Node { return a.subject().Nodes() }

// wrongWith returns the errors that were found in a node: that it has the same
// history as another does not make it whole.
func (a *analysis) wrongWith(n *analyze.Node) (out []analyze.Finding) {
	for _, c := range a.document.Clusters {
		out = append(out, lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Node == n.Name && f.Severity == analyze.Error })...)
	}
	return out
}

func nodeName(n *analyze.Node) string { return n.Name }
