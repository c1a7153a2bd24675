//go:build trials

package losses

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/fixtures/raftlog"
)

var dumpFiles = regexp.MustCompile(`^db\.bin(-wal|-shm)?$`)

func (f *raft) damage(dir string, random *rand.Rand) (story []string, witnesses func(*reference) []witness) {
	var logs []*raftLog
	for _, l := range f.logs {
		logs = append(logs, &raftLog{l.member, filepath.Join(dir, strings.TrimPrefix(l.dir, f.dir)), slices.Clone(l.segments)})
	}

	apply := func(members []*raftLog, damage func(*raftLog) string) (done []string) {
		for _, l := range members {
			if text := damage(l); text != "" {
				done = append(done, l.member+": "+text)
			}
		}
		return done
	}

	// An earlier state comes first, because it is built from intact files.
	if random.IntN(2) == 0 {
		index, isStopped := f.drawIndex(random), random.IntN(2) == 0
		members := drawMembers(random, logs)
		story = apply(members[:pick(random, 1, len(members))], func(l *raftLog) string { return f.putBack(l, index, isStopped) })
	}
	if len(story) == 0 || random.IntN(4) > 0 {
		story = append(story, drawStory(random, func() []string { return apply(drawMembers(random, logs), f.drawDamage(random)) })...)
	}
	return story, func(ref *reference) []witness { return f.witnesses(logs, ref) }
}

// drawIndex prefers the end of the log, which no snapshot covers.
func (f *raft) drawIndex(random *rand.Rand) uint64 {
	entries := pick(random, f.logs...).entries()
	if len(entries) == 0 {
		return 1
	}
	return entries[len(entries)-1-random.IntN(min(len(entries), pick(random, 10, 50, len(entries))))].index
}

// drawDamage returns a function that does the same to each member, and describes it; "" if the member has no such file.
func (f *raft) drawDamage(random *rand.Rand) func(*raftLog) string {
	a, b := f.drawIndex(random), f.drawIndex(random)
	from, to := min(a, b), pick(random, min(a, b), max(a, b), math.MaxUint64)
	isNewestOnly := random.IntN(2) == 0

	closed := func(l *raftLog) string {
		return f.deleteSegments(l, func(s segment) bool {
			return slices.ContainsFunc(entriesOf(s.named), func(e entry) bool { return from <= e.index && e.index <= to })
		})
	}
	open := func(l *raftLog) string {
		return f.deleteSegments(l, func(s segment) bool { return s.isOpen && (!isNewestOnly || len(s.batches) > 0) })
	}
	return pick(random, closed, closed, open, open,
		func(l *raftLog) string { return f.deleteRange(l, from, max(a, b)) },
		func(l *raftLog) string { return f.deleteRange(l, from, max(a, b)) },
		func(l *raftLog) string { return f.truncate(l, a) },
		func(l *raftLog) string { return f.deleteSnapshots(l, isNewestOnly) },
		func(l *raftLog) string { return f.deleteFiles(l.dir, f.find(l.dir, dumpFiles)) },
	)
}

func (f *raft) deleteSegments(l *raftLog, isDeleted func(segment) bool) string {
	var names []string
	l.segments = slices.DeleteFunc(l.segments, func(s segment) bool {
		if isDeleted(s) {
			names = append(names, s.name)
		}
		return isDeleted(s)
	})
	return f.deleteFiles(l.dir, names)
}

func (f *raft) deleteSnapshots(l *raftLog, isNewestOnly bool) string {
	names := f.find(l.dir, snapshotFiles)
	var newest uint64
	for _, name := range names {
		newest = max(newest, snapshotPosition(name).index)
	}
	return f.deleteFiles(l.dir, slices.DeleteFunc(names, func(name string) bool { return isNewestOnly && snapshotPosition(name).index < newest }))
}

// split returns the batches that end at index or before, and the others.
func split(batches []batch, index uint64) (before, after []batch) {
	n := 0
	for n < len(batches) && batches[n].last().index <= index {
		n++
	}
	return batches[:n], batches[n:]
}

