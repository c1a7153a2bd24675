package dump

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqltext"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

// stagedFile is the only SQL file of tables that are built together.
const stagedFile = "tables"

// StagedFile is its name in the directory.
const StagedFile = stagedFile + ".sql"

// Backup describes a source that has all tables of its input, for pointintime.Trace.
func (s *Source) Backup() *pointintime.Backup {
	b := &pointintime.Backup{Name: s.Header.Node, Databases: s.databases, CollationOf: s.collationOf, IsComplete: s.hasEntireServer}
	for _, e := range s.Tables {
		t := e.describe()
		t.Position = e.position
		b.Tables = append(b.Tables, t)
		b.IsComplete = b.IsComplete && t.Statements != nil
	}
	for _, o := range s.objects {
		if o.described != nil {
			b.Objects = append(b.Objects, o.described)
			b.IsComplete = b.IsComplete && o.Skipped == ""
		}
	}
	b.HasTriggers = b.IsComplete || s.isSQLDump
	return b
}

// A Staged is the tables of a job as of a point, or for another database.
type Staged struct {
	Job
	Plan *pointintime.Plan
	pointintime.Destination
	LeftOut []string // sentences about the logs after the point
	Purpose string   // the title of an undo
	HasGaps bool     // the logs lack a part of its selection

	AcceptsLosses bool // those of the plan are notes, and do not make the load fail
}

// An InexactError says that rows of the backup have turned out to be lost or in doubt.
type InexactError struct{ Lines []string }

func (e *InexactError) Error() string { return strings.Join(e.Lines, "\n") }

// WriteFiles writes one file into dir.
func (j Staged) WriteFiles(ctx context.Context, dir string) (*Summary, error) {
	f, err := j.create(dir, stagedFile)
	if err != nil {
		return nil, err
	}
	summary, err := j.WriteStream(ctx, f)
	return summary, cmp.Or(err, f.Sync(), f.Close())
}

// WriteStream writes the tables, and then the other objects.
func (j Staged) WriteStream(ctx context.Context, w io.Writer) (*Summary, error) {
	base := j.Header.Title
	source := *j.Source
	source.Header.Notes = nil // they are about the state of the backup, and about what was not asked for
	point := j.Plan.Point.String() + prose.If(!j.Plan.Time.IsZero(), " (%s)", logs.Clock(j.Plan.Time))
	if j.Plan.IsUndo() {
		source.Header.Notes = []string{j.Purpose + ". Load it once, as an account with all privileges. It changes the live tables in one transaction, at its end."}
	} else if j.Plan.Point.Log != "" {
		source.Header.Title += ", continued to " + point
	}
	j.Source = &source
	entries := map[pointintime.Name]Entry{}
	for _, e := range j.Tables {
		entries[pointintime.Name{Database: e.Database, Object: e.Table}] = e
	}
	objects, objectNotes := j.laterObjects()
	j.leftOut = firstLeftOut(nil, objects) // the plan has refused such tables
	out := j.begin(w)
	out.requireDefiners(j.definersOf(objects))

	// The live values do not show a row that was inserted and deleted in a gap, so the undo would bring it back.
	if j.Plan.IsUndo() && j.Plan.Later.Damage != "" {
		out.sql("%s", j.dialect.RefuseUnlessAllowed("the logs after the mistake have a gap"))
	}

	summary := j.newSummary()
	summary.Header.Notes = nil
	load := func(origin pointintime.Name, part pointintime.Part, relocate func(string) string) error {
		out.relocate = relocate
		out.omitsRows = part != pointintime.Contents
		return j.load(ctx, out, entries[origin], part, summary)
	}
	counts, err := j.Plan.Write(ctx, out.Writer, j.Destination, pointintime.Source{Load: load, Check: j.CheckInput})
	if err != nil {
		_ = out.script.Abort("the dump is incomplete") // a failed write leaves the output failing too
		return nil, &UnfinishedError{err, "the output is incomplete: its load fails, and restores no table"}
	}
	if err := j.writeUnreplayed(ctx, out, entries, summary); err != nil {
		return nil, out.abort(err)
	}
	summary.Retry = counts.Retry
	summary.hasUnreadFiles, summary.hasGaps = j.HasUnreadFiles(), j.HasGaps
	summary.Header.Notes = append(summary.Header.Notes, objectNotes...)
	summary.Objects = lists.Map(objects, func(o object) ObjectOutcome { return o.ObjectOutcome })
	out.objects(j.Series.hold(lists.Where(objects, func(o object) bool { return o.Skipped == "" })))
	out.sql("%s", pointintime.EndOfLoad)
	var rows int64
	for _, o := range summary.Tables {
		rows += o.Rows
	}
	all := append(j.Plan.Tables(), lists.Map(j.Plan.Unreplayed(), func(t pointintime.UnreplayedTable) pointintime.Name { return t.Name })...)
	names := prose.JoinFirst(lists.Map(all, func(n pointintime.Name) string { return strings.TrimPrefix(n.String(), ".") }), 3)
	dumps := lists.Distinct(j.Plan.Origins(), func(n pointintime.Name) string { return cmp.Or(entries[n].joinedFrom, base) })
	summary.verdict = fmt.Sprintf("Dumped %s%s: %s of %s.", cmp.Or(names, "no table"), prose.If(j.Into != "", " for the database %s", j.Into),
		prose.Count(rows, "row"), cmp.Or(prose.JoinFirst(dumps, prose.MostNamed), base))
	if j.Plan.Point.Log != "" {
		changes := prose.Count(counts.Rows, "row change") + prose.If(counts.Statements > 0, ", %s", prose.Count(counts.Statements, "statement")) +
			" and " + prose.Count(counts.SchemaChanges, "schema change")
		summary.verdict += " Then " + changes + ", up to " + point + "."
	}
	summary.Header.Notes = append(summary.Header.Notes, j.notes(counts)...)
	if encoded := counts.LongestEvent/3*4 + 1<<16; encoded >= defaultPacketLimit {
		summary.Header.Notes = append(summary.Header.Notes, fmt.Sprintf("To load it, client and server need a max_allowed_packet of %dM.", packetFor(encoded)))
	}
	return summary, j.end(out, summary)
}

