package innodb

import "sync"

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