// truncate ends the segment that has an entry before that entry's batch, and keeps its name.
func (f *raft) truncate(l *raftLog, index uint64) string {
	for i, s := range l.segments {
		if before, after := split(s.batches, index-1); len(before) > 0 && len(after) > 0 {
			l.segments[i].batches = before
			f.replace(filepath.Join(l.dir, s.name), encodeBatches(before), 0)
			return fmt.Sprintf("truncated %s before entry %d", s.name, after[0].entries[0].index)
		}
	}
	return ""
}

// deleteRange removes entries as if they had been a closed segment of their own. Most cases have too few segments for a gap.
func (f *raft) deleteRange(l *raftLog, from, to uint64) string {
	var kept []segment
	var deleted []entry
	for _, s := range l.segments {
		before, rest := split(s.batches, from-1)
		inside, after := split(rest, to)
		if len(inside) == 0 {
			kept = append(kept, s)
			continue
		}

		deleted = append(deleted, entriesOf(inside)...)
		f.remove(l.dir, s.name)
		if len(before) > 0 {
			kept = append(kept, f.writeClosed(l, before))
		}
		if s.isOpen {
			kept = append(kept, f.writeOpen(l, s.name, after))
		} else if len(after) > 0 {
			kept = append(kept, f.writeClosed(l, after))
		}
	}

	l.segments = kept
	if len(deleted) == 0 {
		return ""
	}
	return fmt.Sprintf("deleted entries %d to %d as a closed segment", deleted[0].index, deleted[len(deleted)-1].index)
}

// putBack gives a member the files that it had at an entry, after a crash or a clean stop.
func (f *raft) putBack(l *raftLog, index uint64, isStopped bool) string {
	at := slices.IndexFunc(l.segments, func(s segment) bool {
		before, after := split(s.batches, index)
		return len(before) > 0 && len(after) > 0
	})
	if at < 0 {
		return ""
	}
	kept, _ := split(l.segments[at].batches, index)
	last := kept[len(kept)-1].last()

	// Incus and LXD write db.bin when they stop.
	var dump []byte
	if isStopped && filepath.Base(l.dir) == "global" {
		if out, err := f.extract(l.dir, last.index); err == nil && len(f.find(out, dumpFiles)) > 0 {
			dump = f.read(out, "db.bin")
		}
	}
	f.remove(l.dir, f.find(l.dir, dumpFiles)...)
	if dump != nil {
		f.replace(filepath.Join(l.dir, "db.bin"), dump, 0)
	}

	for _, s := range l.segments[at:] {
		f.remove(l.dir, s.name)
	}
	if l.segments = l.segments[:at]; isStopped {
		l.segments = append(l.segments, f.writeClosed(l, kept))
	} else {
		l.segments = append(l.segments, f.writeOpen(l, "open-1", kept), f.writeOpen(l, "open-2", nil), f.writeOpen(l, "open-3", nil))
	}

	for _, name := range f.find(l.dir, snapshotFiles) {
		if snapshotPosition(name).index > last.index {
			f.remove(l.dir, name)
		}
	}
	for _, name := range f.find(l.dir, metadataFiles) {
		if data := f.read(l.dir, name); len(data) == 32 && binary.LittleEndian.Uint64(data[16:]) > last.term {
			f.replace(filepath.Join(l.dir, name), raftlog.Metadata{Version: binary.LittleEndian.Uint64(data[8:]), Term: last.term}.Encode(), 0)
		}
	}
	return fmt.Sprintf("put back to entry %d of term %d (clean stop: %t, db.bin: %t)", last.index, last.term, isStopped, dump != nil)
}

func (f *raft) writeClosed(l *raftLog, batches []batch) segment {
	name := raftlog.ClosedName(batches[0].entries[0].index, batches[len(batches)-1].last().index)
	f.replace(filepath.Join(l.dir, name), encodeBatches(batches), 0)
	return segment{name: name, batches: batches, named: batches}
}

func (f *raft) writeOpen(l *raftLog, name string, batches []batch) segment {
	var data []byte // an unused segment has no format number either
	if len(batches) > 0 {
		data = encodeBatches(batches)
	}
	f.replace(filepath.Join(l.dir, name), data, raftlog.OpenSegmentSize)
	return segment{name: name, isOpen: true, batches: batches}
}
