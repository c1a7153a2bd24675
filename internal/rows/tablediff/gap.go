package tablediff

import (
	"context"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// acrossGap implements analyze.RowReader.AcrossGap.
func acrossGap(ctx context.Context, nodes [2]*analyze.Node, all []*analyze.Node, tablespaces []string) (results map[string]analyze.TableResult) {
	withExactCatalog(ctx, nodes[0], func(a *tables.Catalog, storage *galera.Storage) {
		withExactCatalog(ctx, nodes[1], func(b *tables.Catalog, _ *galera.Storage) {
			sides := [2]*tables.Catalog{a, b}
			r := Request{Sides: sides, Gap: GapBetween(sides, nodes, all), Progress: noProgress, OmitsExplained: true}
			results = compareTablespaces(ctx, r, tablespaces)

			// A table that is equal without the columns which each node has filled by itself has no rows of its own.
			r.omits = func(t *tables.Table) []tables.Column { return backfillOf(t, storage, false).added }
			different := lists.Where(tablespaces, func(file string) bool { return results[file] == analyze.RowsDiffer })
			for file, result := range compareTablespaces(ctx, r, different) {
				if result == analyze.RowsAgree {
					results[file] = analyze.BackfillDiffers
				}
			}
		})
	})
	return results
}

// compareTablespaces has no result for a table without a verdict.
func compareTablespaces(ctx context.Context, r Request, tablespaces []string) map[string]analyze.TableResult {
	if len(tablespaces) == 0 {
		return nil
	}
	r.Selection = tables.NewSelection(nil)
	r.isWanted = func(e *tables.Entry) bool { return slices.Contains(tablespaces, tablespaceOf(e)) }
	compared, err := Compare(ctx, r)
	if err != nil {
		return nil
	}

	results := map[string]analyze.TableResult{}
	for _, t := range compared.Tables {
		switch history := t.section([2]string{}).History; {
		case !t.areRowsCompared || t.Schema != "" || slices.Contains(t.entries[:], nil):
		case history == analyze.Diverged:
			results[tablespaceOf(t.entries[0])] = analyze.RowsDiffer
		case history == analyze.OneHistory && t.Unverified == 0:
			results[tablespaceOf(t.entries[0])] = analyze.RowsAgree
		}
	}
	return results
}

type silentProgress struct{}

func (silentProgress) Start(int64) {}
func (silentProgress) Add(int64)   {}
func (silentProgress) Done()       {}

func noProgress(string) Progress { return silentProgress{} }