// writeUnreplayed writes the tables of other engines as a dump without a point does.
func (j Staged) writeUnreplayed(ctx context.Context, out *output, entries map[pointintime.Name]Entry, summary *Summary) error {
	unreplayed := j.Plan.Unreplayed()
	if len(unreplayed) == 0 {
		return nil
	}

	out.relocate, out.omitsRows, out.into = nil, false, j.Into
	plain, source := j.Job, *j.Source
	source.Tables = lists.Map(unreplayed, func(t pointintime.UnreplayedTable) Entry { return entries[t.Name] })
	plain.Source = &source
	written, err := plain.each(ctx, func(_ Entry, _ *Outcome, write func(*output) error) error { return write(out) })
	if err != nil {
		return err
	}

	for i, o := range written.Tables {
		if unreplayed[i].IsWritten && !j.AcceptsLosses {
			o.Warnings = append(o.Warnings, "the logs have changes of it that are not replayed, because it is no table of InnoDB; it is as the backup has it")
		}
		if o.isCreated && o.Skipped != "" && j.Into != "" { // the steps would overwrite the files of the live table
			o.Skipped = "it is no table of InnoDB, so it is created empty"
		}
		summary.Tables = append(summary.Tables, o)
	}
	if j.Into == "" {
		summary.Steps = written.Steps
	}
	summary.InputError = written.InputError
	return nil
}

// notes says what a load does besides restoring the tables, and what it does not.
func (j Staged) notes(result *pointintime.Result) (notes []string) {
	const shown = 5
	add := func(applies bool, format string, args ...any) {
		if applies {
			notes = append(notes, fmt.Sprintf(format, args...))
		}
	}
	join := func(names []pointintime.Name) string {
		return prose.JoinFirst(lists.Map(names, pointintime.Name.String), shown)
	}
	add(len(result.Auxiliary) > 0, "To replay statements and cascades, the load also builds and drops a copy of %s. Their rows are in the counts.",
		join(result.Auxiliary))
	add(len(j.Plan.Foreign) > 0, "Statements ran in %s, which the backup does not have. "+
		"The result is exact unless a trigger, view or routine there writes to these tables.", prose.JoinFirst(j.Plan.Foreign, shown))
	add(result.StopsFilteredReplicas != "", "A replica that filters by database stops at this load, because %s. "+
		"If there is one, load this on each server with --init-command='SET sql_log_bin = 0'.", result.StopsFilteredReplicas)
	add(result.InSystemZone > 0, "The logs do not name the system time zone that %s used. So the load stops%s until you add %s, with a name or an offset such as +02:00.",
		prose.Count(result.InSystemZone, "statement"), prose.If(j.Plan.Origin.IsKnown(), " on another server than the source,"), replay.TimeZoneOption)
	rounded := j.Plan.Rounded()
	add(len(rounded) > 0, "An SQL dump rounds the FLOAT values of %s to six digits. Restored values may be rounded, and a replayed statement that tests one "+
		"may match other rows.%s A physical backup is exact.", join(rounded),
		prose.If(j.IsLive() || j.Plan.IsUndo(), " A live value within that rounding stays."))
	notes = slices.Concat(notes, j.Plan.Caveats(), j.LeftOut)

	add(j.IsLive(), "%s", j.Plan.Origin.Describe())
	add(j.Replaces, "The load saves the present rows in %s. It removes the rows that were inserted after the point, and prints how many; "+
		"lastwrite undo keeps them.", join(result.Saved))
	add(j.Replaces && len(j.Plan.Children()) > 0, "It stops if a row of %s would lose its parent.", join(j.Plan.Children()))
	if j.PutBack != "" && len(j.Plan.Children()) > 0 {
		add(true, "Foreign keys lead from %s to these tables. If a cascade has reached those, add them to --table.", join(j.Plan.Descendants()))
	}
	add(len(j.Plan.KeptSequences) > 0, "Sequences keep their live values, so this leaves out %s.", join(j.Plan.KeptSequences))
	add(j.PutBack == pointintime.CountOnly, "The load changes no live row. It counts the rows that the live tables lack, and those that differ.")
	add(j.PutBack == pointintime.MissingRows,
		"The load inserts the rows that the live tables lack, also those that were deleted on purpose. It lists those that differ.")
	add(j.PutBack == pointintime.LinkedRows, "The load inserts the rows that the live tables lack, also those that were deleted on purpose, "+
		"and restores the references to them that are NULL now. It lists the rows that differ, and changes nothing else in them.")
	add(j.PutBack == pointintime.AllRows,
		"The load inserts the rows that the live tables lack, and discards all later updates of the others. It saves their live values.")
	if triggers := j.Plan.Triggers(j.PutBack); len(triggers) > 0 && (j.IsLive() || j.Plan.IsUndo()) {
		add(true, "A load stops if it would fire the %s %s. To skip a trigger in the load, %s. Afterwards, check any totals that it keeps.%s",
			prose.Verb(len(triggers), "trigger", "triggers"), prose.JoinFirst(triggers, shown), pointintime.SkipTriggers,
			prose.If(j.Plan.MayFireTriggers(j.PutBack), " To fire triggers that only add rows, such as audit rows, a second time, add --init-command='%s'.",
				pointintime.FireTriggers))
	}
	return notes
}

