package btree

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"iter"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// maxLevel is above the height of any tree (include/btr0btr.h BTR_MAX_LEVELS).
const maxLevel = 100

// A pageSet takes a bit for each page near one that it contains.
type pageSet map[uint32]uint64

// add reports whether the page is new.
func (s pageSet) add(number uint32) bool {
	word, bit := s[number/64], uint64(1)<<(number%64)
	s[number/64] = word | bit
	return word&bit == 0
}

// Leaves visits the leaves in key order, damaged ones too, until visit returns false. An error
// means that a page which Open has read is no longer readable.
func (x *Index) Leaves(visit func(number uint32) bool) error {
	if x.Damage == nil {
		return x.descend(visit)
	}
	slices.Values(x.scanned)(visit)
	return nil
}

// descend follows the node pointers. It reads no leaf but the root.
func (x *Index) descend(visit func(leaf uint32) bool) error {
	type node struct {
		number uint32
		level  int
	}
	buffer := pageBuffers.Get().(*[innodb.MaxPageSize]byte)
	defer pageBuffers.Put(buffer)

	r, seen := x.readerWith(x.pageIn(buffer)), pageSet{}
	for stack := []node{{x.layout.Root, -1}}; len(stack) > 0; {
		n := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		if !seen.add(n.number) {
			return &PageError{n.number, errors.New("the tree links to it twice")}
		}
		if n.level != 0 {
			children, level, err := r.children(n.number, n.level)
			if err != nil {
				return &PageError{n.number, err}
			}
			n.level = level
			for _, child := range slices.Backward(children) {
				stack = append(stack, node{child, level - 1})
			}
		}
		if n.level == 0 && !visit(n.number) {
			break
		}
	}
	return nil
}

func (r *Reader) children(number uint32, expectedLevel int) (children []uint32, level int, err error) {
	page, err := r.load(number, expectedLevel)
	if err != nil || u16(page, offLevel) == 0 {
		return nil, 0, err
	}
	s := r.index.nodePointer()
	values := make([]Value, len(s.fields))
	err = eachRecord(page, func(f rowFormat, origin int) (int, bool) {
		size, ok := s.split(page, f, origin, origin-f.headerSize, values)
		children = append(children, uint32(values[len(values)-1].Number()))
		return size, ok
	})
	if level = u16(page, offLevel); len(children) == 0 || level > maxLevel {
		err = ErrLayout
	}
	return children, level, err
}

// A foundLeaf is a leaf that a scan has read.
type foundLeaf struct {
	previous, next uint32
	mayBeFree      bool // its extent descriptor is unreadable
}

// scan finds the leaves without the levels above them.
func (x *Index) scan(ctx context.Context) []uint32 {
	if x.layout.ID == 0 { // the clustered index is created first
		lowest := ^uint64(0)
		for _, page := range x.allocatedLeaves(ctx) {
			lowest = min(lowest, u64(page, offIndexID))
		}
		x.layout.ID = lowest
	}
	leaves, allocation := map[uint32]foundLeaf{}, x.space.Allocation()
	for number, page := range x.allocatedLeaves(ctx) {
		_, isKnown := allocation(number)
		leaves[number] = foundLeaf{u32(page, offPrevious), u32(page, offNext), !isKnown}
	}
	x.dropUnlinked(leaves)
	if len(leaves) == 0 {
		return []uint32{x.layout.Root}
	}
	return x.order(leaves)
}

func (x *Index) allocatedLeaves(ctx context.Context) iter.Seq2[uint32, []byte] {
	return func(yield func(uint32, []byte) bool) {
		page, allocation := make([]byte, x.space.Format().Physical), x.space.Allocation()
		for number := range x.space.Numbers() {
			isFree, _ := allocation(number)
			isLeaf := !isFree && x.readPage(number, page) == nil && u16(page, offLevel) == 0
			if ctx.Err() != nil || isLeaf && !yield(number, page) {
				return
			}
		}
	}
}

// dropUnlinked removes freed pages where no extent descriptor tells: the readable neighbors of a live leaf link back to it.
func (x *Index) dropUnlinked(leaves map[uint32]foundLeaf) {
	page := make([]byte, x.space.Format().Physical)
	disowns := func(neighbor, backLink, number uint32) bool {
		if _, isLeaf := leaves[neighbor]; isLeaf {
			return backLink != number
		}
		return neighbor != noPage && x.space.Read(neighbor, page) == nil
	}
	for queue := slices.Sorted(maps.Keys(leaves)); len(queue) > 0; queue = queue[1:] {
		number, leaf := queue[0], leaves[queue[0]]
		if leaf.mayBeFree && (disowns(leaf.previous, leaves[leaf.previous].next, number) || disowns(leaf.next, leaves[leaf.next].previous, number)) {
			delete(leaves, number)
			queue = append(queue, leaf.previous, leaf.next)
		}
	}
	for _, leaf := range leaves {
		if leaf.mayBeFree {
			x.Doubts = append(x.Doubts, "its list of free pages is damaged too, so deleted rows may reappear")
			return
		}
	}
}

// order follows the links between the leaves, and inserts the damaged pages that they link to. Where several
// pages in a row are damaged, it continues with the run whose first key has the lowest bytes.
func (x *Index) order(leaves map[uint32]foundLeaf) (ordered []uint32) {
	numbers := slices.Sorted(maps.Keys(leaves))
	var starts []uint32
	after, firstKeys, r := map[uint32]uint32{}, map[uint32][]byte{}, x.NewReader()
	for _, number := range numbers {
		previous := leaves[number].previous
		if _, isReadable := leaves[previous]; !isReadable {
			starts, after[previous] = append(starts, number), number
			if previous != noPage {
				firstKeys[number] = r.firstKey(number)
			}
		}
	}
	slices.SortFunc(starts, func(a, b uint32) int { return cmp.Or(bytes.Compare(firstKeys[a], firstKeys[b]), cmp.Compare(a, b)) })
	seen := pageSet{}
	seen.add(noPage)
	for i, number := range slices.Concat(starts, numbers) { // the leaves of a cycle have no start
		if previous := leaves[number].previous; i < len(starts) && seen.add(previous) {
			ordered = append(ordered, previous)
		}
		for seen.add(number) {
			ordered = append(ordered, number)
			if leaf, isReadable := leaves[number]; isReadable {
				number = leaf.next
			} else {
				number = cmp.Or(after[number], noPage)
			}
		}
	}
	return ordered
}

// firstKey returns the first bytes of the first record of a leaf, which begin with its key.
func (r *Reader) firstKey(number uint32) []byte {
	const length = 64
	if page, err := r.load(number, 0); err == nil {
		f := formatOf(page)
		if origin := f.next(page, f.infimum); f.isRecord(page, origin) {
			return bytes.Clone(page[origin:min(origin+length, len(page))])
		}
	}
	return []byte{0xff}
}
