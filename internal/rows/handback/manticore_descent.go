package handback

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	family "github.com/lastwrite/lastwrite/analyze/manticore"
	"github.com/lastwrite/lastwrite/parse/manticore/searchlog"
)

// A history that began on existing tables counts its seqnos from 1, but continues their TIDs. So the TID before
// its first write set for a table is the last one that it shares with its parent.

// A numberedBranch relates the cached write sets of a host to the TIDs of its tables.
type numberedBranch struct {
	*searchSide
	seqnos map[string][]int64 // by table: of the write sets that advanced its TID
	before map[string]int64   // by table: the TID before the first of them
}

// sidesOfDescent returns what each of two histories has on its own. Both are nil if the files do not show where they diverged.
func sidesOfDescent(ctx context.Context, d *family.Descent) (lost, kept *searchSide, err error) {
	parent, parentErr := numberBranch(ctx, d.Parent)
	child, childErr := numberBranch(ctx, d.Child)
	if parent == nil || child == nil {
		return nil, nil, errors.Join(parentErr, childErr)
	}

	// Only the kept side may go on writing: a cache that ends before the tables would hide lost transactions.
	mayChildAdvance := d.IsParentLost && d.Child.Node.Running
	if !parent.endsWithTables() || !mayChildAdvance && !child.endsWithTables() {
		return nil, nil, nil
	}
	first, isLocated := parent.firstSeqnoAfter(child.before)
	if !isLocated {
		return nil, nil, nil
	}

	parent.startAt(first, child.before)
	child.startAt(child.Suffix.First, child.before)
	if d.IsParentLost {
		return parent.searchSide, child.searchSide, nil
	}
	return child.searchSide, parent.searchSide, nil
}

// numberBranch returns nil if a write set is unreadable, or if the TIDs of a table's write sets are uncertain.
func numberBranch(ctx context.Context, b family.Branch) (*numberedBranch, error) {
	n := &numberedBranch{newSearchSide(b.Node, b.Files, b.Files.Clusters[0]), map[string][]int64{}, map[string]int64{}}
	cached, logged := contentNumbers{}, contentNumbers{}
	gaps, cacheErr := n.cacheSource(n.Suffix)(ctx, func(t *searchTransaction) error {
		if !t.truncates() { // that advances no TID
			n.seqnos[t.table] = append(n.seqnos[t.table], t.seqno)
			cached.add(t, int64(len(n.seqnos[t.table])))
		}
		return nil
	})
	_, logErr := n.readLogs(ctx, func(t *searchTransaction) error {
		logged.add(t, int64(t.tid))
		return nil
	})
	if err := errors.Join(cacheErr, logErr); err != nil || len(gaps) > 0 {
		return nil, err
	}

	for _, t := range n.Tables {
		writes := int64(len(n.seqnos[t.Name]))
		isIdle := b.Node.Running && writes == 0 && logged[t.Name] == nil
		switch offsets := logged.offsetsFrom(cached, t.Name); {
		case len(offsets) == 1: // equal documents show it, whenever each file was read
			n.before[t.Name] = offsets[0]
		case len(offsets) == 0 && (b.IsSettled || isIdle):
			n.before[t.Name] = int64(t.Last) - writes
		default:
			return nil, nil
		}
	}
	return n, nil
}

func (n *numberedBranch) endsWithTables() bool {
	return !slices.ContainsFunc(n.Tables, func(t family.LostTable) bool {
		return n.before[t.Name]+int64(len(n.seqnos[t.Name])) != int64(t.Last)
	})
}

// firstSeqnoAfter returns the seqno that follows the state in which the tables had these TIDs. ok is false if the cache has no such state.
func (n *numberedBranch) firstSeqnoAfter(tids map[string]int64) (first int64, ok bool) {
	lastShared, first := n.Suffix.First-1, n.Suffix.Last+1
	for _, t := range n.Tables {
		seqnos, shared := n.seqnos[t.Name], tids[t.Name]-n.before[t.Name]
		if tids[t.Name] < 0 || shared < 0 || shared > int64(len(seqnos)) {
			return 0, false
		}
		if shared > 0 {
			lastShared = max(lastShared, seqnos[shared-1])
		}
		if shared < int64(len(seqnos)) {
			first = min(first, seqnos[shared])
		}
	}

	// No TID shows on which side a truncation in between belongs.
	for e := range n.Suffix.Index.Range(lastShared+1, first-1) {
		if !e.Skipped() {
			return 0, false
		}
	}
	return first, lastShared < first
}

// startAt limits the side to the transactions from a seqno on, which are those after the shared TIDs.
func (n *numberedBranch) startAt(seqno int64, shared map[string]int64) {
	suffix := *n.Suffix
	suffix.First = seqno
	n.Suffix, n.OpenStart, n.MayOverlap = &suffix, false, false

	n.Tables = slices.Clone(n.Tables)
	for i, t := range n.Tables {
		n.Tables[i].First = uint64(shared[t.Name] + 1)
	}
}

func (t *searchTransaction) truncates() bool {
	return t.problem == nil && slices.ContainsFunc(t.changes, func(c *searchlog.Change) bool { return c.Truncate })
}

// contentNumbers has the numbers of transactions, by table and by a digest of the documents that they wrote.
type contentNumbers map[string]map[[sha256.Size]byte][]int64

func (c contentNumbers) add(t *searchTransaction, number int64) {
	if c[t.table] == nil {
		c[t.table] = map[[sha256.Size]byte][]int64{}
	}

	// Updates and deletes have another form in a binary log than in a write set.
	if t.problem == nil && len(t.changes) == 1 && len(t.changes[0].Documents) > 0 {
		digest := sha256.Sum256(fmt.Append(nil, t.changes[0].Documents))
		c[t.table][digest] = append(c[t.table][digest], number)
	}
}

// offsetsFrom returns the distinct differences between the numbers of the transactions that both have exactly once.
func (c contentNumbers) offsetsFrom(other contentNumbers, table string) (offsets []int64) {
	for digest, numbers := range c[table] {
		if others := other[table][digest]; len(numbers) == 1 && len(others) == 1 {
			offsets = append(offsets, numbers[0]-others[0])
		}
	}
	slices.Sort(offsets)
	return slices.Compact(offsets)
}
