package state

import (
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/frm"
)

// An IST brings a node the write sets that it has missed, and leaves all its other rows as they are. So the rows of a node that is
// behind are compared too. The digests decide about the tables that no missed write set has changed, also in bundles.
// The other tables take the files of both nodes, and the row images of those write sets.

// tableResults are the verdicts on the tables of two nodes, by the usual names of their tablespaces.
type tableResults map[string]analyze.TableResult

func (r tableResults) with(wanted ...analyze.TableResult) []string {
	return lists.Where(slices.Sorted(maps.Keys(r)), func(file string) bool { return slices.Contains(wanted, r[file]) })
}

// isBehind reports whether only known transactions lie between two nodes, so that these have to explain each difference of their rows.
func (g *Comparison) isBehind(lower, higher *Model) bool {
	areExact := lower.Span.Exact() && higher.Span.Exact() && lower.Span.Last() < higher.Span.Last()
	areMembers := lower.Backup == nil && higher.Backup == nil && lower.Node.BackupSet == nil && higher.Node.BackupSet == nil
	haveOneHistory := !g.areRivals(lower, higher) && g.Relation(lower, higher).Diverge == 0 && !lower.Unnamed()
	if !areExact || !areMembers || !haveOneHistory {
		return false
	}

	missed := g.Itemise(higher, lower.Span.Last()+1, higher.Span.Last())
	return missed.Data() > 0 && missed.Unknown == 0 && missed.Bytes <= analyze.MaxComparedBytes
}

// compareAcrossGaps fills gapResults. Each node is read beside one of the most advanced, and a doubted one beside all.
// For the other pairs, only the tables that differ somewhere are read, which shows the side of each node.
func (g *Comparison) compareAcrossGaps(pairs [][2]*Model, suspects []string) {
	g.gapResults = map[[2]*Model]tableResults{}
	tops := map[*Model]*Model{}
	for _, pair := range pairs {
		lower, higher := pair[0], pair[1]
		if top := tops[lower]; top == nil || higher.Span.Last() > top.Span.Last() {
			tops[lower] = higher
		}

		results := compareUnchangedTables(lower, higher)
		g.gapResults[pair], g.gapResults[[2]*Model{higher, lower}] = results, results
	}

	for _, pair := range pairs {
		if tops[pair[0]] == pair[1] || pair[0].mayHaveOwnRows() || pair[1].mayHaveOwnRows() {
			g.compareChangedTables(pair, slices.Sorted(maps.Keys(pair[0].Digests.Tables)))
		}
		suspects = append(suspects, g.gapResults[pair].with(analyze.RowsDiffer, analyze.BackfillDiffers)...)
	}
	for _, pair := range pairs {
		g.compareChangedTables(pair, slices.Compact(slices.Sorted(slices.Values(suspects))))
	}
}

// mayHaveOwnRows reports whether the other files of a node raise a doubt that equal rows would end.
func (m *Model) mayHaveOwnRows() bool {
	return m.Log.Unreplicated != nil || m.Log.Upgraded != nil || m.SwitchedOff() || m.MayBeVotedOut()
}

// compareUnchangedTables compares the digests of the tables that the missed transactions cannot have changed.
func compareUnchangedTables(lower, higher *Model) tableResults {
	results := tableResults{}
	changed, areKnown := higher.tablesChangedIn(lower.Span.Last()+1, higher.Span.Last())

	// No write set names the rows that a foreign key changes.
	if !areKnown || !lower.Digests.ListsCascaded || !higher.Digests.ListsCascaded {
		return results
	}
	for _, file := range slices.Concat(lower.Digests.Cascaded, higher.Digests.Cascaded) {
		changed[file] = true
	}

	for file, own := range lower.Digests.Tables {
		switch other, isRead := higher.Digests.Tables[file]; {
		case !isRead, changed[file], own.Columns != other.Columns:
		case own == other:
			results[file] = analyze.RowsAgree
		case len(backfilledColumns(lower, higher, file)) > 0:
			results[file] = analyze.BackfillDiffers
		default:
			results[file] = analyze.RowsDiffer
		}
	}
	return results
}

// tablesChangedIn returns the tablespaces whose rows the node's write sets in a range of seqnos change.
func (m *Model) tablesChangedIn(first, last uint64) (changed map[string]bool, areKnown bool) {
	// A statement does not name its tables, and a streamed transaction may have begun earlier.
	if t := m.Cache.Tally(first, last); !m.CacheFits() || t.Unknown > 0 || m.Cache.PlainTransactions(first, last) != t.Data() {
		return nil, false
	}

	changed, areKnown = map[string]bool{}, true
	activity := m.Cache.Activity
	activity.Each(func(at, _ int64, tables []uint64) {
		if e, ok := m.Cache.At(uint64(at)); !ok || e.Skipped() || uint64(at) < first || uint64(at) > last {
			return
		}
		areKnown = areKnown && len(tables) > 0 && len(tables) < galera.MaxTablesOfWriteSet
		for _, index := range tables {
			if t := activity.Tables[index]; t.Database != "mysql" {
				changed[frm.FileName(t.Database)+"/"+frm.FileName(t.Table)+".ibd"] = true
			}
		}
	})

	// A name that the digests lack may be another spelling of one that they have.
	for file := range changed {
		_, isRead := m.Digests.Tables[file]
		areKnown = areKnown && (isRead || slices.Contains(m.Digests.Skipped, file) || slices.Contains(m.Digests.Unreadable, file))
	}
	return changed, areKnown
}

