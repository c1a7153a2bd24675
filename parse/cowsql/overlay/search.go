package overlay

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

const (
	// maxEnds is how many ends of runs are tried for one base, from the last one backwards: once across gaps, and once without.
	maxEnds = 16
	// maxCheckedBytes bounds the states across gaps that one search checks, besides the one with all runs. The others are needed for a proven one.
	maxCheckedBytes = 96 << 20
	// maxReindexed is the size up to which all indexes are built again. Beyond it, changing only the later rows is faster.
	maxReindexed = 64 << 20
)

// A Result has the states that matter, each nil if there is none.
type Result struct {
	Best    *State // the latest intact one
	Proven  *State // the latest proven one
	Fullest *State // the latest one, intact or not
}

// A placedBase is a base with its place in the log.
type placedBase struct {
	*Base
	Place
	root uint64 // of sqlite_sequence
	ids  int64  // how many it has given out
}

// A candidate is a state before its check.
type candidate struct {
	base     *placedBase
	end      int
	hasNoGap bool
	ids      int64 // how many it has given out
}

// OutgrowsLimit reports whether the entries have made the database larger than any that can be checked. Each result would lack pages.
func (l *Log) OutgrowsLimit() bool {
	for _, run := range l.Runs {
		for _, t := range run.Transactions {
			if slices.ContainsFunc(t.Pages, Page.isBeyondLimit) {
				return true
			}
		}
	}
	return false
}

func (p Page) isBeyondLimit() bool { return p.Number > sqlite.MaxPages }

// Search lays the runs over each base, and checks the results from the latest to the earliest, until one is proven.
func (l *Log) Search(bases []*Base) (result Result, err error) {
	placed, err := l.placeAll(bases)
	if err != nil {
		return Result{}, err
	}

	var candidates []candidate
	for _, base := range placed {
		own, err := l.candidatesOn(base, placed)
		if err != nil {
			return Result{}, err
		}
		candidates = append(candidates, own...)
	}
	slices.SortStableFunc(candidates, func(a, b candidate) int { return compareProgress(b, a) })

	budget := int64(maxCheckedBytes)
	for _, c := range candidates {
		if !c.hasNoGap && (result.Best != nil || budget < 0 && c.end < len(l.Runs)) {
			continue
		}
		s, err := l.build(c)
		if err != nil {
			return Result{}, err
		}
		budget -= s.Image.Size()

		result.Fullest = cmp.Or(result.Fullest, s)
		if s.IsIntact {
			result.Best = cmp.Or(result.Best, s)
		}
		if s.IsProven {
			result.Proven = s
			break
		}
	}

	// A state that could not be read has failed its check for no fault of its own.
	err = l.rebuild(&result)
	for _, base := range bases {
		err = cmp.Or(err, base.Image.Err())
	}
	return result, err
}

// rebuild makes the best state of rows, unless the latest pages are intact with all their values.
func (l *Log) rebuild(result *Result) error {
	proven := result.Proven
	if proven == nil || proven == result.Fullest || l.TransactionsAfter(*proven) == 0 {
		return nil
	}

	later := State{Base: &Base{Image: proven.Image}, Start: Position{Run: proven.End}, End: len(l.Runs)}
	if proven.End == proven.Start.Run {
		later.Start = proven.Start
	}
	latest, ages, err := l.lay(later, false)
	if err != nil {
		return err
	}

	rebuilt, err := sqlite.Rebuild(proven.Image, latest, ages)
	if isBetter := err == nil && (result.Best != result.Fullest || rebuilt.TornRows > 0); !isBetter {
		return nil
	}
	if checked, err := rebuilt.Image.Checked(); err == nil {
		result.Best = &State{Base: proven.Base, Start: proven.Start, End: later.End, Image: checked, IsIntact: true, IsRebuilt: true}
	}
	return nil
}

func (l *Log) placeAll(bases []*Base) (all []*placedBase, err error) {
	for _, base := range bases {
		placed := &placedBase{Base: base, root: sqlite.SequencePage(base.Image)}
		placed.ids = idsBeyond(sqlite.SequenceIn(base.Image.Page(int64(placed.root))), nil)
		if placed.Place, err = l.Locate(base); err != nil {
			return nil, err
		}

		// Without an index, ids or a match, a base would pass for the latest state, however old it is.
		if base.HasIndex || placed.root > 0 || placed.IsMatched {
			all = append(all, placed)
		}
	}
	return all, nil
}

// compareProgress orders states by their content. With equal ids and equal entries, the one on the later base has fewer outdated pages.
func compareProgress(a, b candidate) int {
	return cmp.Or(
		cmp.Compare(a.ids, b.ids),
		cmp.Compare(a.end, b.end),
		cmp.Compare(a.base.ids, b.base.ids),
		preferTrue(a.hasNoGap, b.hasNoGap),
		cmp.Compare(a.base.Next.Run, b.base.Next.Run),
		preferTrue(a.base.PrecedesStart, b.base.PrecedesStart), // a start after the dump would have given out an id
		cmp.Compare(a.base.Index, b.base.Index),
	)
}

