package ondisk

import (
	"cmp"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A TID does not say what a table holds. A merge of disk chunks writes the current TID into the .meta without saving the RAM
// chunk (src/sphinxrt.cpp MergeNChunks), and the replay skips every transaction up to that TID (src/binlog.cpp ReplayTxn).
// So the replay is simulated on the document IDs of the chunks.

// A Census is the result of simulating the replay of one table. Dead disk chunks count as empty.
type Census struct {
	Served int64   `json:"served"` // documents after a replay from the TID of the .meta
	Rewind *Rewind `json:"rewind,omitempty"`

	// These describe the table after the Rewind, if there is one.
	Recoverable int64 `json:"recoverable"`  // documents at the end of the replay
	Flushed     int64 `json:"flushed"`      // documents at the TID of the .meta
	Missing     int64 `json:"missing"`      // at least so many of the documents that the .meta counts are in no file
	Surplus     int64 `json:"surplus"`      // at least so many rows are alive beyond that count
	IsUncertain bool  `json:"is_uncertain"` // skipped transactions may be absent, and replaying them is not proven safe
}

// A Rewind is a range of logged transactions that a start skips, although the chunks lack changes of them.
type Rewind struct {
	First       int64 `json:"first"`
	Last        int64 `json:"last"`
	Documents   int64 `json:"documents"`    // that a start would lack or not delete; 0 if they cannot be counted
	FirstAbsent int64 `json:"first_absent"` // the first TID with a document that has no row at all, 0 for none
}

type loggedChange struct {
	manticore.Change
	tid int64
}

// storedRows are the rows that the chunks have of one document.
type storedRows struct {
	alive    int32
	hasDead  bool
	isInRAM  bool
	isOnDisk bool // alive in a disk chunk
}

// A simulation has the logged transactions of a table, and the rows of the documents that they change.
type simulation struct {
	meta       *manticore.TableMeta
	counted    int64          // the documents that the .meta counted before the crash
	skipped    []loggedChange // consecutive, up to the TID of the .meta at most
	replayed   []loggedChange
	rows       map[int64]storedRows
	alive      int64 // all rows of the chunks
	aliveInRAM int64
}

// documentCounts are the numbers of documents during a replay. Dead row maps are written through mmap, so they can be newer than
// the .meta, and the .meta of a new disk chunk counts documents of later transactions (src/sphinxrt.cpp Prealloc, SaveDiskChunk).
type documentCounts struct {
	flushed, final  int64
	least           int64 // that the .meta can count
	mostAtTID, most int64 // that it can count at its TID, and at any later one
}

// replay counts the documents if the given skipped transactions are replayed too.
func (s *simulation) replay(rewound []loggedChange) (c documentCounts) {
	rows := maps.Clone(s.rows)
	count := s.alive
	apply := func(change loggedChange) {
		for _, id := range change.Killed {
			count -= int64(rows[id].alive)
			rows[id] = storedRows{}
		}
		for _, id := range change.Written {
			count += 1 - int64(rows[id].alive)
			rows[id] = storedRows{alive: 1}
		}
	}
	for _, change := range rewound {
		apply(change)
	}
	c = documentCounts{flushed: count, least: count}
	var killedEarly int64
	for id := range lastChanges(s.replayed) {
		c.least -= int64(rows[id].alive)
		if rows[id].alive == 0 && rows[id].hasDead {
			killedEarly++
		}
	}
	c.mostAtTID = count + killedEarly
	c.most = c.mostAtTID
	for _, change := range s.replayed {
		apply(change)
		c.most = max(c.most, count+killedEarly)
	}
	c.final = count
	return c
}

type lastChange struct {
	tid  int64
	rows int32 // 1 if it wrote the document, 0 if it deleted it
}

func lastChanges(changes []loggedChange) map[int64]lastChange {
	last := map[int64]lastChange{}
	for _, change := range changes {
		for _, id := range change.Killed {
			last[id] = lastChange{change.tid, 0}
		}
		for _, id := range change.Written {
			last[id] = lastChange{change.tid, 1}
		}
	}
	return last
}

// discrepancies compares the skipped transactions with the chunks. First is the first one that the chunks contradict.
func (s *simulation) discrepancies() Rewind {
	r := Rewind{Last: s.skipped[len(s.skipped)-1].tid}
	later := lastChanges(s.replayed)
	for id, change := range lastChanges(s.skipped) {
		if _, isOverwritten := later[id]; isOverwritten || s.rows[id].alive == change.rows {
			continue
		}
		r.Documents++
		r.First = min(change.tid, cmp.Or(r.First, change.tid))
		if s.rows[id] == (storedRows{}) {
			r.FirstAbsent = min(change.tid, cmp.Or(r.FirstAbsent, change.tid))
		}
	}
	return r
}

// mayChangeRAM reports whether transactions may have changed documents of the RAM chunk. IDs do not show which version it has.
func (s *simulation) mayChangeRAM(changes []loggedChange) bool {
	return s.aliveInRAM > 0 && slices.ContainsFunc(changes, func(c loggedChange) bool {
		return c.IsUpdate || slices.ContainsFunc(c.Written, func(id int64) bool { return s.rows[id].isInRAM })
	})
}

// dropTruncated forgets the skipped transactions that must precede a TRUNCATE. That is not logged, but it resets
// total_bytes, to which every commit adds (src/sphinxrt.cpp Truncate, CommitReplayable).
func (s *simulation) dropTruncated() {
	left := s.meta.Bytes
	for i, change := range slices.Backward(s.skipped) {
		if left -= change.Bytes; left < 0 {
			s.skipped = s.skipped[i+1:]
			return
		}
	}
}

// dropBeforeImport forgets the skipped transactions that may precede a bulk import, and that would then delete or update its
// documents. An import is not logged. It saves a RAM chunk that has documents, which ends the binlog, and otherwise only
// the TID (src/sphinxrt.cpp AttachDiskIndexImpl). So it can follow only a transaction that left the RAM chunk empty.
func (s *simulation) dropBeforeImport() {
	inRAM := map[int64]bool{}
	for id, rows := range s.rows {
		inRAM[id] = rows.isInRAM
	}

	count, isHarmful, end := s.aliveInRAM, false, 0
	for i, change := range s.skipped {
		isHarmful = isHarmful || change.IsUpdate
		for _, id := range change.Killed {
			isHarmful = isHarmful || s.rows[id].isOnDisk
			if inRAM[id] {
				inRAM[id] = false
				count--
			}
		}
		for _, id := range change.Written {
			inRAM[id] = true
			count++
		}
		if count == 0 && isHarmful {
			end, isHarmful = i+1, false
		}
	}
	s.skipped = s.skipped[end:]
}

// census decides whether skipped transactions have to be replayed, and counts the documents.
func (s *simulation) census(origin logOrigin, hasDeadChunks bool) *Census {
	counts := s.replay(nil)
	c := &Census{Served: counts.final}
	if s.dropTruncated(); origin.mayHaveImported {
		s.dropBeforeImport()
	}
	if len(s.skipped) > 0 {
		c.Rewind, c.IsUncertain = s.findRewind(counts, origin, hasDeadChunks)
	}
	if c.Rewind != nil {
		counts = s.replay(s.skipped[c.Rewind.First-s.skipped[0].tid:])
	}
	c.Recoverable = counts.final
	c.Flushed = counts.flushed
	c.Missing = max(0, s.counted-counts.most)
	c.Surplus = max(0, counts.least-s.counted)
	return c
}

// findRewind returns the skipped transactions that a merge has hidden. Without evidence of a merge it returns none:
// a replay onto the table of another node, or across a schema change, writes garbage into the documents.
func (s *simulation) findRewind(
	plain documentCounts, origin logOrigin, hasDeadChunks bool,
) (_ *Rewind, isUncertain bool) {
	r := s.discrepancies()
	isComplete := r.Last == s.meta.TID
	isOwn := isComplete && origin.isOwn()
	followsMerge := isOwn && origin.mayFollowMerge

	// The IDs agree, so only updates and replacements in the RAM chunk can be hidden.
	if r.Documents == 0 && !(followsMerge && s.mayChangeRAM(s.skipped)) {
		return nil, (isOwn || isComplete && origin.mayFollowMerge) && s.mayChangeRAM(s.skipped)
	}
	if !origin.isOrdered || origin.isShared && hasDeadChunks {
		return nil, isComplete
	}

	// In other binlogs, only the first contradicted transaction is known to follow the last ALTER or transfer.
	if origin.isOwn() {
		r.First = s.skipped[0].tid
	}
	if followsMerge {
		return &r, false
	}

	// Transactions that add more documents than the .meta counts are of an earlier table, or of another history.
	omitted := r.First - s.skipped[0].tid
	if s.replay(s.skipped[omitted:]).least > s.counted {
		return nil, isOwn || isComplete && (origin.mayBeRecounted || origin.isSavedSinceStart)
	}

	// A flush, an ALTER and a transfer leave a .meta that agrees with the chunks. A merge does not.
	if s.counted > plain.mostAtTID || isComplete && s.counted < plain.least {
		return &r, s.mayChangeRAM(s.skipped[:omitted])
	}
	return nil, isComplete
}
