package rows

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/rebuild"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// A dumpInput finds what to dump: a node, a data directory without Galera, or tablespace files.
type dumpInput struct {
	env       invocation.Env
	options   *dumpOptions
	selection *tables.Selection
	keys      galera.KeyFiles
	analysis  *invocation.Analysis // nil for a single file
	node      *analyze.Node
	choice    choice.Tables
	series    *dump.Series        // nil unless each database has its own dump
	opened    *dump.Source        // of choice.Dump, if the caller has opened that
	joined    []*backups.Backup   // the dumps from which the stage takes other tables than those of choice.Dump
	traced    *pointintime.Backup // nil unless the tables are staged
	arguments []string            // the paths, once traced is set
	closers   []func()
}

func (in *dumpInput) close() {
	for _, release := range slices.Backward(in.closers) {
		release()
	}
}

func (in *dumpInput) open(ctx context.Context, args []invocation.Argument) (*dump.Source, error) {
	o := in.options
	if slices.ContainsFunc(args, func(a invocation.Argument) bool { return filepath.Ext(a.Path) == ".ibd" }) {
		if o.Until != "" {
			return nil, invocation.Usage("--until needs an entire backup: an .ibd file states no position in the binary log")
		}
		return in.openTablespace(ctx, args)
	}
	o.NoDigests = true
	o.Names = []string{o.Node}
	o.Chooser = in.choice.Choose
	in.choice.OnlyLists = o.List
	if !o.List {
		in.choice.SkipsFile = o.SkipsPages
	}
	a, err := invocation.Analyse(ctx, in.env, args, &o.InputOptions)
	if err != nil {
		return nil, err
	}
	in.analysis, in.closers = a, append(in.closers, a.Close)
	if in.choice.Refusal != "" {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: errors.New(in.choice.Refusal)}
	} else if in.choice.Dump != nil {
		return in.openSQLDump(ctx)
	}
	if len(a.Inputs) == 0 { // there are only backups that cannot be read
		return nil, Nothing(a)
	}
	candidates := lists.Where(a.Nodes(), func(n *analyze.Node) bool { return n.Name == o.Node || o.Node == "" && a.Inputs[n.Input].Argument == 0 })
	switch names := strings.Join(lists.Map(a.Nodes(), invocation.NodeName), ", "); {
	case len(candidates) > 1:
		return nil, invocation.Usage("%s contains several nodes; choose one with --node: %s", args[0].Path, names)
	case len(candidates) == 1:
		in.node = candidates[0]
	case o.Node != "":
		return nil, invocation.Usage("--node %s: the available nodes are %s", o.Node, names)
	}
	if in.node != nil && isRaftNode(in.node) {
		if o.Definition != "" || o.Accounts {
			return nil, invocation.Usage("--definition and --accounts are for MariaDB and MySQL")
		}
		return in.openRaft(ctx)
	}
	if err := a.WantFiles("dump"); err != nil {
		return nil, err
	}
	return in.openInnoDB(ctx)
}

func (in *dumpInput) openInnoDB(ctx context.Context) (_ *dump.Source, err error) {
	var c *tables.Catalog
	if first := in.analysis.Inputs[0]; in.node != nil {
		c, err = in.catalogOf(ctx, in.node)
	} else {
		c, err = in.catalogBelow(ctx, cmp.Or(first.Name(), first.Base()), first.FS(), ".")
	}
	switch {
	case err != nil:
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	case c == nil && in.node == nil:
		return nil, Nothing(in.analysis)
	case c == nil:
		return nil, invocation.Usage("%s has no InnoDB tablespace and no cowsql or dqlite log, which are what dump reads", in.node.Name)
	case in.options.Unrecovered, in.options.List:
	case in.options.Until != "" && c.Snapshot.Unrecovered != "" && !c.Snapshot.NeedsKey:
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %s\nprepare a copy of the backup, and pass that with the binary logs", c.Node, c.Snapshot.Unrecovered)}
	case c.Snapshot.LacksUndo:
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: an undo tablespace is missing\nto read the rows with uncommitted changes, add --unrecovered", c.Node)}
	case c.Snapshot.NeedsKey:
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %s, or add --unrecovered to read the pages as they are", c.Node, missingLogKey)}
	case c.Snapshot.NewerFormat:
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %s\nupgrade lastwrite, or add --unrecovered to read the pages as they are, "+
			"which is exact only after a clean shutdown", c.Node, c.Snapshot.Unrecovered)}
	case c.Snapshot.Unrecovered != "":
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %s\nfirst start a server of the same release on a copy: it may recover all rows\n"+
			"to read the pages as they are, with missing, outdated or uncommitted rows, add --unrecovered",
			c.Node, c.Snapshot.Unrecovered)}
	}
	if err := define(c, in.options.Definition); err != nil {
		return nil, err
	}
	if c.IsUnverified {
		in.checkEnclosingDirectory(ctx, c, in.analysis.Inputs[0].Path())
	}
	return dump.FromInnoDB(c, in.selection, in.options.Accounts, sync.OnceValues(func() ([]*tables.Catalog, error) { return in.peers(ctx) })), nil
}

