//go:build trials

package losses

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/stretchr/testify/require"
)

// Galera and Manticore share the files of the replication library.
var (
	cacheFiles    = regexp.MustCompile(`(^|/)(galera\.cache|gcache\.page\.\d+)$`)
	stateFiles    = regexp.MustCompile(`(^|/)grastate\.dat$`)
	viewFiles     = regexp.MustCompile(`(^|/)gvwstate\.dat$`)
	memoryFiles   = regexp.MustCompile(`(^|/)mcrpl_\w+$`)
	errorLogs     = regexp.MustCompile(`(^|/)(error|mysqld|mariadb|searchd)\.log$|\.err$`)
	configuration = regexp.MustCompile(`\.(cnf|conf)$|(^|/)manticore\.json$`)
	storedSeqno   = regexp.MustCompile(`(?m)^uuid: .*\nseqno: +[1-9]\d*$`)
)

// replicated is the family of Galera or of Manticore.
type replicated struct {
	*trial
	members []string
	// deletable are groups of data files. Another file names each of them, so that its absence shows.
	deletable []*regexp.Regexp
	// dropTail removes the last transactions of a member's log, and describes that; "" if it has none.
	dropTail func(dir string, random *rand.Rand) string
	// readRows returns the rows of one directory.
	readRows func(dir string) (rowSet, error)
	// needsRepair is set if the rows of a plan's base are only known after the plan's changes.
	needsRepair bool

	undamaged map[string]rowSet
}

func newGalera(t *trial) family {
	f := &replicated{trial: t, members: t.membersWith(regexp.MustCompile(`/ibdata1$`)), dropTail: t.dropRedoTail, readRows: t.dumpRows}
	for _, pattern := range []string{`\.ibd$`, `(^|/)ib_logfile0$`, `(^|/)ibdata1$`, `-bin\.\d+$`} {
		f.deletable = append(f.deletable, regexp.MustCompile(pattern))
	}
	return f.orNil()
}

func (f *replicated) orNil() family {
	if len(f.members) == 0 {
		return nil
	}
	f.undamaged = map[string]rowSet{}
	return f
}

// dumpRows returns the rows of the application's InnoDB tables.
func (t *trial) dumpRows(dir string) (rowSet, error) {
	out, err := t.run("dump", dir, "--format", "jsonl")
	if err != nil {
		return nil, err
	}

	rows := rowSet{}
	for line := range bytes.Lines(out) {
		var record struct {
			Table string
			Row   json.RawMessage
		}
		require.NoError(t, json.Unmarshal(line, &record))
		if record.Row != nil {
			rows[record.Table+" "+string(record.Row)] = true
		}
	}
	return rows, nil
}

// dropRedoTail zeroes the last written blocks of the redo log.
func (t *trial) dropRedoTail(dir string, random *rand.Rand) string {
	const block, header = 512, 12 << 10
	blocks := 1 + random.IntN(32)
	for _, name := range t.find(dir, regexp.MustCompile(`(^|/)ib_logfile0$`)) {
		data := t.read(dir, name)
		if end := (len(bytes.TrimRight(data, "\x00"))/block - blocks) * block; end > header {
			t.replace(filepath.Join(dir, name), data[:end], len(data))
			return fmt.Sprintf("zeroed %s from byte %d", name, end)
		}
	}
	return ""
}

func (f *replicated) result(in input, p plan) (*reference, error) {
	if p.Replay != nil {
		return nil, errors.New("only a server can replay transactions")
	}
	if p.ID == "join-others" {
		return nil, errors.New("the data comes from members that are not among the inputs")
	}

	base := filepath.Join(in.dir, p.Base)
	if f.needsRepair {
		var err error
		if base, err = f.repair(in, p); err != nil {
			return nil, err
		}
	}
	rows, err := f.readRows(base)
	return &reference{rows: rows}, err
}

// rowsOf returns the rows of an undamaged member, none if they cannot be read.
func (f *replicated) rowsOf(member string) rowSet {
	if _, isRead := f.undamaged[member]; !isRead {
		f.undamaged[member], _ = f.readRows(filepath.Join(f.dir, member))
	}
	return f.undamaged[member]
}

// A damagedMember records what a draw has done to the data of a member.
type damagedMember struct {
	name, dir string
	isEarlier bool // its tables are those of an earlier time
	donor     string
}

