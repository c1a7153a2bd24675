package pointintime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
)

// An undo needs no row events. The stage replays the logs through the mistake, and its tables are compared with copies from just before it.
// The difference is what the mistake did, with its cascades and whatever its statements computed.

// A Mistake is the transactions to reverse.
type Mistake struct {
	Starts []logs.Offset     // in order
	Tables *tables.Selection // nil for all; the children that their cascades reach are added
	Claims []string          // see shapes.Claims
}

// maxRuns limits the time of a load: a run may have to read its tables several times.
const maxRuns = 2000

// A run is a sequence of selected transactions, between which no other one writes their tables.
type run struct {
	number      int
	first, last int // groups
	start       logs.Offset
	tables      []*table
}

// A mistakeTracer records what the groups write, from the first selected one on.
type mistakeTracer struct {
	Mistake
	isSelected map[logs.Offset]bool
	hasBegun   bool
	found      int
	endGroup   int // of the last selected transaction, 0 before its end
	setsNull   bool

	seconds       map[uint32]bool // those of the selected events
	sharedSeconds []uint32        // those with a later write too, within their quarter of an hour

	written   []*table // by the current group
	groups    []writingGroup
	cascaded  map[int][]*table  // by group: the tables that a cascade may have changed
	redefined map[*table]string // how, as a predicate
	reasons   []string
}

type writingGroup struct {
	number     int
	start      logs.Offset
	isSelected bool
	written    []*table
}

// TraceUndo reads the logs of a point that ends with the last transaction of a mistake, and those after it.
// Unless reading fails, the error is a *Refusal.
func TraceUndo(ctx context.Context, backup *Backup, point *backups.Point, mistake Mistake, shortfall string) (*Plan, error) {
	plan, err := traceMistake(ctx, backup, &point.Replay, mistake, shortfall)
	if err != nil {
		return nil, err
	}
	end, err := plan.readLaterWrites(ctx, point.Remainder())
	if err != nil || end.Log == "" {
		return plan, err
	}
	return plan.continuedTo(ctx, point, end)
}

// continuedTo returns a plan that also replays the later statements up to end, or as far as that is exact. Otherwise it returns p.
func (p *Plan) continuedTo(ctx context.Context, point *backups.Point, end logs.Offset) (*Plan, error) {
	later := point.ContinuedTo(ctx, end)
	continued, err := traceMistake(ctx, p.schema.backup, &later.Replay, p.schema.mistake.Mistake, "")
	if refusal, isRefusal := errors.AsType[*Refusal](err); isRefusal {
		if latest := refusal.Latest; latest.Log != "" && latest != p.Point && latest != end {
			return p.continuedTo(ctx, point, latest)
		}
		return p, nil
	} else if err != nil {
		return nil, err
	}
	if !slices.Equal(continued.Tables(), p.Tables()) {
		return p, nil
	}

	if _, err := continued.readLaterWrites(ctx, later.Remainder()); err != nil {
		return nil, err
	}
	continued.Point, continued.Time, continued.Later = p.Point, p.Time, p.Later
	continued.schema.mistake.sharedSeconds = p.schema.mistake.sharedSeconds
	return continued, nil
}

func traceMistake(ctx context.Context, backup *Backup, replay *logs.Replay, mistake Mistake, shortfall string) (*Plan, error) {
	s := newUndoSchema(backup, mistake)
	t, shortfall, err := s.trace(ctx, replay, shortfall)
	if err != nil {
		return nil, err
	}
	if shortfall != "" {
		return nil, &Refusal{Reasons: []string{shortfall}}
	}

	targets, runs, reasons := s.findRuns()
	if len(reasons) > 0 {
		return nil, &Refusal{Reasons: reasons, Latest: t.latest}
	}
	plan := t.plan(targets, replay)
	plan.runs = runs
	return plan, nil
}