func (j Staged) load(ctx context.Context, out *output, e Entry, part pointintime.Part, summary *Summary) error {
	if part == pointintime.Constraints {
		for _, c := range e.constraints {
			out.sql("%s", c.script(out.relocated(c.statement)))
		}
		return nil
	}
	t, err := e.open(ctx)
	if err != nil {
		return &InexactError{[]string{e.Name() + ": " + err.Error()}}
	}
	defer t.Close()
	outcome := Outcome{Table: e.Name()}
	if err := j.writeTable(ctx, out, t, &outcome); err != nil {
		return fmt.Errorf("%s: %w", e.Name(), err)
	}
	if outcome.isInexact() {
		const shownLosses = 5
		return &InexactError{outcome.Lines(shownLosses)}
	}
	summary.Tables = append(summary.Tables, outcome)
	return nil
}

// laterObjects returns the objects that follow the tables. A copy in another database gets none: they would act on the original tables.
// Where tables are replaced, those of the server stay.
func (j Staged) laterObjects() (objects []object, notes []string) {
	if j.Flag() != "" {
		names := lists.Map(j.Plan.Objects, func(o *pointintime.Object) string { return o.Kind + " " + o.Name.String() })
		if len(names) > 0 {
			notes = []string{"Not included with " + j.Flag() + ": " + prose.JoinFirst(names, 5) + "."}
		}
		return nil, notes
	}

	if j.AcceptsLosses {
		return withoutSkipped(objectsAtPoint(j.Plan)), j.Plan.Losses()
	}
	return objectsAtPoint(j.Plan), nil
}

func withoutSkipped(objects []object) []object {
	return lists.Where(objects, func(o object) bool { return o.described == nil || o.described.Skipped == "" })
}

func objectsAtPoint(plan *pointintime.Plan) (objects []object) {
	for _, o := range plan.Objects {
		next := object{ObjectOutcome: ObjectOutcome{Kind: o.Kind, Name: o.Name.String(), Skipped: o.Skipped}, described: o}
		database := o.Name.Database
		if err := cmp.Or(checkDatabase(database), checkDatabase(o.Home)); err != nil {
			next.Skipped = err.Error()
		}
		if next.Skipped == "" {
			create := tabledef.CreateDatabase(database, "") + plan.CollationOf(database)
			next.script = fmt.Sprintf("%s;\nUSE %s;\n%s%s", create, tabledef.QuoteName(cmp.Or(o.Home, database)), o.Script(o.Create), o.Alterations)
		}
		objects = append(objects, next)
	}

	// The logs can replace a view or a function that an earlier view uses.
	views := ddl.InOrderOfUse(lists.Where(objects, object.isView), object.uses)
	objects = append(slices.DeleteFunc(objects, object.isView), views...)

	for _, name := range plan.EmptyDatabases {
		objects = append(objects, emptyDatabase(name, plan.CollationOf(name)))
	}
	return objects
}

// CheckInto returns an error unless a name can be that of the database for a copy.
func CheckInto(name string) error {
	const longest = 64
	if _, isPlain := sqltext.Identifier(name); !isPlain || len([]rune(name)) > longest || slices.Contains([]string{"mysql", "sys"}, name) {
		return errors.New("not a name for a database of the application")
	}
	return nil
}