// MayChangeAt returns a test of whether the write sets at some seqnos may change the rows of a tablespace. It needs the node's digests.
func (m *Model) MayChangeAt(seqnos []uint64) func(file string) bool {
	changed := map[string]bool{}
	areKnown := m.Digests.ListsCascaded || len(seqnos) == 0
	for _, seqno := range seqnos {
		tables, isKnown := m.tablesChangedIn(seqno, seqno)
		maps.Copy(changed, tables)
		areKnown = areKnown && isKnown
	}
	return func(file string) bool {
		return !areKnown || changed[file] || len(seqnos) > 0 && slices.Contains(m.Digests.Cascaded, file)
	}
}

// compareChangedTables adds verdicts on those of some tables that have none yet. Each is read once, however often the cluster is judged.
func (g *Comparison) compareChangedTables(pair [2]*Model, files []string) {
	lower, higher := pair[0], pair[1]
	results, rows := g.gapResults[pair], g.Options.Rows
	if rows.AcrossGap == nil || rows.IsForBundle || !lower.hasReadableRows() || !higher.hasReadableRows() {
		return
	}

	if lower.readAcrossGap[higher] == nil {
		if lower.readAcrossGap == nil {
			lower.readAcrossGap = map[*Model]tableResults{}
		}
		lower.readAcrossGap[higher] = tableResults{}
	}
	read := lower.readAcrossGap[higher]

	open := lists.Where(files, func(file string) bool {
		_, isOnLower := lower.Digests.Tables[file]
		_, isOnHigher := higher.Digests.Tables[file]
		return isOnLower && isOnHigher && results[file] == analyze.NoVerdict
	})
	if unread := lists.Where(open, func(file string) bool { _, isRead := read[file]; return !isRead }); len(unread) > 0 {
		found := rows.AcrossGap([2]*analyze.Node{lower.Node, higher.Node}, NodesOf(g.Nodes), unread)
		for _, file := range unread {
			read[file] = found[file]
		}
	}
	for _, file := range open {
		results[file] = read[file]
	}
}

// relationAcrossGap completes the relation of two nodes of which one is behind.
func (g *Comparison) relationAcrossGap(a, b *Model) Relation {
	results := g.gapResults[[2]*Model{a, b}]
	if tables := results.with(analyze.RowsDiffer); len(tables) > 0 {
		return forkByRows(a, b, tables)
	}

	r := g.Relation(a, b)
	for _, file := range results.with(analyze.BackfillDiffers) {
		if columns := backfilledColumns(a, b, file); len(columns) > 0 { // no missed write set has changed the table
			r.Backfilled = append(r.Backfilled, columns...)
			continue
		}
		for _, column := range slices.Sorted(maps.Keys(a.Digests.Backfills[file].Columns)) {
			if a.Digests.Backfills[file].Columns[column] != b.Digests.Backfills[file].Columns[column] {
				r.Backfilled = append(r.Backfilled, ondisk.TableOf(file)+"."+column)
			}
		}
	}
	return r
}

// HaveGap reports whether the rows of two nodes were compared across missed transactions.
func (g *Comparison) HaveGap(a, b *Model) bool { return g.gapResults[[2]*Model{a, b}] != nil }

// haveVerdictsOn reports whether some tables were compared on two nodes of which one is behind.
func (g *Comparison) haveVerdictsOn(a, b *Model, files []string) bool {
	results := g.gapResults[[2]*Model{a, b}]
	return len(results) > 0 && !slices.ContainsFunc(files, func(file string) bool { return results[file] == analyze.NoVerdict })
}

// OnlyLacksWriteSets reports whether m is behind base, and an IST would give it exactly the data of base.
func (g *Comparison) OnlyLacksWriteSets(m, base *Model) bool {
	agreeing := g.gapResults[[2]*Model{m, base}].with(analyze.RowsAgree)
	if len(agreeing) == 0 || m.Span.Last() > base.Span.Last() {
		return false
	}

	own, other := m.Digests, base.Digests
	areAllCompared := own.IsComplete && other.IsComplete && len(agreeing) == len(own.Tables) && len(agreeing) == len(other.Tables)
	return areAllCompared && own.Definitions != 0 && own.Definitions == other.Definitions && len(m.OwnRows(base)) == 0
}