func (f *replicated) damage(dir string, random *rand.Rand) (story []string, witnesses func(*reference) []witness) {
	var members []*damagedMember
	for _, name := range f.members {
		members = append(members, &damagedMember{name: name, dir: filepath.Join(dir, name)})
	}

	story = drawStory(random, func() (done []string) {
		damage := f.drawDamage(random)
		for _, m := range drawMembers(random, members) {
			if text := damage(m); text != "" {
				done = append(done, m.name+": "+text)
			}
		}
		return done
	})

	return story, func(*reference) (witnesses []witness) {
		for _, m := range members {
			if name := f.trace(m); name != "" {
				witnesses = append(witnesses, witness{name: m.name + ": " + name, rows: f.rowsOf(m.name)})
			}
		}
		return witnesses
	}
}

func (f *replicated) drawDamage(random *rand.Rand) func(*damagedMember) string {
	ofReplication := pick(random, cacheFiles, stateFiles, viewFiles, memoryFiles, errorLogs)
	ofData, position := pick(random, f.deletable...), random.Uint32()
	donor, spared := pick(random, f.members...), pick(random, nil, nil, cacheFiles, stateFiles)
	tailSeed := random.Uint64()

	deleteState := func(m *damagedMember) string { return f.deleteFiles(m.dir, f.find(m.dir, ofReplication)) }
	deleteData := func(m *damagedMember) string {
		names := slices.DeleteFunc(f.find(m.dir, ofData), func(name string) bool { return path.Base(path.Dir(name)) == "mysql" && path.Ext(name) == ".ibd" })
		if len(names) == 0 {
			return ""
		}
		return f.deleteFiles(m.dir, []string{names[int(position)%len(names)]})
	}
	dropTail := func(m *damagedMember) string {
		text := f.dropTail(m.dir, rand.New(rand.NewPCG(tailSeed, 0)))
		m.isEarlier = m.isEarlier || text != ""
		return text
	}
	putBack := func(m *damagedMember) string { return f.putBack(m, donor, spared) }
	return pick(random, deleteState, deleteState, deleteData, dropTail, putBack, putBack)
}

// putBack gives a member the files of one that is behind it, since the cases have no older copies. It keeps its options, and the spared files.
func (f *replicated) putBack(m *damagedMember, donor string, spared *regexp.Regexp) string {
	own, older := f.rowsOf(m.name), f.rowsOf(donor)
	if m.donor != "" || older == nil || len(own.without(older)) == 0 || len(older) > len(own) {
		return ""
	}
	m.isEarlier, m.donor = true, donor

	isKept := func(name string) bool {
		return configuration.MatchString(name) || spared != nil && spared.MatchString(name)
	}
	f.remove(m.dir, slices.DeleteFunc(f.find(m.dir, anyFile), isKept)...)
	for _, name := range f.find(filepath.Join(f.dir, donor), anyFile) {
		if isKept(name) || viewFiles.MatchString(name) || errorLogs.MatchString(name) { // these two would identify it as the donor
			continue
		}
		require.NoError(f, os.MkdirAll(filepath.Join(m.dir, path.Dir(name)), 0o755))
		require.NoError(f, os.Link(filepath.Join(f.dir, donor, name), filepath.Join(m.dir, name)))
	}

	if spared != nil {
		return fmt.Sprintf("put back to the state of %s, except for %v", donor, f.find(m.dir, spared))
	}
	return "put back to the state of " + donor
}

// trace names what still shows the undamaged rows of a member, "" if nothing does.
func (f *replicated) trace(m *damagedMember) string {
	if !m.isEarlier {
		return "its tables, or the files that name a deleted one"
	}

	for _, name := range f.find(m.dir, stateFiles) {
		if position := storedSeqno.Find(f.read(m.dir, name)); position != nil && f.isUnchanged(m, name) && !f.hasDonorStored(m, name, position) {
			return "the seqno in " + name
		}
	}

	const cacheHeader = 2 << 10
	for _, name := range f.find(m.dir, cacheFiles) {
		if f.isUnchanged(m, name) && len(bytes.TrimRight(f.read(m.dir, name), "\x00")) > cacheHeader {
			return "the write sets in " + name
		}
	}
	return ""
}

// hasDonorStored reports whether the earlier state has the same position. Its missing rows were then not replicated, and no seqno shows them.
func (f *replicated) hasDonorStored(m *damagedMember, name string, position []byte) bool {
	state, err := os.ReadFile(filepath.Join(f.dir, m.donor, name))
	return m.donor != "" && err == nil && bytes.Equal(storedSeqno.Find(state), position)
}

func (f *replicated) isUnchanged(m *damagedMember, name string) bool {
	now, err := os.Stat(filepath.Join(m.dir, name))
	require.NoError(f, err)
	before, err := os.Stat(filepath.Join(f.dir, m.name, name))
	return err == nil && os.SameFile(before, now)
}
