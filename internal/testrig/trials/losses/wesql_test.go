//go:build trials

package losses

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"regexp"
	"slices"
)

var (
	consensusLogs = regexp.MustCompile(`(bin|binlog)\.\d{6}$`)
	wesqlData     = regexp.MustCompile(`(^|/)(mysql\.ibd|ibdata1)$`)
)

// wesql has the row events of the consensus log as its rows, because only a server recovers the tables of a crashed MySQL.
type wesql struct {
	*trial
	members  []string
	previous map[string]string // of each row event in the undamaged logs
}

func newWeSQL(t *trial) family {
	f := &wesql{trial: t, members: t.membersWith(consensusLogs), previous: map[string]string{}}
	if len(f.members) == 0 {
		return nil
	}

	for _, member := range f.members {
		rows := f.rowEvents(filepath.Join(t.dir, member))
		for i := 1; i < len(rows); i++ {
			f.previous[rows[i]] = rows[i-1]
		}
	}
	return f
}

// An event is one of a binary log.
type event struct {
	offset int
	kind   byte
	body   []byte
}

const (
	writeRowsEvent  = 30
	deleteRowsEvent = 32
	entryEvent      = 101
)

func decodeEvents(data []byte) (events []event) {
	const magicSize, headerSize, checksumSize = 4, 19, 4
	for offset := magicSize; offset+headerSize <= len(data); {
		size := int(binary.LittleEndian.Uint32(data[offset+9:]))
		if size < headerSize+checksumSize || size > len(data)-offset {
			break
		}
		events = append(events, event{offset, data[offset+4], data[offset+headerSize : offset+size-checksumSize]})
		offset += size
	}
	return events
}

func (f *wesql) rowEvents(dir string) (rows []string) {
	for _, name := range f.find(dir, consensusLogs) {
		for _, e := range decodeEvents(f.read(dir, name)) {
			if writeRowsEvent <= e.kind && e.kind <= deleteRowsEvent {
				rows = append(rows, fmt.Sprintf("row event %.8x", sha256.Sum256(e.body)))
			}
		}
	}
	return rows
}

// loggedRows returns the row events of a directory and all before them: a server purges the files that it has applied.
func (f *wesql) loggedRows(dir string) rowSet {
	rows := rowSet{}
	for _, row := range f.rowEvents(dir) {
		for ; row != "" && !rows[row]; row = f.previous[row] {
			rows[row] = true
		}
	}
	return rows
}

func (f *wesql) result(in input, p plan) (*reference, error) {
	base, err := f.repair(in, p)
	if err != nil {
		return nil, err
	}
	return &reference{rows: f.loggedRows(base)}, nil
}

func (f *wesql) damage(dir string, random *rand.Rand) (story []string, witnesses func(*reference) []witness) {
	story = drawStory(random, func() (done []string) {
		damage := f.drawDamage(random)
		for _, member := range drawMembers(random, f.members) {
			if text := damage(filepath.Join(dir, member)); text != "" {
				done = append(done, member+": "+text)
			}
		}
		return done
	})

	return story, func(*reference) (witnesses []witness) {
		for _, member := range f.members {
			witnesses = append(witnesses, witness{name: "the log of " + member, rows: f.loggedRows(filepath.Join(dir, member))})
		}
		return witnesses
	}
}

func (f *wesql) drawDamage(random *rand.Rand) func(dir string) string {
	fromEnd, entries := pick(random, 0, 0, 1, 2), 1+random.IntN(20)
	onLog := func(damage func(dir, name string) string) func(string) string {
		return func(dir string) string {
			names := f.find(dir, consensusLogs)
			if len(names) <= fromEnd {
				return ""
			}
			return damage(dir, names[len(names)-1-fromEnd])
		}
	}

	deleteLog := onLog(func(dir, name string) string { return f.deleteFiles(dir, []string{name}) })
	truncateLog := onLog(func(dir, name string) string {
		data := f.read(dir, name)
		starts := slices.DeleteFunc(decodeEvents(data), func(e event) bool { return e.kind != entryEvent })
		if len(starts) < entries {
			return ""
		}
		f.replace(filepath.Join(dir, name), data[:starts[len(starts)-entries].offset], 0)
		return fmt.Sprintf("truncated %s by %d entries", name, entries)
	})
	deleteData := func(dir string) string { return f.deleteFiles(dir, f.find(dir, wesqlData)) }
	return pick(random, deleteLog, truncateLog, truncateLog, deleteData)
}