func newUndoSchema(backup *Backup, mistake Mistake) *schema {
	s := newSchema(backup, tables.NewSelection([]string{""})) // no name selects a table: the mistake does
	s.mistake = &mistakeTracer{Mistake: mistake, isSelected: map[logs.Offset]bool{}, cascaded: map[int][]*table{}, redefined: map[*table]string{}}
	s.mistake.seconds = map[uint32]bool{}
	for _, start := range mistake.Starts {
		s.mistake.isSelected[start] = true
	}
	return s
}

// IsUndo reports whether the plan reverses transactions.
func (p *Plan) IsUndo() bool { return p.runs != nil }

// SetsNull reports whether a cascade of the mistake may have set references to NULL. Reversing its row events would not restore those.
func (p *Plan) SetsNull() bool { return p.schema.mistake.setsNull }

// Runs returns how often the load compares tables.
func (p *Plan) Runs() int { return len(p.runs) }

// inMistake returns nil before the first selected group.
func (s *schema) inMistake() (m *mistakeTracer, isSelected bool) {
	if s.mistake == nil {
		return nil, false
	}

	isSelected = s.mistake.isSelected[s.group.Start]
	s.mistake.hasBegun = s.mistake.hasBegun || isSelected
	if !s.mistake.hasBegun {
		return nil, false
	}
	return s.mistake, isSelected
}

func (m *mistakeTracer) has(t *table) bool {
	return t != nil && (m.Tables == nil || m.Tables.Has(t.database.name, t.table))
}

// noteWritten records that the current group may change rows of a table. origin is the table from which a cascade has come, or nil.
func (s *schema) noteWritten(t, origin *table) {
	t.isWritten = true
	s.noteAhead(t)
	s.checkVersionedWrite(t)
	m, isSelected := s.inMistake()
	if m != nil && origin != nil {
		m.cascaded[s.groups] = appendNew(m.cascaded[s.groups], t)
	}
	if isSelected && origin != nil {
		s.noteMistakeIn(t).isLogged = false
	}
	if m == nil || t.isSequence || slices.Contains(m.written, t) { // the numbers of a sequence stay used
		return
	}
	if !isSelected || m.has(t) || m.has(origin) {
		m.written = append(m.written, t)
	}
	if isSelected {
		s.noteMistakeIn(t)
	}
}

// noteRedefined records that a table cannot be compared across the current group.
func (s *schema) noteRedefined(t *table, how string) {
	m, isSelected := s.inMistake()
	if m == nil || m.endGroup > 0 { // the difference is complete by then
		return
	}

	m.redefined[t] = cmp.Or(m.redefined[t], s.faultHere(how).text)
	if isSelected {
		s.noteWritten(t, nil)
	}
}

// noteAltered follows a schema change of a table that had some columns. Of the selected ones, only TRUNCATE is a change of rows.
func (s *schema) noteAltered(t *table, l *logged, columns []string) {
	m, isSelected := s.inMistake()
	if m == nil {
		return
	}

	s.noteWritten(t, nil)
	if isSelected {
		s.noteMistakeIn(t).isLogged = false
	} else if t.rewrites != nil {
		t.rewrites.current = t.columns
	}
	isTruncated := ddl.Mark(l.text) == ddl.Truncates
	if !isTruncated && (isSelected || !l.parsed.KeepsRows || !slices.Equal(columns, t.columns)) {
		s.noteRedefined(t, "was altered")
	}
}

// noteUnknownWrite is for an event whose tables are not known.
func (s *schema) noteUnknownWrite(text string) {
	if m, isSelected := s.inMistake(); isSelected {
		m.reasons = appendNew(m.reasons, "any table: "+s.faultHere(text).text)
	}
}

func (s *schema) endGroupOfMistake(g *logs.EventGroup) {
	m, isSelected := s.inMistake()
	if m == nil {
		return
	}

	if isSelected {
		m.found++
	}
	if len(m.written) > 0 {
		m.groups = append(m.groups, writingGroup{s.groups, g.Start, isSelected, m.written})
	}
	m.written = nil

	// From here on, the tracer notes the last group up to which the tables of the mistake can be replayed.
	if isSelected && m.found == len(m.isSelected) {
		m.endGroup, s.isChanged = s.groups, true
		s.selected, _, _ = s.findRuns()
		for _, t := range s.selected {
			t.isSelected = true
		}
	}
}

