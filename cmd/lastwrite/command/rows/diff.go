package rows

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

type diffOptions struct {
	invocation.InputOptions
	invocation.OutputFlag
	Nodes []string
	Rows  bool
	Limit int

	Tables   bool
	Patterns []string // of the tables
	KeyFile  string
}

func NewDiff(env invocation.Env) *cobra.Command {
	o := &diffOptions{}
	cmd := &cobra.Command{
		Use:   "diff [NAME=]A [NAME=]B",
		Short: "Show where the histories of two nodes diverge",
		Long: `diff shows where the histories of two nodes of one cluster diverge, and which
writes only one of them has. For cowsql and dqlite it also counts the rows that
differ; for Galera, --tables does.

A and B have one node each. For a path with several, choose two with --node.
The exit status is 1 if anything differs.`,
		Example: `  lastwrite diff n1 n2
  lastwrite diff db1 db2 --tables --rows    # Galera: the rows that diverged
  lastwrite diff backup.tar.zst --node n1 --node n3 -o json
  lastwrite diff old=/backup/n1 new=/srv/n1 --rows --limit 5
  lastwrite diff node1 objectstore          # WeSQL: entries not yet archived`,
		Args: invocation.AtLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := o.Validate(args); err != nil {
				return err
			}
			if o.Limit < 0 {
				return invocation.Usage("--limit %d: must not be negative", o.Limit)
			}
			if two := len(o.Nodes) == 2 || len(o.Nodes) == 0 && len(args) == 2; !two {
				return invocation.Usage("diff compares two nodes: pass two paths, or choose two nodes with --node\nusage: %s", cmd.UseLine())
			}
			return diff(cmd.Context(), env, args, o)
		},
	}
	o.InputOptions.AddFlags(cmd.Flags())
	invocation.Unlisted(cmd, "lost", "server", "host")
	o.Offer(cmd.Flags(), "text", "json")
	cmd.Flags().StringSliceVar(&o.Nodes, "node", nil, "compare these two `NODES`, if a path contains several")
	cmd.Flags().BoolVar(&o.Rows, "rows", false, "show the rows that differ, which may contain secrets")
	cmd.Flags().BoolVar(&o.Tables, "tables", false, "Galera: compare the rows of all tables")
	cmd.Flags().StringArrayVar(&o.Patterns, "table", nil, "Galera: compare the rows of this `DB.TABLE`; * and ? are wildcards (repeatable)")
	addKeyFileFlag(cmd.Flags(), &o.KeyFile)
	cmd.Flags().IntVar(&o.Limit, "limit", 20, "show at most `N` entries, rows and tables in each list; 0 for all")
	invocation.ListFirst(cmd, "node", "tables", "table", "rows", "limit", "output")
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

func diff(ctx context.Context, env invocation.Env, args []string, o *diffOptions) error {
	o.Tables = o.Tables || o.Patterns != nil
	o.NoDigests, o.Checksums, o.SkipsUsage = o.Tables, true, true
	o.Chooser = choice.NewestOfEachPath
	o.Names = o.Nodes
	if o.Tables { // it reads all rows itself
		o.RowUse = invocation.NoRows
	}
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o.InputOptions)
	if err != nil {
		return err
	}
	defer a.Close()

	// The next refusals would ask for files that cannot help.
	if all := a.Nodes(); o.Rows && len(all) > 0 && !slices.ContainsFunc(all, mayHaveRows) {
		return refuseRows(all[0])
	}
	if archives := a.CollectedArchives(o.Nodes); archives != nil && (o.Rows || o.Tables) {
		return diff(ctx, env, archives, o)
	}

	defer a.LogProblems(env)
	if o.Rows || o.Tables {
		command := prose.Either(o.Tables, "diff --tables", "diff --rows")
		if fetch, dir := a.Subject().TableFetch(); fetch != "" {
			return invocation.Usage("the collection lacks the data files that %s needs; fetch them, and pass %s instead:\n%s", command, dir, fetch)
		}
		if err := a.WantFiles(command); err != nil {
			return err
		}
	}
	sides, err := diffSides(a, args, o.Nodes)
	if err != nil {
		return err
	}
	d, err := compare(a, ctx, env, sides, o)
	if err != nil {
		return err
	}
	for _, in := range a.Inputs {
		if err := invocation.RequireUnchanged(ctx, in); err != nil {
			return err
		}
	}
	if err := o.WriteEither(env, d, func(w io.Writer) { d.text(invocation.Printer{Writer: w}, o.Limit) }); err != nil {
		return err
	}
	switch {
	case a.Incomplete:
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: nil}
	case !d.Equal:
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return nil
}

