package state

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// maxCheckedBytes is how much of a node's snapshot and log is read again for one check that has a budget.
// Each database takes a pass of its own, and may have maxImage bytes.
const maxCheckedBytes = 256 << 20

// maxCheckedSegments bounds the search for an intact state: each attempt rebuilds the databases.
const maxCheckedSegments = 16

// An Integrity is the result of SQLite's check of the databases at the end of a log. It is "" for a malformed database,
// for a log that cannot be applied to its end, and in older bundles.
type Integrity string

const (
	integrityPassed      Integrity = "passed"
	integrityOverBudget  Integrity = "over_budget"
	integrityUnsupported Integrity = "unsupported"
)

// MalformedLog describes a log whose entries give a malformed database. A start leaves that behind when it
// loads open segments in the place of deleted ones: it closes them under the wrong indexes, and no gap remains.
type MalformedLog struct {
	At           uint64 `json:"at,omitempty"`           // the index that was checked
	IntactAt     uint64 `json:"intact_at"`              // the last snapshot or end of a segment at which the databases are intact
	IntactSum    uint64 `json:"intact_sum,omitempty"`   // only in bundles before 0.37.0: the ContentSum of that state
	IsOnlyInOpen bool   `json:"only_in_open,omitempty"` // they are intact without the open segments
	IsDumpIntact bool   `json:"dump_intact,omitempty"`
	IsDumpOlder  bool   `json:"dump_older,omitempty"` // than the database at IntactAt
}

// CheckIntegrity checks the databases that the node's own files give. A bundle has the result.
func (m *Model) CheckIntegrity(ctx context.Context, o analyze.Options) error {
	r, ok := m.ReplayUpTo(AtEnd)
	if m.Kept || !ok || m.Summary.Integrity != "" || m.Summary.Malformed != nil {
		return nil
	}

	// A start can have hidden a gap. So a log that is about to be started as it is gets the check at any size. The search checks one with a gap.
	mayBeStarted := m.IsInPlace() && !m.Node.Observed.Serves() && r.Last >= m.Log.End
	isAffordable := o.TempFile != nil && len(m.DatabaseNames()) <= maxInventoried
	isDeep := o.Deep || mayBeStarted && isAffordable && !o.RanksOnly

	switch err := r.checkDatabases(ctx, isDeep); {
	case errors.Is(err, sqlite.ErrNoDatabase):
	case errors.Is(err, parse.ErrTempFile) && o.Deep: // the operator has asked for this check
		return err
	case errors.Is(err, sqlite.ErrMalformed):
		m.Summary.Malformed = m.findIntactSources(ctx, r.Last, isDeep)
	case errors.Is(err, sqlite.ErrTooLarge), errors.Is(err, parse.ErrTempFile):
		m.Summary.Integrity = integrityOverBudget
	case err != nil:
		m.Summary.Integrity = integrityUnsupported
	case r.Last >= m.Log.End:
		m.Summary.Integrity = integrityPassed
	}
	return ctx.Err()
}

// checkDatabases returns the worst result of sqlite.CheckIntegrity.
func (r replay) checkDatabases(ctx context.Context, isDeep bool) (worst error) {
	// A replay would apply the pages of transactions that were never committed.
	if slices.ContainsFunc(r.m.Log.Stretches, func(s ondisk.Stretch) bool { return s.Run.Partial > 0 && s.Last() >= r.first }) {
		return sqlite.ErrUnsupported
	}

	budget, maxSize := int64(maxCheckedBytes), int64(MaxImage)
	if isDeep {
		budget, maxSize = math.MaxInt64, math.MaxInt64
	}
	logBytes := r.m.bytesBetween(r.first-1, r.Last)
	hasDatabase := false
	for _, name := range r.m.DatabaseNames() {
		base := cmp.Or(r.inBase(name), &cowsql.DatabaseImage{})
		budget -= logBytes + base.MainOffset + int64(r.baseSize(name))
		switch {
		case budget < 0, base.MainSize > uint64(maxSize):
			return sqlite.ErrTooLarge
		case base.PageSize != 0 && base.PageSize != ondisk.ServerPage:
			return sqlite.ErrUnsupported
		}

		switch err := sqlite.CheckIntegrity(ctx, r.m.newImage(), r.writes(name), maxSize); {
		case errors.Is(err, sqlite.ErrMalformed), ctx.Err() != nil:
			return cmp.Or(ctx.Err(), err)
		case !errors.Is(err, sqlite.ErrNoDatabase):
			hasDatabase, worst = true, cmp.Or(worst, err)
		}
	}
	if !hasDatabase {
		return sqlite.ErrNoDatabase
	}
	return worst
}

// findIntactSources looks for replacements of a database that is malformed at an index.
func (m *Model) findIntactSources(ctx context.Context, malformedAt uint64, isDeep bool) *MalformedLog {
	found := &MalformedLog{At: malformedAt, IsOnlyInOpen: len(m.States()) == 0 && m.Log.CommandsIn(1, m.Log.LastClosed()) == 0}
	var logged map[string]int64
	if r, ok := m.lastIntactState(ctx, malformedAt, isDeep); ok {
		found.IntactAt, found.IsOnlyInOpen = r.Last, r.Last >= m.Log.LastClosed()
		if pages := m.onlyDatabaseAt(r.Last); pages != nil {
			logged = intactIDs(pages, nil)
		}
	}

	if m.IsIncusOrLXD() {
		dumped, _ := m.intactDumpIDs(m.DumpName()) // readGlobalDatabase has reported the error
		found.IsDumpIntact, found.IsDumpOlder = dumped != nil, len(TablesAhead(logged, dumped)) > 0
	}
	return found
}

// lastIntactState tries the ends of the last closed segments, and the snapshots, before an index.
func (m *Model) lastIntactState(ctx context.Context, before uint64, isDeep bool) (replay, bool) {
	ends := lists.Where(lists.Map(m.Closed, func(f *ondisk.File) uint64 { return f.Name.Last }), func(end uint64) bool { return end < before })
	snapshots := lists.Map(m.Pairs, func(s *ondisk.Snapshot) uint64 { return s.Index })
	indexes := slices.Concat(ends[max(0, len(ends)-maxCheckedSegments):], snapshots[max(0, len(snapshots)-maxCheckedSegments):])
	slices.Sort(indexes)

	for _, index := range slices.Backward(slices.Compact(indexes)) {
		if r, ok := m.ReplayUpTo(index); ok && index < before && r.checkDatabases(ctx, isDeep) == nil {
			return r, true
		}
	}
	return replay{}, false
}

// onlyDatabaseAt returns the database as of an index, nil if the node has several, or if it cannot become a snapshot.
func (m *Model) onlyDatabaseAt(index uint64) image {
	names := m.DatabaseNames()
	if len(names) != 1 {
		return nil
	}
	pages, _, err := m.imageOf(names[0], index)
	if err != nil {
		return nil
	}
	if pages, err = sqlite.Checkpointed(pages, nil); err != nil {
		return nil
	}
	return pages
}

// UncheckedReason says why the databases were not checked, "" if they were, or if a finding says why.
func (m *Model) UncheckedReason() string {
	return map[Integrity]string{
		integrityOverBudget:  "the database was not checked because of its size; lastwrite verify checks it",
		integrityUnsupported: "the database could not be checked; run PRAGMA integrity_check in the application",
	}[m.Summary.Integrity]
}

// IsMalformed reports whether the node's files give a database that fails SQLite's check.
func (v View) IsMalformed() bool { return v.M.Summary.Malformed != nil }