// catalogOf returns nil for a node without InnoDB tables.
func (in *dumpInput) catalogOf(ctx context.Context, n *analyze.Node) (*tables.Catalog, error) {
	storage, err := in.keys.OpenStorage(ctx, n)
	if err != nil {
		return nil, err
	} else if storage == nil {
		return in.catalogBelow(ctx, n.Name, in.analysis.Inputs[n.Input].FS(), cmp.Or(n.Dir, "."))
	}
	in.closers = append(in.closers, storage.Close)
	return tables.Open(ctx, n.Name, storage)
}

func (in *dumpInput) peers(ctx context.Context) (peers []*tables.Catalog, err error) {
	for _, n := range in.analysis.Nodes() {
		if n == in.node {
			continue
		}
		if c, err := in.catalogOf(ctx, n); err != nil {
			invocation.Printer{Writer: in.env.Stderr}.Line("%s was not searched for the lost rows: %s", n.Name, err)
		} else if c != nil {
			peers = append(peers, c)
		}
	}
	return peers, ctx.Err()
}

// catalogBelow reads the only data directory below dir, or else its tablespace files. It returns nil if there is neither.
func (in *dumpInput) catalogBelow(ctx context.Context, name string, fsys fs.FS, dir string) (*tables.Catalog, error) {
	tree, err := analyze.NewTree(ctx, fsys)
	if err != nil {
		return nil, err
	}
	files := lists.Where(slices.Sorted(maps.Keys(tree.Sizes)), func(file string) bool { return dir == "." || strings.HasPrefix(file, dir+"/") })
	isEngineFile := func(file string) bool { return slices.Contains(engineFiles, path.Base(file)) }
	hasTables := slices.ContainsFunc(files, func(file string) bool { return path.Ext(file) == ".ibd" })
	markers := lists.Where(files, func(file string) bool { return path.Base(file) == "ibdata1" })
	if len(markers) == 0 && hasTables {
		markers = lists.Where(files, isEngineFile)
	}
	switch system := lists.Distinct(markers, path.Dir); {
	case len(system) > 1:
		return nil, fmt.Errorf("%s contains several data directories; pass one of them", name)
	case len(system) == 1:
		storage, err := in.keys.OpenDataDirectory(ctx, fsys, system[0])
		if err != nil {
			return nil, err
		}
		in.closers = append(in.closers, storage.Close)
		return tables.Open(ctx, name, storage)
	case hasTables:
		return tables.OpenFiles(ctx, name, fsys, files, in.keys)
	}
	return nil, nil
}

// openRaft rebuilds the databases of a cowsql or dqlite node in a temporary directory.
func (in *dumpInput) openRaft(ctx context.Context) (*dump.Source, error) {
	if err := in.analysis.OpenFiles(ctx, in.env, "dump", nil); err != nil {
		return nil, err
	}
	n, err := findRaftNode(in.analysis, in.node.Name)
	if err != nil {
		return nil, err
	}
	index := rebuild.End(n.view)
	if index == 0 {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s has neither a log entry nor a snapshot, so there is no database to dump", n.Name)}
	}
	dir, err := os.MkdirTemp(in.env.TempDir, "lastwrite-dump-")
	if err != nil {
		return nil, err
	}
	in.closers = append(in.closers, func() { os.RemoveAll(dir) })
	progress := in.env.Meter.Phase("rebuilding")
	progress.Start(0)
	defer progress.Done()
	state, err := rebuild.At(ctx, n.view, index, dir, rebuild.Options{Salvage: in.options.Unrecovered, Read: progress.Add})
	if _, isMissing := errors.AsType[*rebuild.MissingError](err); isMissing {
		err = fmt.Errorf("%w\nto read the remaining data, which may be inconsistent, add --unrecovered", err)
	}
	if err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %w", n.Name, err)}
	}
	s, closeAll := dump.FromSQLite(ctx, n.Name, state, dir, in.selection)
	in.closers = append(in.closers, closeAll)
	return s, nil
}

