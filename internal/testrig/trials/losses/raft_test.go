//go:build trials

package losses

import (
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/stretchr/testify/require"
	_ "modernc.org/sqlite"
)

// raft is the family of cowsql and dqlite. Its rows are those that SQLite reads in the databases of the repaired base.
type raft struct {
	*trial
	logs      []*raftLog
	histories map[*reference]*history
}

func newRaft(t *trial) family {
	f := &raft{trial: t, histories: map[*reference]*history{}}
	for _, member := range t.membersWith(raftFiles) {
		f.logs = append(f.logs, t.readRaftLog(filepath.Join(t.dir, member)))
	}
	if len(f.logs) == 0 {
		return nil
	}
	return f
}

func (f *raft) result(in input, p plan) (*reference, error) {
	base, err := f.repair(in, p)
	if err != nil {
		return nil, err
	}
	rows, err := f.rowsAt(base, 0)
	return &reference{rows: rows, dir: base}, err
}

// extract writes the databases of a directory as of an entry, or with 0 as of the last.
func (f *raft) extract(dir string, index uint64) (string, error) {
	out := f.newPath()
	args := []string{dir, "--out", out}
	if index > 0 {
		args = append(args, "--at", strconv.FormatUint(index, 10))
	}
	_, err := f.run("extract", args...)
	if err == nil {
		_, err = os.Stat(out)
	}
	return out, err
}

var anyFile = regexp.MustCompile(``)

func (f *raft) rowsAt(dir string, index uint64) (rowSet, error) {
	out, err := f.extract(dir, index)
	if err != nil {
		return nil, err
	}

	rows := rowSet{}
	for _, name := range f.find(out, anyFile) {
		if name != "MANIFEST.json" {
			f.addRows(rows, filepath.Join(out, name))
		}
	}
	return rows, nil
}

// isIntact ends a row of its own for each database that passes the integrity check.
const isIntact = " passes the integrity check"

// addRows adds what SQLite can read. A row behind a malformed page is as missing for the application as a deleted one.
func (f *raft) addRows(rows rowSet, file string) {
	db, err := sql.Open("sqlite", file)
	require.NoError(f, err)
	defer db.Close()

	database := strings.TrimSuffix(filepath.Base(file), ".unsafe")
	if check := f.query(db, "PRAGMA integrity_check(1)"); len(check) == 1 && check[0]["integrity_check"] == "ok" {
		rows[database+isIntact] = true
	}

	for _, table := range f.query(db, "SELECT name FROM sqlite_schema WHERE type = 'table'") {
		name := fmt.Sprint(table["name"])
		for _, row := range f.query(db, `SELECT * FROM "`+strings.ReplaceAll(name, `"`, `""`)+`"`) {
			delete(row, "heartbeat") // Incus rewrites it every few seconds, and no client waits for that
			rows[fmt.Sprint(database, "/", name, " ", row)] = true
		}
	}
}

// query returns the rows before the first error.
func (f *raft) query(db *sql.DB, statement string) (rows []map[string]any) {
	result, err := db.QueryContext(f.Context(), statement)
	if err != nil {
		return nil
	}
	defer result.Close()

	for result.Next() {
		columns, err := result.Columns()
		values := make([]any, len(columns))
		for i := range values {
			values[i] = new(any)
		}
		require.NoError(f, errors.Join(err, result.Scan(values...)))

		row := map[string]any{}
		for i, column := range columns {
			row[column] = *values[i].(*any)
		}
		rows = append(rows, row)
	}
	return rows
}

// witnesses returns what the damaged members have left of a reference.
func (f *raft) witnesses(logs []*raftLog, ref *reference) (witnesses []witness) {
	h := f.historyOf(ref)

	var numbered proof
	var lastTerm, storedTerm uint64
	var related []*raftLog
	for i, l := range logs {
		if !sharesWrites(f.logs[i].entries(), h.entries) {
			continue
		}
		related = append(related, l)

		if p := f.newestNumbered(l, h); p.index > numbered.index {
			numbered = p
		}
		lastTerm, storedTerm = max(lastTerm, f.lastTerm(l)), max(storedTerm, f.storedTerm(l.dir))
	}

	if numbered.index > 0 {
		witnesses = append(witnesses, witness{name: fmt.Sprintf("%s proves entry %d", numbered.file, numbered.index), rows: h.rowsAt(numbered.index)})
	}
	for _, l := range related {
		witnesses = append(witnesses, openWitness(l, h, numbered.index))
	}
	for _, l := range logs {
		if names := f.find(l.dir, dumpFiles); slices.Contains(names, "db.bin") {
			witnesses = append(witnesses, witness{name: l.member + "/db.bin", rows: f.dumpedRows(l.dir, names)})
		}
	}

	for _, e := range slices.Backward(h.entries) {
		if e.isWrite && lastTerm < e.term && e.term <= storedTerm {
			// An election that no member has won leaves such a term too.
			name := fmt.Sprintf("the stored term %d, after entries up to term %d", storedTerm, lastTerm)
			return append(witnesses, witness{name: name, rows: h.rowsAt(e.index), allowsCondition: true})
		}
	}
	return witnesses
}

