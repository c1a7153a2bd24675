package rows

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// engineFiles show that a folder is a data directory.
var engineFiles = []string{"ibdata1", "ib_logfile0", "mysql.ibd", "undo_001"}

func isPresent(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// openTablespace opens one .ibd file. Its definition may be a second argument.
func (in *dumpInput) openTablespace(ctx context.Context, args []invocation.Argument) (*dump.Source, error) {
	paths := lists.Map(args, func(a invocation.Argument) string { return a.Path })
	if in.options.Definition != "" {
		paths = append(paths, in.options.Definition)
	}
	definitions := lists.Where(paths, func(p string) bool { return filepath.Ext(p) != ".ibd" })
	if len(definitions) > 1 || len(paths)-len(definitions) > 1 {
		return nil, invocation.Usage("pass one .ibd file and its definition, or the directory that has several")
	}
	file := lists.First(paths, func(p string) bool { return filepath.Ext(p) == ".ibd" })
	table, _, _ := strings.Cut(strings.TrimSuffix(filepath.Base(file), ".ibd"), "#")  // a partition
	if beside := filepath.Join(filepath.Dir(file), table+".frm"); isPresent(beside) { // MySQL 8 needs none
		definitions = append(definitions, beside)
	}
	tree, err := source.OpenFile(file, file, source.Options{TempDir: in.env.TempDir, Meter: in.env.Meter})
	if err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	in.closers = append(in.closers, func() { tree.Close() })
	c, err := tables.OpenFiles(ctx, filepath.Base(file), tree.FS(), []string{filepath.Base(file)}, in.keys)
	if err != nil {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	} else if len(c.Entries) == 0 {
		return nil, &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s defines no table of its own; pass its directory", file)}
	}
	if err := define(c, append(definitions, "")[0]); err != nil {
		return nil, err
	}
	if isPresent(strings.TrimSuffix(file, ".ibd") + ".cfg") { // FLUSH TABLES ... FOR EXPORT writes it
		c.IsUnverified = false
	} else {
		in.checkEnclosingDirectory(ctx, c, filepath.Dir(file))
	}
	return dump.FromInnoDB(c, in.selection, in.options.Accounts, func() ([]*tables.Catalog, error) { return nil, nil }), nil
}

// define gives a catalog the definitions in a file, unless its name is "".
func define(c *tables.Catalog, file string) error {
	if file == "" {
		return nil
	}
	f, err := os.Open(file)
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	defer f.Close()
	schema, err := tables.ReadSchemaFile(f)
	if err != nil {
		return invocation.Usage("%s: %w", file, err)
	}
	c.Define(schema)
	return nil
}

// checkEnclosingDirectory asks the data directory around a database's folder, if there is one, whether its table files are current.
func (in *dumpInput) checkEnclosingDirectory(ctx context.Context, c *tables.Catalog, folder string) {
	folder, err := filepath.Abs(folder)
	data := filepath.Dir(folder)
	if err != nil || !slices.ContainsFunc(engineFiles, func(name string) bool { return isPresent(filepath.Join(data, name)) }) {
		return
	}
	c.IsUnverified = false
	if !in.isCleanlyStopped(ctx, data) {
		c.Doubts = append(c.Doubts, fmt.Sprintf("rows may be missing, outdated or uncommitted, because %s shows no clean shutdown; "+
			"to apply its logs, dump that directory with --table", data))
	}
}

func (in *dumpInput) isCleanlyStopped(ctx context.Context, data string) bool {
	root, err := os.OpenRoot(data)
	if err != nil {
		return false
	}
	defer root.Close()
	s, err := in.keys.OpenDataDirectory(ctx, root.FS(), ".")
	if err != nil {
		return false
	}
	defer s.Close()
	return s.Unrecovered == "" && !s.AppliesRedo && s.Uncommitted() == 0
}
