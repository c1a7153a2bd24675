package innodb

// The page directory grows downwards from the trailer. A slot points to the last record of a
// group, its owner, which counts the group (MariaDB storage/innobase/page/page0cur.cc
// page_dir_split_slot and page_dir_balance_slot).

func (e *indexEditor) slot(n int) int  { return len(e.page) - trailerSize - 2*(n+1) }
func (e *indexEditor) owner(n int) int { return e.get(e.slot(n)) }

func (e *indexEditor) owned(record int) int { return int(e.bytes(record-e.headerSize(), 1)[0] & 0x0f) }

func (e *indexEditor) setOwned(record, n int) {
	b := e.bytes(record-e.headerSize(), 1)
	b[0] = b[0]&0xf0 | byte(n&0x0f)
}

// slotOf returns the number of the slot whose group has a record.
func (e *indexEditor) slotOf(record int) int {
	for steps := 0; e.owned(record) == 0 && steps <= maxOwned; steps++ {
		record = e.next(record)
	}
	for n := e.get(indexSlots) - 1; n > 0 && !e.failed; n-- {
		if e.owner(n) == record {
			return n
		}
	}
	e.failed = true
	return 1
}

// growSlot counts a new record, and splits a group that becomes too large.
func (e *indexEditor) growSlot(n int) {
	owner := e.owner(n)
	size := e.owned(owner) + 1
	if size <= maxOwned {
		e.setOwned(owner, size)
		return
	}
	middle := e.owner(n - 1)
	for range size / 2 {
		middle = e.next(middle)
	}
	count := e.get(indexSlots)
	e.write(e.slot(count), e.bytes(e.slot(count-1), 2*(count-n)))
	e.set(e.slot(n), middle)
	e.add(indexSlots, 1)
	e.setOwned(middle, size/2)
	e.setOwned(owner, size-size/2)
}

// shrinkSlot sets the size of a group. One that is too small takes a record of the next group, or joins it.
func (e *indexEditor) shrinkSlot(n, size int) {
	owner, count := e.owner(n), e.get(indexSlots)
	if size >= minOwned || n+1 == count {
		e.setOwned(owner, size)
		return
	}
	e.setOwned(owner, 0)
	neighbor := e.owner(n + 1)
	if e.owned(neighbor) > minOwned {
		e.setOwned(neighbor, e.owned(neighbor)-1)
		e.setOwned(e.next(owner), minOwned)
		e.set(e.slot(n), e.next(owner))
		return
	}
	e.setOwned(neighbor, e.owned(neighbor)+minOwned-1)
	e.write(e.slot(count-2), e.bytes(e.slot(count-1), 2*(count-1-n)))
	e.set(e.slot(count-1), 0)
	e.add(indexSlots, -1)
}