func mayHaveRows(n *analyze.Node) bool {
	return n.System == (galera.System{}).Name() || n.System == (cowsql.System{}).Name()
}

func refuseRows(n *analyze.Node) error {
	return invocation.Usage("--rows supports only cowsql, dqlite and Galera; %s", invocation.DescribeProduct(n))
}

// compare has the family of two nodes compare them, and compares the databases
// where they can be rebuilt.
func compare(a *invocation.Analysis, ctx context.Context, env invocation.Env, nodes [2]*analyze.Node, o *diffOptions) (*diffDocument, error) {
	x, y := nodes[0], nodes[1]
	if x.System != y.System {
		return nil, invocation.Usage("%s and %s: they cannot be compared", invocation.DescribeProduct(x), invocation.DescribeProduct(y))
	}
	if n := lists.First(nodes[:], func(n *analyze.Node) bool { return n.Model == nil }); n != nil {
		return nil, invocation.Usage("%s has no data to compare", n.Name)
	}
	_, rebuilds := cowsqlstate.ViewOf(x)
	if o.Tables && !rebuilds {
		return compareTables(a, ctx, env, nodes, o)
	} else if o.Patterns != nil {
		return nil, invocation.Usage("--table is for Galera; of cowsql and dqlite nodes, diff compares all tables")
	}
	if o.Rows && !rebuilds && x.System != (galera.System{}).Name() {
		return nil, refuseRows(x)
	}
	family := lists.First(systems.All(), func(s analyze.System) bool { return s.Name() == x.System })
	found, err := family.Compare(ctx, x, y, o.Limit)
	var unread *fs.PathError
	switch {
	case errors.As(err, &unread):
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	case err != nil:
		return nil, &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	switch {
	case found.Sections[0].History == analyze.Foreign, !rebuilds && !o.Rows:
	case !rebuilds:
		rows, err := changedRows(a, ctx, nodes, o.Limit)
		if err != nil {
			return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
		}
		found.Sections = append(found.Sections, rows...)
	case a.Bundled() != nil:
		found.Facts.Add("databases", "", "The databases are not in the bundle. To compare them, pass the directories: %s", recovery.Words(a.Directories()))
	default:
		databases, err := compareDatabases(a, ctx, env, nodes, &found.Sections[0], o)
		if err != nil {
			return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
		}
		found.Sections = append(found.Sections, databases...)
	}
	for i, side := range []*analyze.Side{&found.A, &found.B} {
		for _, f := range wrongWith(a, nodes[i]) {
			side.Facts.Add("finding", f.ID, "error: %s (%s)", f.Title, f.ID)
		}
	}
	return report.Complete(&diffDocument{Schema: diffSchema, Tool: invocation.ReportTool(), System: x.System, Equal: found.Identical(), Difference: *found}), nil
}

// diffSides returns the two nodes to compare: those of the names, or the one
// of each input.
func diffSides(a *invocation.Analysis, args, names []string) (sides [2]*analyze.Node, err error) {
	all := a.Nodes()
	if len(all) == 0 {
		return sides, Nothing(a)
	}
	for i, name := range names {
		if sides[i] = a.Node(name); sides[i] == nil {
			return sides, invocation.Usage("--node %s: the available nodes are %s", name, strings.Join(lists.Map(all, invocation.NodeName), ", "))
		}
	}
	if len(names) == 2 {
		return sides, nil
	}
	for i := range sides {
		_, where := invocation.SplitName(args[i])
		here := lists.Where(all, func(n *analyze.Node) bool { return a.Inputs[n.Input].Argument == i })
		switch len(here) {
		case 0:
			return sides, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: no node was recognized", where)}
		case 1:
			sides[i] = here[0]
		default:
			return sides, invocation.Usage("%s contains several nodes; choose one for each side with --node: %s", where, strings.Join(lists.Map(here, invocation.NodeName), ", "))
		}
	}
	return sides, nil
}

// wrongWith returns the errors that were found in a node: that it has the same
// history as another does not make it whole.
func wrongWith(a *invocation.Analysis, n *analyze.Node) (out []analyze.Finding) {
	for _, c := range a.Document.Clusters {
		out = append(out, lists.Where(c.Findings, func(f analyze.Finding) bool { return f.Node == n.Name && f.Severity == analyze.Error })...)
	}
	return out
}
