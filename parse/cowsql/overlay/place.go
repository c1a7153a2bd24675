package overlay

import (
	"slices"

	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// A Place is where a base lies in a log. Earlier entries must not be laid over it: they would bring back older pages.
type Place struct {
	Next      Position // the first transaction that is later than the base
	IsLinked  bool     // no write of a client can be missing between the base and Next
	IsMatched bool     // the transactions before Next have left their pages as the base has them
	// IsRenumbered means that the base has writes before Next that no entry has, although the names of the files leave no gap there.
	IsRenumbered bool
}

// Locate finds the place of a base.
func (l *Log) Locate(base *Base) (Place, error) {
	ids, err := l.compareIDs(base)
	if err != nil {
		return Place{}, err
	}
	if base.HasIndex {
		return l.placeByIndex(base, ids), nil
	}

	if next, ok := l.lastMatch(base, ids.firstNotBehind); ok {
		return Place{Next: next, IsLinked: next.Transaction > 0 || next.Run == len(l.Runs) || l.Runs[next.Run].Follows, IsMatched: true}, nil
	}

	// Incus and LXD record an operation as soon as they start (lxc/incus cmd/incusd/daemon.go Ready, pruneLeftoverImages). A gap after
	// a clean stop begins with a start, so it is empty if the first id after it directly follows those of the base.
	place := Place{Next: Position{Run: ids.firstAhead}, IsLinked: base.PrecedesStart && ids.step == 1}
	if ids.firstAhead < len(l.Runs) {
		next := l.Runs[ids.firstAhead]
		place.IsRenumbered = next.Follows && cowsql.ParseName(next.File).Kind == cowsql.KindClosed
	}
	return place, nil
}

// placeByIndex skips the entries that a snapshot covers. A start can have given later entries such indexes, which their ids then show.
func (l *Log) placeByIndex(base *Base, ids idOrder) Place {
	for i, run := range l.Runs {
		switch {
		case run.First == 0, run.IsUnproven, i == ids.firstAhead && run.First <= base.Index && !l.holdsIndexOf(run, base):
			return Place{Next: Position{Run: i}}
		case run.Last() > base.Index:
			isLater := func(t Transaction) bool { return run.First+uint64(t.Position) > base.Index }
			next := slices.IndexFunc(run.Transactions, isLater)
			if next < 0 {
				next = len(run.Transactions)
			}
			return Place{Next: Position{i, next}, IsLinked: run.First <= base.Index+1}
		}
	}
	return Place{Next: Position{Run: len(l.Runs)}}
}

// holdsIndexOf reports whether the entries of a run up to the index of a snapshot leave their pages as the snapshot has them.
func (l *Log) holdsIndexOf(run Run, base *Base) bool {
	m := newMatcher(base.Image)
	for _, t := range run.Transactions {
		if run.First+uint64(t.Position) <= base.Index {
			m.apply(t)
		}
	}
	return len(m.differing) == 0
}

// matchingTransactions is how many have to agree with a base to prove its place.
const matchingTransactions = 3

// lastMatch returns the position after the last transaction at which all pages since the last gap are as in the base.
// A few transactions can match by chance, so the runs before the one numbered first do not count.
func (l *Log) lastMatch(base *Base, first int) (next Position, ok bool) {
	m := newMatcher(base.Image)
	for i, run := range l.Runs {
		if !run.Follows {
			m.reset()
		}
		for j, t := range run.Transactions {
			if m.apply(t); m.transactions < matchingTransactions || len(m.differing) > 0 || i < first {
				continue
			}
			next, ok = Position{i, j + 1}, true
			if j+1 == len(run.Transactions) {
				next = Position{Run: i + 1}
			}
		}
	}
	return next, ok
}

// A matcher follows which of the pages that transactions write differ from those of a database.
type matcher struct {
	image        *sqlite.Image
	checksums    map[uint64]uint32 // of the pages that were compared
	differing    map[uint64]bool
	transactions int
}

func newMatcher(image *sqlite.Image) *matcher {
	return &matcher{image: image, checksums: map[uint64]uint32{}, differing: map[uint64]bool{}}
}

// has reports whether the database has a version of a page.
func (m *matcher) has(p Page) bool {
	if p.Number > uint64(m.image.Pages()) {
		return false
	}
	if _, isKnown := m.checksums[p.Number]; !isKnown {
		m.checksums[p.Number] = cowsql.CRC(0, m.image.Page(int64(p.Number)))
	}
	return m.checksums[p.Number] == p.CRC
}

func (m *matcher) reset() {
	clear(m.differing)
	m.transactions = 0
}

func (m *matcher) apply(t Transaction) {
	m.transactions++
	for _, p := range t.Pages {
		if m.has(p) {
			delete(m.differing, p.Number)
		} else {
			m.differing[p.Number] = true
		}
	}
}

// An idOrder is what the ids of AUTOINCREMENT say about a base and the runs. They never decrease within one history.
type idOrder struct {
	// firstNotBehind follows the last run that ends without some id of the base.
	firstNotBehind int
	// firstAhead is the next run that gives out an id, if already its first one is later than the base. Else it is the number of runs.
	firstAhead int
	// step is how many ids the first of those transactions is ahead of the base.
	step int64
}

func (l *Log) compareIDs(base *Base) (idOrder, error) {
	order := idOrder{firstAhead: len(l.Runs)}
	root := sqlite.SequencePage(base.Image)
	own := sqlite.SequenceIn(base.Image.Page(int64(root)))
	if own == nil {
		return order, nil
	}

	for i, run := range slices.Backward(l.Runs) {
		first, last, err := l.idsOf(run, root)
		switch {
		case err != nil:
			return order, err
		case first == nil || last == nil:
			// A stop closes all open segments, so this one is later than a dump. The first one of a run without an id has only its start.
			if name := cowsql.ParseName(run.File); name.Kind == cowsql.KindOpen && base.PrecedesStart && order.firstAhead == len(l.Runs) {
				order.firstAhead, order.step = i, int64(name.Counter)
			}
		case idsBeyond(own, last) > 0:
			order.firstNotBehind = i + 1
			if isOpen := cowsql.ParseName(run.File).Kind == cowsql.KindOpen; isOpen { // the server has continued without the base
				order.firstAhead, order.step = len(l.Runs), 0
			}
			return order, nil
		case idsBeyond(own, first) == 0 && idsBeyond(first, own) > 0:
			order.firstAhead, order.step = i, idsBeyond(first, own)
		case idsBeyond(last, own) > 0: // it passes the ids of the base: only a match can tell whether it also passes its state
			order.firstAhead, order.step = len(l.Runs), 0
			if base.HasIndex {
				order.firstAhead = i + 1
			}
			order.firstNotBehind = i
			return order, nil
		}
	}
	return order, nil
}

// idsOf returns the first and the last version of sqlite_sequence in a run, nil if it has none.
func (l *Log) idsOf(run Run, root uint64) (first, last map[string]int64, err error) {
	var versions []Page
	for _, t := range run.Transactions {
		if at := slices.IndexFunc(t.Pages, func(p Page) bool { return p.Number == root }); at >= 0 {
			versions = append(versions, t.Pages[at])
		}
	}
	if len(versions) == 0 {
		return nil, nil, nil
	}

	content := make([]byte, pageSize)
	if err := l.Read(run.File, versions[0], content); err != nil {
		return nil, nil, err
	}
	first = sqlite.SequenceIn(content)
	if err := l.Read(run.File, versions[len(versions)-1], content); err != nil {
		return nil, nil, err
	}
	return first, sqlite.SequenceIn(content), nil
}

// idsBeyond counts the ids that a has given out and b has not.
func idsBeyond(a, b map[string]int64) (count int64) {
	for table, id := range a {
		count += max(0, id-b[table])
	}
	return count
}
