package plans

import (
	"bytes"
	"errors"
	"fmt"
	"github.com/lastwrite/lastwrite/analyze/audit"
	"io"
	"io/fs"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// draftFromDatabase makes SQLite files the databases of all members: the only snapshot of their directories, after the end
// of every log and in a new term.
func draftFromDatabase(g *state.Group, id string, w *state.Member, f *analyze.DatabaseFile) (plan.Draft, error) {
	databases, err := readDatabases(g, w, f)
	if err != nil {
		return plan.Draft{}, err
	}
	return draftFromIntact(g, id, w, f.Name, databases)
}

// readDatabases returns the replacement for each database of w.
func readDatabases(g *state.Group, w *state.Member, f *analyze.DatabaseFile) ([]state.Database, error) {
	names := w.DatabaseNames()
	if len(names) == 0 || len(names) > 1 && f.Files == nil {
		return nil, fmt.Errorf("%s has %s; pass a directory with a file for each, as lastwrite extract writes it",
			w.Name(), prose.Count(len(names), "database"))
	}

	var databases []state.Database
	for _, name := range names {
		file := f
		if f.Files != nil {
			file = f.Files[name]
		}
		if file == nil { // it would be lost
			return nil, fmt.Errorf("it has no SQLite file named %s", name)
		}

		image, err := readChecked(file, g.Options.TempFile)
		if err != nil {
			return nil, fmt.Errorf("%s%w", prose.If(file != f, "%s: ", file.Name), err)
		}
		databases = append(databases, state.Database{Name: name, Image: image})
	}
	return databases, nil
}

// readChecked returns a file with its WAL, if that is an intact database.
func readChecked(f *analyze.DatabaseFile, temp parse.TempFiles) (*sqlite.Image, error) {
	image, err := sqlite.ReadImage(io.NewSectionReader(f.Main, 0, f.Main.Size()), temp)
	if err == nil {
		err = image.ApplyWAL(f.WAL)
	}
	if err != nil {
		return nil, err
	}
	return image.Checked()
}

// draftFromIntact is draftFromDatabase for all databases of w, which have passed their checks.
func draftFromIntact(g *state.Group, id string, w *state.Member, source string, databases []state.Database) (plan.Draft, error) {
	part, err := snapshotPart(g, w, databases)
	if err != nil {
		return plan.Draft{}, err
	}
	return draftFromSnapshot(g, id, w, source, part)
}

// draftFromSnapshot is draftFromDatabase for the data file of the snapshot.
func draftFromSnapshot(g *state.Group, id string, w *state.Member, source string, parts ...analyze.Part) (plan.Draft, error) {
	term := g.RecoveryTerm()
	index := uint64(1)
	for _, m := range g.Members {
		index = max(index, m.Log.Last+1, m.Node.Position.Index+1)
	}
	base := g.Describe(w, &ondisk.File{Name: cowsql.ParseName(cowsql.SnapshotName(term, index, ondisk.ImportTimestamp))})
	if base == nil {
		return plan.Draft{}, errors.New("no file lists the members of the cluster")
	}
	dir := &repairedDirectory{Mending: state.Mending{End: index, EndTerm: term, Base: base, Config: &base.Meta.Meta.Configuration, Fence: state.Fence{Term: term}}}
	because := source + " as the database"
	op := analyze.Write
	if len(parts) > 1 {
		op = analyze.Assemble
	}
	dir.Steps = []analyze.Step{{Op: op, File: base.Data.Name.File, Because: because, Parts: parts}}
	dir.writeMeta(base, because)
	d := newDraft(g, id, w)
	d.Strategy = "restore-database"
	d.Restores = checks.NeedsDump
	d.EmbedsDatabase = true
	p, ok := distribute(g, d, dir, term)
	if !ok {
		return p, errors.New("none of the directories belongs to a member")
	}
	p.Title = plan.Title{
		Before: []string{"restore the database from " + source},
		After:  []string{prose.Either(d.targets == 1, "start the node", startAll(d.targets))},
	}
	for i := range p.Nodes {
		p.Nodes[i].Source = "it"
	}
	return p, nil
}

// withDump puts the plan that restores a newer db.bin before the others. The operator
// chooses if the log may have writes that db.bin lacks.
func withDump(g *state.Group, others []plan.Draft, w *state.Member) []plan.Draft {
	d := checks.NewerDump(g, w)
	if d == nil {
		return others
	}
	for i := range others {
		if w.IsMalformed() {
			others[i].Title.Contrast(keepsMalformedClause)
		} else {
			others[i].Title.Suffix += ", without the writes that only db.bin has"
		}
	}
	p, err := draftFromDump(g, w, d.Member)
	switch {
	case err != nil:
		p = cannotRestore("Do not start "+d.Name()+": its db.bin is newer than the log and cannot be restored from this input", err)
		p.Never = recovery.Commands([]recovery.Action{do.Start{Why: "its next shutdown would overwrite db.bin, the last copy"}.On(d.Host())})
	default:
		p.Origin = &audit.Origin{Node: d.Name(), Source: audit.Dump, Name: d.DumpName()}
		isRival := w.Best != nil && w.HasData(w.Best) && len(others) > 0 && others[0].ID != "take-back"
		if isRival && !endsBeforeDump(g, w, d.Member) {
			offerChoice(&p, &others[0])
		}
	}
	return append([]plan.Draft{p}, others...)
}

// endsBeforeDump reports whether the usable log of w ends at a state that db.bin of m has passed. Keeping that log then gains nothing.
func endsBeforeDump(g *state.Group, w, m *state.Member) bool {
	if w.IsMalformed() { // see withIntactDump
		return true
	}

	kept, _ := checks.LastIDsOf(g, w)
	isCutShort := w.Best.End < w.Node.Position.Index

	// A clean stop writes db.bin and closes the open segments. So if its own db.bin is ahead, w has not run since its log was cut.
	hasNotRunSince := w.Best.Lost == 0 && len(w.Open) == 0 && !w.UsesSavedDump() && checks.HasDumpAheadOf(w, kept)
	return (isCutShort || hasNotRunSince) && kept != nil && len(state.TablesAhead(kept, m.Database.Dump)) == 0
}

// offerChoice makes drafts the options of a decision. An option's title is one clause, so its advice becomes a warning.
func offerChoice(options ...*plan.Draft) {
	for _, d := range options {
		d.Kind = analyze.Choose
		if d.Title.Condition != "" {
			d.Warnings = append(d.Warnings, d.Title.Opening()+".")
			d.Title.SetOpening("")
			d.Title.Condition = ""
		}
	}
}

func draftFromDump(g *state.Group, w, m *state.Member) (plan.Draft, error) {
	source := "the " + prose.If(m.UsesSavedDump(), "saved ") + "db.bin file of " + prose.Either(m.IsInPlace(), m.Name(), m.SourceName())
	server, _ := ondisk.ImplementationNamed(server(g, w))
	if d := bundledDump(m); d != nil && (d.WALSize == 0 || !server.NoWAL) { // collect --data fetches the files
		p, err := draftFromSnapshot(g, "restore-dump", w, source, dumpParts(m, d, server)...)
		if d.WALSize > 0 && server.LZ4Only && g.Options.Server == "" {
			p.Warnings = append(p.Warnings, snapshotHasWAL)
		}
		return p, err
	}
	main, wal, err := m.ReadDump()
	if err != nil && m.Kept {
		return draftWithoutData(g, "restore-dump", w, source)
	} else if err != nil {
		return plan.Draft{}, err
	}
	file := &analyze.DatabaseFile{Name: source, Main: io.NewSectionReader(bytes.NewReader(main), 0, int64(len(main))), WAL: wal}
	return draftFromDatabase(g, "restore-dump", w, file)
}

// draftWithoutData is draftFromDatabase for a bundle. repair.New refuses such a plan.
func draftWithoutData(g *state.Group, id string, w *state.Member, source string) (plan.Draft, error) {
	p, err := draftFromSnapshot(g, id, w, source, analyze.Part{})
	p.Warnings = append(p.Warnings, "A bundle has no rows: to write this plan, collect with --data, or pass the directories themselves.")
	return p, err
}

// bundledDump returns the sizes of a dump that a bundle lists, nil unless it was found intact on its host.
func bundledDump(m *state.Member) *state.Dump {
	if !m.Kept || !m.IsOnlyDumpIntact() && (m.Database == nil || !m.Database.IsNewerDumpIntact) {
		return nil
	}
	main, err := fs.Stat(m.FS, m.Path(m.DumpName()))
	if err != nil {
		return nil
	}

	d := &state.Dump{DumpEvidence: state.DumpEvidence{Size: main.Size()}}
	if wal, err := fs.Stat(m.FS, m.Path(m.DumpName()+"-wal")); err == nil {
		d.WALSize = wal.Size()
	}
	if max(d.Size, d.WALSize) > state.MaxImage { // no such file was checked, and the sizes decide the number of parts
		return nil
	}
	return d
}

func cannotRestore(title string, why error) plan.Draft {
	d := plan.Ask("cannot-restore", title+": "+why.Error(), "no node can be started yet")
	d.Sought = true
	return d
}