// findRuns returns the tables that the mistake has written, and its runs; or why it cannot be staged.
func (s *schema) findRuns() (targets []*table, runs []*run, reasons []string) {
	m := s.mistake
	reasons = slices.Clone(m.reasons)
	var current *run
	var writtenByOthers []*table // since the start of the current run
	for _, g := range m.groups {
		if !g.isSelected {
			writtenByOthers = appendNew(writtenByOthers, g.written...)
			continue
		}

		if s.uncommitted[g.start] {
			reasons = append(reasons, fmt.Sprintf("the transaction at %s is not committed by the end of the selection", g.start))
		}

		// All tables of a run are compared across all of it, so no good write of one of them may be inside.
		if current == nil || shareTable(writtenByOthers, g.written) || shareTable(writtenByOthers, current.tables) {
			current = &run{number: len(runs) + 1, first: g.number, start: g.start}
			runs, writtenByOthers = append(runs, current), nil
		}
		current.last = g.number
		current.tables = appendNew(current.tables, g.written...)
		targets = appendNew(targets, g.written...)
	}
	slices.SortFunc(targets, func(a, b *table) int { return cmp.Compare(a.number, b.number) })

	for _, t := range targets {
		if how := m.redefined[t]; how != "" {
			reasons = append(reasons, t.first.name().String()+" "+how+", and an undo changes only rows")
		} else if why := whyNotReplayable([]*table{t}); why != "" {
			reasons = append(reasons, t.name().String()+": "+why)
		}
	}
	switch {
	case m.found < len(m.isSelected):
		reasons = append(reasons, "the logs that continue "+s.backup.Name+" do not have the selected transactions")
	case len(targets)+len(reasons) == 0:
		reasons = append(reasons, "the selected transactions change no table")
	case len(runs) > maxRuns:
		reasons = append(reasons, fmt.Sprintf("other writes of the same tables divide the selection into %d parts, and the limit is %d; "+
			"undo it in several ranges, the last one first", len(runs), maxRuns))
	}
	return targets, runs, reasons
}

func shareTable(a, b []*table) bool {
	return slices.ContainsFunc(a, func(t *table) bool { return slices.Contains(b, t) })
}

// startRun precedes each group. It brings the copies up to date if a run starts there.
func (w *changeWriter) startRun() {
	if len(w.pendingRuns) == 0 || w.pendingRuns[0].first != w.group {
		return
	}

	r := w.pendingRuns[0]
	w.leaveReplay(fmt.Sprintf("The tables before %s.", r.start))
	if r.number == 1 {
		for _, t := range w.built {
			w.call("add_table(%s, NULL, %s)", w.stagedArguments(t), literal(quoted(w.stagedName(t))))
			w.addZoneSteps(t)
			w.recordRewrites(t)
			w.recordKeys(t)
		}
	}
	for _, t := range r.tables {
		w.updateCopy(t)
	}
}

// endRun follows each group. It records the difference if a run ends there.
func (w *changeWriter) endRun() {
	if len(w.pendingRuns) == 0 || w.pendingRuns[0].last != w.group {
		return
	}

	r := w.pendingRuns[0]
	w.pendingRuns = w.pendingRuns[1:]
	w.leaveReplay("What has changed since.")
	w.run("SET @lastwrite_run = %d", r.number)
	for _, t := range r.tables {
		w.compareWithCopy(t, r)
	}
	if len(w.pendingRuns) == 0 {
		w.keepShapes()
	}
}

func (w *changeWriter) leaveReplay(heading string) {
	w.interrupt()
	w.sql.Heading(heading)
	w.w.WriteString(mergeSession)
}
