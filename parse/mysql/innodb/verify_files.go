package innodb

import (
	"path"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/parse"
)

// IsTablespace reports whether a file of that name holds pages of a persistent
// tablespace, by the names that servers choose: *.ibd, ibdata1, undo001 of
// MariaDB, undo_001 and *.ibu of MySQL. Temporary tablespaces (ibtmp1,
// #innodb_temp) are made again by every start and do not count.
func IsTablespace(name string) bool {
	base := path.Base(name)
	if strings.Contains(name, "#innodb_temp/") || strings.HasPrefix(base, "ibtmp") {
		return false
	}
	if ext := path.Ext(base); ext == ".ibd" || ext == ".ibu" {
		return true
	}
	if n, ok := strings.CutPrefix(base, "ibdata"); ok {
		return parse.Digits(n)
	}
	n, ok := strings.CutPrefix(base, "undo")
	n = strings.TrimPrefix(n, "_")
	return ok && len(n) == 3 && parse.Digits(n)
}

// Mended returns, for each result, how many of its BadPages a start of the
// server mends, because one of the results has a good copy in its doublewrite
// area. The server takes a copy whose LSN is neither before the checkpoint nor
// after the end of the redo log (MariaDB storage/innobase/log/log0recv.cc
// recv_dblwr_t::find_page); where these are not known, from is 0 and to the
// greatest number.
func Mended(results []Result, from, to uint64) []int {
	type id struct{ space, number uint32 }
	copies := map[id]bool{}
	for _, r := range results {
		for _, c := range r.Copies {
			if c.Good && c.LSN >= from && c.LSN <= to {
				copies[id{c.SpaceID, c.Number}] = true
			}
		}
	}
	out := make([]int, len(results))
	for i, r := range results {
		for _, p := range r.BadPages {
			if copies[id{r.Space.ID, p.Number}] {
				out[i]++
			}
		}
	}
	return out
}

// A tally has the good pages of a file that a Tablespace has checked while it read rows, with all that Verify would learn from them.
// Damaged pages are never in it, so Verify describes those itself.
type tally struct {
	mu     sync.Mutex
	pages  map[uint32]*[tallyWords]uint64 // a bit for each page
	result Result                         // Kinds, Encrypted, Newest and FirstLSNs
}

const (
	tallyWords = 8
	tallyPages = 64 * tallyWords
)

// add records the verdict on a stored page. A nil tally records nothing.
func (t *tally) add(s Space, number uint32, v Verdict) {
	// Verify needs the bytes of extent descriptors and of the system tablespace, and only it knows whether zeros are damage.
	isNeededAgain := v.Kind == Zero || s.ID == 0 || number%uint32(s.Physical) == 0
	if t == nil || !v.Good() || isNeededAgain {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.has(number) {
		return
	}

	if t.pages == nil {
		t.pages = map[uint32]*[tallyWords]uint64{}
		t.result.Kinds = map[Kind]uint64{}
	}
	if t.pages[number/tallyPages] == nil {
		t.pages[number/tallyPages] = new([tallyWords]uint64)
	}
	t.pages[number/tallyPages][number%tallyPages/64] |= 1 << (number % 64)

	t.result.addKind(v)
	t.result.addNewest(number, v)
	if number < uint32(len(t.result.FirstLSNs)) {
		t.result.FirstLSNs[number] = v.Header.LSN
	}
}

func (t *tally) has(number uint32) bool {
	words := t.pages[number/tallyPages]
	return words != nil && words[number%tallyPages/64]>>(number%64)&1 != 0
}

// take returns the content, and leaves the tally empty.
func (t *tally) take() *tally {
	if t == nil {
		return &tally{}
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	taken := &tally{pages: t.pages, result: t.result}
	t.pages, t.result = nil, Result{}
	return taken
}
