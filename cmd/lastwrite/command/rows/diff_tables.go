package rows

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/rows/tablediff"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// compareTables compares the committed rows of two Galera nodes.
func compareTables(a *invocation.Analysis, ctx context.Context, env invocation.Env, nodes [2]*analyze.Node, o *diffOptions) (*diffDocument, error) {
	keys, err := readKeyFile(o.KeyFile)
	if err != nil {
		return nil, err
	}
	r := NewRowRequest(env, o.Patterns)
	if o.Rows {
		r.ShownRows = cmp.Or(o.Limit, math.MaxInt)
	}
	d := &diffDocument{Schema: diffSchema, Tool: invocation.ReportTool(), System: nodes[0].System, Equal: true, ofTables: true}
	for i, side := range []*analyze.Side{&d.A, &d.B} {
		n := nodes[i]
		catalog, release, err := OpenRows(ctx, keys, n)
		if err != nil {
			return nil, err
		}
		defer release()
		r.Sides[i] = catalog
		side.Name, side.Path = n.Name, n.Path
		side.Facts.Add("position", catalog.Snapshot.Position, "position %s", catalog.Snapshot.Position)
		for _, doubt := range r.Sides[i].Doubts {
			side.Facts.Add("doubt", doubt, "WARNING: %s", doubt)
			d.Equal = false
		}
	}
	r.Gap = tablediff.GapBetween(r.Sides, nodes, a.Nodes())
	compared, err := tablediff.Compare(ctx, r)
	if unmatched := r.Selection.Unmatched(); unmatched != nil {
		return nil, &invocation.Exit{Status: invocation.ExitUsage, Err: unmatched}
	} else if err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	d.Sections = compared.Sections([2]string{d.A.Name, d.B.Name})
	d.Equal = d.Equal && (len(d.Sections) == 0 || d.Identical())
	d.Facts.Add("gap", "", "%s", r.Gap.Text)
	d.Facts.Add("tables", len(compared.Tables), "%s", compared.Verdict())
	if !o.Rows && slices.ContainsFunc(compared.Tables, func(t *tablediff.Table) bool { return t.Differences() > 0 }) {
		d.Facts.Add("hint", "--rows", "Add --rows to see the rows.")
	}
	return report.Complete(d), nil
}

func NewRowRequest(env invocation.Env, patterns []string) tablediff.Request {
	r := tablediff.Request{Selection: tables.NewSelection(patterns), TempDir: env.TempDir}
	r.Progress = func(table string) tablediff.Progress { return env.Meter.Phase(escape.Text(table)) }
	return r
}

// OpenRows opens the tables of a node whose committed rows are known.
func OpenRows(ctx context.Context, keys galera.KeyFiles, n *analyze.Node) (c *tables.Catalog, release func(), err error) {
	storage, err := keys.OpenStorage(ctx, n)
	switch {
	case err != nil:
		return nil, nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	case storage == nil:
		return nil, nil, invocation.Usage("--tables supports Galera, cowsql and dqlite; %s has none of their databases", n.Name)
	case storage.NeedsKey:
		err = &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %s", n.Name, missingLogKey)}
	case storage.Unrecovered != "":
		err = &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("the rows of %s are not known: %s", n.Name, storage.Unrecovered)}
	default:
		c, err = tables.Open(ctx, n.Name, storage)
	}

	if err != nil {
		storage.Close()
		return nil, nil, err
	}
	return c, storage.Close, nil
}

// tableSection prints rows unwrapped, so that they can be copied.
func (d *diffDocument) tableSection(p invocation.Printer, s *analyze.Section) {
	words := map[analyze.Relation]string{analyze.Diverged: "DIVERGED", analyze.Undecided: "undecided", analyze.Apart: "not compared"}
	p.Line("")
	para(p, 0, "%s: %s; %s.", s.Title, cmp.Or(words[s.History], "no divergence"), s.Reason)
	for _, f := range s.Facts {
		if f.Text != "" {
			para(p, 2, "%s", f.Text)
		}
	}
	for _, pair := range s.Differences {
		p.Line("  - %s: %s", d.A.Name, cmp.Or(pair.A, "no such row"))
		p.Line("    %s: %s", d.B.Name, cmp.Or(pair.B, "no such row"))
	}
	if all, shown := s.Different+s.Unknown, uint64(len(s.Differences)); shown > 0 && all > shown {
		p.Line("  and %s more (--limit)", prose.Number(all-shown))
	}
}