// isIncomplete reports whether files of the inputs could not be read.
func (in *dumpInput) isIncomplete() bool {
	if in.analysis == nil || len(in.analysis.Inputs) == 0 {
		return false
	}
	_, isIncomplete := in.analysis.InputNotes()
	return isIncomplete
}

func (in *dumpInput) unchanged(ctx context.Context) (err error) {
	for i := 0; in.analysis != nil && i < len(in.analysis.Inputs) && err == nil; i++ {
		err = invocation.RequireUnchanged(ctx, in.analysis.Inputs[i])
	}
	return err
}

// expectTables gives the progress bar the tablespaces of the selected tables.
func (in *dumpInput) expectTables(ctx context.Context) {
	if in.node == nil || in.options.isStaged() { // the logs decide which tables are read
		return
	}
	selected := tables.NewSelection(in.options.Tables)
	in.analysis.Inputs[in.node.Input].Expect(ctx, source.UntilClosed, func(name string) bool {
		return path.Ext(name) == ".ibd" && pathlist.IsWithin(name, in.node.Dir) && selected.HasFile(name)
	})
}

// checkOmissions handles the tables whose rows a job has left out of the chosen dump. They are a warning, unless live rows would be
// changed after a file that the user has not named, or a table would be emptied.
func (in *dumpInput) checkOmissions(source *dump.Source, names []pointintime.Name) error {
	if in.choice.Dump == nil {
		return nil
	}

	for _, b := range append([]*backups.Backup{in.choice.Dump}, in.joined...) {
		if err := in.checkOmissionsOf(b, source, names); err != nil {
			return err
		}
	}
	return nil
}

func (in *dumpInput) checkOmissionsOf(b *backups.Backup, source *dump.Source, names []pointintime.Name) error {
	o := in.options
	for _, omission := range []sqldump.Omission{sqldump.AllRows, sqldump.FilteredRows} {
		affected := lists.Where(names, func(n pointintime.Name) bool {
			return b.Omission(sqldump.TableName{Database: n.Database, Table: n.Object}) == omission
		})
		if len(affected) == 0 {
			continue
		}

		text := b.Name + prose.Either(omission == sqldump.AllRows, " was made without the rows of ", " was made with --where, so it has only some rows of ") +
			invocation.ShortList(lists.Map(affected, pointintime.Name.String))
		switch changesLiveRows := o.destination().IsLive() || o.mistake != nil; {
		case changesLiveRows && omission == sqldump.AllRows:
			return errors.New(text + "; pass a backup that has them")
		case changesLiveRows && !in.choice.IsNamed:
			return errors.New(text + "; to use it nevertheless, add " + recovery.Line("--choose %s", b.Name))
		}
		source.Header.Warnings = append(source.Header.Warnings, text)
	}
	return nil
}

// refuseNamesakes keeps --replace and --put-back from changing the tables of several databases for one name without a database.
func (in *dumpInput) refuseNamesakes(plan *pointintime.Plan) error {
	if !in.options.destination().IsLive() {
		return nil
	}

	for _, name := range strings.Split(strings.Join(in.options.Tables, ","), ",") {
		namesakes := lists.Where(plan.Tables(), func(n pointintime.Name) bool { return n.Object == strings.Trim(name, "` ") })
		if len(namesakes) > 1 {
			lines := lists.Map(namesakes, func(n pointintime.Name) string { return "  " + in.env.LineWith("--table", n.String()) })
			verb := prose.Either(in.options.Replace, "replace", "change")
			return fmt.Errorf("several databases have a table %s; name the one to %s:\n%s", name, verb, strings.Join(lines, "\n"))
		}
	}
	return nil
}