// A history is the log of a reference.
type history struct {
	entries []entry
	// rowsAt returns the rows as of an entry, none before the oldest snapshot.
	rowsAt func(index uint64) rowSet
}

func (f *raft) historyOf(ref *reference) *history {
	if h := f.histories[ref]; h != nil {
		return h
	}

	h, states := &history{entries: f.readRaftLog(ref.dir).entries()}, map[uint64]rowSet{}
	h.rowsAt = func(index uint64) rowSet {
		if !slices.ContainsFunc(h.entries, func(e entry) bool { return e.isWrite && e.index > index }) {
			return ref.rows
		}
		if _, isRead := states[index]; !isRead {
			states[index], _ = f.rowsAt(ref.dir, index)
		}
		return states[index]
	}
	f.histories[ref] = h
	return h
}

// indexOf identifies a write by its content. It returns 0 for other entries, which are all alike.
func (h *history) indexOf(e entry) uint64 {
	if i := slices.IndexFunc(h.entries, func(x entry) bool { return e.isWrite && x.term == e.term && x.digest == e.digest }); i >= 0 {
		return h.entries[i].index
	}
	return 0
}

// A proof is a file whose name reaches an entry of the reference.
type proof struct {
	file  string
	index uint64
}

// newestNumbered looks at the closed segments and snapshots of a member.
func (f *raft) newestNumbered(l *raftLog, h *history) (newest proof) {
	note := func(name string, index uint64) {
		if index > newest.index {
			newest = proof{l.member + "/" + name, index}
		}
	}

	for _, s := range l.segments {
		for _, e := range entriesOf(s.named) {
			if slices.Contains(h.entries, e) {
				note(s.name, e.index)
			} else {
				note(s.name, h.indexOf(e))
			}
		}
	}
	for _, name := range f.find(l.dir, snapshotFiles) {
		if at := snapshotPosition(name); slices.ContainsFunc(h.entries, func(e entry) bool { return e.index == at.index && e.term == at.term }) {
			note(name, at.index)
		}
	}
	return newest
}

// openWitness has the rows that the open segments of a member prove. These have no numbers, so they hide a gap before them.
// After a gap, they prove only their own rows, and that the database was intact.
func openWitness(l *raftLog, h *history, numbered uint64) witness {
	var held []uint64
	for _, s := range l.segments {
		for _, e := range entriesOf(s.batches) {
			if index := h.indexOf(e); s.isOpen && index > numbered {
				held = append(held, index)
			}
		}
	}
	if len(held) == 0 {
		return witness{}
	}

	first, last := slices.Min(held), slices.Max(held)
	w := witness{name: fmt.Sprintf("the open segments of %s hold entries %d to %d", l.member, first, last), rows: h.rowsAt(last)}
	if slices.ContainsFunc(h.entries, func(e entry) bool { return e.isWrite && numbered < e.index && e.index < first }) {
		before := h.rowsAt(first - 1)
		w.rows = maps.Clone(w.rows)
		maps.DeleteFunc(w.rows, func(row string, _ bool) bool { return before[row] && !strings.HasSuffix(row, isIntact) })
	}
	return w
}

// lastTerm returns the highest term of a member's entries and snapshots.
func (f *raft) lastTerm(l *raftLog) (term uint64) {
	for _, e := range l.entries() {
		term = max(term, e.term)
	}
	for _, name := range f.find(l.dir, snapshotFiles) {
		term = max(term, snapshotPosition(name).term)
	}
	return term
}

// sharesWrites is false for a member of another cluster, whose numbers prove nothing.
func sharesWrites(entries, history []entry) bool {
	return slices.ContainsFunc(entries, func(e entry) bool { return e.isWrite && slices.Contains(history, e) })
}

// dumpedRows reads a copy of db.bin, because SQLite applies the write-ahead log in place.
func (f *raft) dumpedRows(dir string, names []string) rowSet {
	copies := filepath.Dir(f.newPath())
	for _, name := range names {
		f.replace(filepath.Join(copies, name), f.read(dir, name), 0)
	}

	rows := rowSet{}
	f.addRows(rows, filepath.Join(copies, "db.bin"))
	return rows
}