func preferTrue(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// candidatesOn returns the states to try on a base, the one with all later runs first.
func (l *Log) candidatesOn(placed *placedBase, all []*placedBase) (candidates []candidate, err error) {
	gap := l.firstGap(placed.Place)

	// A dump with ids that the entries before it lack shows a gap that the names of the files hide.
	for _, other := range all {
		if !other.PrecedesStart || other.Next.Run < placed.Next.Run || other.Next.Run >= gap || other.IsMatched {
			continue
		}
		ids, err := l.idsAt(placed, other.Next.Run)
		if err != nil {
			return nil, err
		}
		if ids < other.ids {
			gap = other.Next.Run
		}
	}

	for end := len(l.Runs); end >= placed.Next.Run; end-- {
		isTried := end > max(gap, len(l.Runs)-maxEnds) || end <= gap && end > gap-maxEnds || end == placed.Next.Run
		if !isTried {
			continue
		}
		c := candidate{base: placed, end: end, hasNoGap: end <= gap}
		if c.ids, err = l.idsAt(placed, end); err != nil {
			return nil, err
		}
		candidates = append(candidates, c)
	}
	return candidates, nil
}

// firstGap returns the first run after a place that entries may be missing before, or the number of runs.
func (l *Log) firstGap(p Place) int {
	if !p.IsLinked {
		return p.Next.Run
	}
	for i := p.Next.Run + 1; i < len(l.Runs); i++ {
		// A start has closed the first run under indexes that hide the gap before the base. It has not loaded the base, so what
		// it wrote afterwards has other pages as its ground.
		hidesGap := p.IsRenumbered && i == p.Next.Run+1
		if !l.Runs[i].Follows || hidesGap {
			return i
		}
	}
	return len(l.Runs)
}

// idsAt returns how many ids a base and the runs before end have given out.
func (l *Log) idsAt(base *placedBase, end int) (int64, error) {
	for _, run := range slices.Backward(l.Runs[base.Next.Run:end]) {
		if _, last, err := l.idsOf(run, base.root); err != nil || last != nil {
			return max(base.ids, idsBeyond(last, nil)), err
		}
	}
	return base.ids, nil
}

// build makes the database of a candidate, and checks it.
func (l *Log) build(c candidate) (*State, error) {
	s := &State{Base: c.base.Base, Start: c.base.Next, End: c.end}
	var err error
	if s.Image, _, err = l.lay(*s, c.hasNoGap); err != nil {
		return nil, err
	}

	checked, err := s.Image.Checked()
	if err == nil && (c.hasNoGap || l.rewritesAll(*s, int(checked.Pages()))) {
		s.Image, s.IsIntact, s.IsProven = checked, true, true
		return s, nil
	}

	// An index has no data of its own, and its pages are the most likely to be outdated: each write changes another one.
	needsIndexes := err != nil
	if needsIndexes && s.Image.Size() <= maxReindexed {
		checked, err = sqlite.Reindexed(s.Image)
	}
	if err == nil && !breaksForeignKeys(checked, s.Base.Image) {
		s.Image, s.IsIntact, s.IsReindexed = checked, true, needsIndexes
	}
	return s, nil
}

// rewritesAll reports whether the entries after the last gap of a state have written each of its pages. The base then does not matter.
func (l *Log) rewritesAll(s State, pages int) bool {
	isWritten := map[uint64]bool{}
	for i := s.End - 1; i >= s.Start.Run; i-- {
		for _, t := range l.Runs[i].Transactions {
			for _, p := range t.Pages {
				if p.Number <= uint64(pages) {
					isWritten[p.Number] = true
				}
			}
		}
		if !l.Runs[i].Follows {
			break
		}
	}
	return len(isWritten) == pages
}

// lay returns the base with the last version of each page, and the order of those versions. It reads no others.
func (l *Log) lay(s State, hasNoGap bool) (*sqlite.Image, sqlite.Ages, error) {
	type version struct {
		Page
		file string
	}
	last, ages := map[uint64]version{}, sqlite.Ages{}
	age := 0
	for i := s.Start.Run; i < s.End; i++ {
		transactions := l.Runs[i].Transactions
		if i == s.Start.Run {
			transactions = transactions[s.Start.Transaction:]
		}
		for _, t := range transactions {
			age++
			for _, p := range t.Pages {
				if !p.isBeyondLimit() { // a database with such a page fails its check
					last[p.Number], ages[int64(p.Number)] = version{p, l.Runs[i].File}, age
				}
			}
		}
	}

	image, content := s.Base.Image.Clone(), make([]byte, pageSize)
	for _, number := range slices.Sorted(maps.Keys(last)) {
		if err := l.Read(last[number].file, last[number].Page, content); err != nil {
			return nil, nil, err
		}
		image.Put(number, content)
	}

	// Page 1 has the size of the database. If its last version is in a gap, SQLite would not read the pages that were added there.
	if !hasNoGap && ages[1] == 0 && image.Pages() > s.Base.Image.Pages() {
		image.CountPagesInHeader()
	}
	return image, ages, image.Err()
}

// breaksForeignKeys reports whether a database has a row without its parent that its base does not have too.
func breaksForeignKeys(image, base *sqlite.Image) bool {
	found := sqlite.ForeignKeyViolations(image)
	if len(found) == 0 {
		return false
	}

	type row struct {
		table, parent string
		id            int64
	}
	known := map[row]bool{}
	for _, v := range sqlite.ForeignKeyViolations(base) {
		for _, id := range v.RowIDs {
			known[row{v.Table, v.Parent, id}] = true
		}
	}
	for _, v := range found {
		if slices.ContainsFunc(v.RowIDs, func(id int64) bool { return !known[row{v.Table, v.Parent, id}] }) {
			return true
		}
	}
	return false
}
