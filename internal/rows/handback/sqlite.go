package handback

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/internal/rows/database"
	"github.com/lastwrite/lastwrite/internal/rows/rebuild"
	"github.com/lastwrite/lastwrite/internal/rows/sqlout"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const (
	databasesDir = "databases"
	salvagedDir  = "salvaged"
)

// WriteRows writes the databases of the cowsql or dqlite node x, and SQL for the rows that it
// changed and y did not. The log has pages and no statements, so the rows come from a comparison
// of three states: those of both nodes, and the last one that they share.
func WriteRows(ctx context.Context, dir string, x, y *analyze.Node) (_ *Listing, err error) {
	found, err := cowsql.System{}.Compare(ctx, x, y, 1)
	if err != nil {
		return nil, err
	}
	lostView, _ := cowsqlstate.ViewOf(x)
	keptView, _ := cowsqlstate.ViewOf(y)
	lostRanges, why := rebuild.Ranges(lostView)
	keptRanges, _ := rebuild.Ranges(keptView)
	l := &Listing{Node: x.Name, NotIn: y.Name}
	if len(lostRanges) == 0 {
		l.add("GAP: the databases of %s cannot be rebuilt: %s.", x.Name, prose.Join(why))
		return l, salvageDatabases(ctx, dir, lostView, l)
	}
	scratch := filepath.Join(dir, "scratch")
	defer func() { err = errors.Join(err, os.RemoveAll(scratch)) }()
	end := lostRanges[len(lostRanges)-1].Last
	lost, err := rebuild.Into(ctx, lostView, end, filepath.Join(dir, databasesDir))
	if err != nil {
		return nil, err
	}
	l.Complete = end >= x.Position.Index
	l.add("%s/ has the databases of %s as of entry %s.", databasesDir, x.Name, prose.Number(end))
	if !l.Complete {
		l.add("GAP: %s cannot be applied to them.", prose.Range("entry", end+1, x.Position.Index))
		if err := salvageDatabases(ctx, dir, lostView, l); err != nil {
			return nil, err
		}
	}
	logs, shared := found.Sections[0], uint64(0)
	if logs.History != analyze.Foreign && logs.History != analyze.Apart {
		shared = rebuild.HighestCommon(lostRanges, keptRanges, logs.First-1) // without a difference that is no limit
	}
	if shared == 0 {
		l.Complete = false
		l.add("No state that both nodes share can be rebuilt, so there is no SQL. Compare the rows with: lastwrite diff --rows")
		return l, nil
	}
	base, err := rebuild.Into(ctx, lostView, shared, filepath.Join(scratch, "shared"))
	if err != nil {
		return nil, err
	}
	kept, err := rebuild.Into(ctx, keptView, keptRanges[len(keptRanges)-1].Last, filepath.Join(scratch, "kept"))
	if err != nil {
		return nil, err
	}
	empty, err := rebuild.Empty(scratch)
	if err != nil {
		return nil, err
	}
	lines := len(l.Summary)
	for _, name := range slices.Sorted(maps.Keys(lost)) {
		changes, err := database.FindChanges(ctx, cmp.Or(base[name], empty), lost[name], cmp.Or(kept[name], empty))
		if err != nil {
			return nil, err
		}
		if err := writeScripts(dir, filepath.Base(lost[name])+".sql", changes, end < x.Position.Index, l); err != nil {
			return nil, err
		}
		if changes.IsIncus && changes.Rows > 0 {
			l.addPatchCommands(keptView)
		}
	}
	if len(l.Summary) == lines {
		l.add("Up to entry %s, %s changed no row that %s did not.", prose.Number(end), x.Name, y.Name)
	} else {
		l.Summary = slices.Insert(l.Summary, lines, "The SQL is the net change of all transactions after entry "+prose.Number(shared)+".")
	}
	return l, nil
}

// salvageDatabases writes the databases with the entries after a gap, as extract --salvage does.
func salvageDatabases(ctx context.Context, dir string, v cowsqlstate.View, l *Listing) error {
	out := filepath.Join(dir, salvagedDir)
	if err := os.Mkdir(out, 0o700); err != nil {
		return err
	}
	_, err := rebuild.At(ctx, v, rebuild.End(v), out, rebuild.Options{Salvage: true})
	l.add("%s/ has the databases with all readable entries. They mix states from different times: use them only to look up rows.", salvagedDir)
	return err
}

// patchFile has the statements for Incus and LXD, which supply the transaction.
const patchFile = "patch.global.sql"

// writeScripts leaves no file for a database without changes. hasGap says that later entries of the log are missing in them.
func writeScripts(dir, name string, changes *database.Changes, hasGap bool, l *Listing) (err error) {
	if changes.Rows+len(changes.Withheld)+len(changes.Noise) == 0 {
		return nil
	}
	out := outputs{dir: dir}
	defer func() { err = out.close(err) }()
	w, err := out.createSQL(name, sqlout.SQLite)
	if err != nil {
		return err
	}
	changes.WriteScript(w)
	isPartial := hasGap || len(changes.Withheld) > 0
	if isPartial {
		w.WriteString(sqlout.SQLite.FailAsPartial("summary.txt lists the changes that are withheld or missing"))
	}
	l.Complete = l.Complete && len(changes.Withheld) == 0
	l.add("%s: %s%s.%s", name, prose.Count(changes.Rows, "changed row"),
		prose.If(len(changes.Withheld) > 0, ", and %s withheld as comments", prose.Count(len(changes.Withheld), "change")),
		prose.If(len(changes.Noise) > 0, " Not needed: %s of heartbeats, warnings and operations.", prose.Count(len(changes.Noise), "change")))
	for _, total := range changes.Totals() {
		l.add("WITHHELD: %s.", total)
	}
	switch {
	case changes.Rows == 0:
	case changes.IsIncus:
		if w, err = out.createSQL(patchFile, sqlout.SQLite); err == nil {
			w.WriteString(strings.Join(changes.Statements, "\n") + "\n")
		}
	case isPartial:
		l.add("Review it, and run it with sqlite3 -bail. It commits, and then ends with an error because it is incomplete. To accept that, add %s.",
			sqlout.SQLite.PartialOption())
	default:
		l.add("Review it, and run it with a client that stops at the first error.")
	}
	return err
}

func (l *Listing) addPatchCommands(kept cowsqlstate.View) {
	commands, target := cowsql.PatchCommands(kept, patchFile)
	l.add("The SQL restores database rows, not instances, volumes or images on disk. If it fails, it changes nothing, "+
		"and the daemon does not start until you delete %s.", target)
	l.add("Once the cluster is up, review %s, copy it to %s, and run there:", patchFile, l.NotIn)
	for _, c := range commands {
		l.Commands = append(l.Commands, c.Run)
	}
}
