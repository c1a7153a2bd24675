package command

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze/systems"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/inspect"
)

type inspectOptions struct {
	Hex    bool
	Limit  int
	LiveOK bool
}

func newInspect(env invocation.Env) *cobra.Command {
	o := &inspectOptions{}
	cmd := &cobra.Command{
		Use:   "inspect PATH",
		Short: "Decode one file of a node, or list a directory",
		Long: `inspect decodes one file of a node. The type is detected from the name or, for
renamed files, from the content. For a directory or an archive it prints one
line per file. It reads:

  cowsql, dqlite   segments, snapshots and their .meta files, metadata1 and
                   metadata2, info.yaml, cluster.yaml
  Galera           grastate.dat, gvwstate.dat, galera.cache, tablespaces (every
                   page is checked), redo logs, binary logs, tc.log, backup
                   metadata, option files, error logs
  Manticore        manticore.json, binlogs and binlog.meta, table headers,
                   positions in shared memory, manticore.conf, searchd.log
  WeSQL            the consensus log and its archive; CURRENT, checkpoints,
                   manifests, logs and extents of the engine

For a bundle it prints the names, settings and quoted lines that it contains, to
review before you send it. For recover.sh it checks that the code after the
plan is that of this version of lastwrite.

With --hex it prints an annotated hex dump of one file. Data is never shown,
because it may contain secrets: rows, pages and statements appear as byte
counts, and passwords are omitted.

The exit status is 1 if anything is damaged.`,
		Example: `  lastwrite inspect n1
  lastwrite inspect n1/0000000000000002-0000000000000068
  lastwrite inspect ticket.tar.zst
  lastwrite inspect n1/open-1 --hex --limit 3
  lastwrite inspect backup/node1/galera.cache --limit 20`,
		Args: invocation.Exactly(1, "one path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if o.Limit < 0 {
				return invocation.Usage("--limit %d: must not be negative", o.Limit)
			}
			return inspectPath(cmd.Context(), env, args[0], o)
		},
	}
	cmd.Flags().BoolVar(&o.Hex, "hex", false, "print an annotated hex dump of one file, without database content")
	cmd.Flags().IntVar(&o.Limit, "limit", 100, "show at most `N` entries, pages or frames; 0 for all")
	cmd.Flags().BoolVar(&o.LiveOK, "live-ok", false, "read directories even if a server is running on them")
	return cmd
}

func inspectPath(ctx context.Context, env invocation.Env, arg string, o *inspectOptions) error {
	info, err := os.Stat(arg)
	regular := err == nil && info.Mode().IsRegular()
	if regular && wantsScript(arg) {
		return inspectScript(env, arg)
	}
	if regular && inspect.Known(filepath.Base(arg)) {
		return inspectOne(ctx, env, arg, o)
	}
	if stored, err := pathlist.OpenBundle(ctx, pathlist.Path{Path: arg}); err != nil {
		return err
	} else if len(stored) > 0 {
		return inspectBundle(ctx, env, stored, o)
	}
	tree, err := source.Open(ctx, arg, source.Options{TempDir: env.TempDir, LiveOK: o.LiveOK, Processes: env.Processes, Meter: env.Meter})
	var notArchive *source.NotArchiveError
	var unusable *source.InputError
	var incomplete *source.IncompleteError
	switch {
	case errors.As(err, &notArchive) && notArchive.Advice != "":
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	case regular && (errors.As(err, &notArchive) || errors.As(err, &unusable) && unusable.Problem == source.Empty):
		return inspectOne(ctx, env, arg, o)
	case tree == nil:
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	defer tree.Close()
	if o.Hex {
		return invocation.Usage("--hex prints one file, and %s is not a file", arg)
	}
	if err := tree.RefuseLive("."); err != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	damaged, listErr := listTree(ctx, env, tree)
	if listErr != nil {
		return listErr
	}
	if err := invocation.RequireUnchanged(ctx, pathlist.FromTree(tree)); err != nil {
		return err
	}
	switch {
	case errors.As(err, &incomplete):
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	case damaged:
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return nil
}

// inspectOne decodes one regular file. It is opened from its directory, by the
// same careful means as all other input.
func inspectOne(ctx context.Context, env invocation.Env, arg string, o *inspectOptions) error {
	real, err := filepath.EvalSymlinks(arg)
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	tree, err := source.Open(ctx, filepath.Dir(real), source.Options{TempDir: env.TempDir, LiveOK: true, KeepCompressed: true})
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
	}
	defer tree.Close()
	f, err := inspect.Open(tree.FS(), filepath.Base(real), filepath.Base(arg))
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitUsage, Err: fmt.Errorf("%s: %w", arg, err)}
	}
	defer f.Close()
	r, err := inspect.Read(f, inspect.Options{Limit: o.Limit})
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: %w", arg, err)}
	}
	if r == nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("%s: neither its name nor its content matches a supported file type", arg)}
	}
	// What is shown is shown only after it is known that nothing moved.
	var out bytes.Buffer
	p := invocation.Printer{Writer: &out}
	if o.Hex {
		err = hex(p, f, r)
	} else {
		file(p, f, r)
	}
	if err != nil {
		return err
	}
	if err := invocation.RequireUnchanged(ctx, pathlist.FromTree(tree)); err != nil {
		return err
	}
	if _, err := out.WriteTo(env.Stdout); err != nil {
		return err
	}
	if len(r.Damage) > 0 {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: nil}
	}
	return nil
}

// listTree lists the node directories of a tree, or its root if there is none.
func listTree(ctx context.Context, env invocation.Env, tree *source.Tree) (damaged bool, err error) {
	var dirs []string
	for _, system := range systems.All() {
		found, err := system.Find(tree.FS())
		if err != nil {
			return false, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
		}
		for _, c := range found {
			if dir := path.Join(c.Dir, c.Data); !slices.Contains(dirs, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	if len(dirs) == 0 {
		dirs = []string{"."}
	}
	p := invocation.Printer{Writer: env.Stdout}
	for i, dir := range dirs {
		if i > 0 {
			p.Line("")
		}
		p.Line("%s", path.Join(filepath.ToSlash(tree.Path()), dir))
		bad, err := listDirectory(ctx, p, tree.FS(), dir)
		if err != nil {
			return false, &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
		}
		damaged = damaged || bad
	}
	return damaged, nil
}

// nameColumn is the width of the longest names that the others are aligned
// with: those of closed segments.
const nameColumn = 33

// listDirectory prints one line for every name in a directory.
func listDirectory(ctx context.Context, p invocation.Printer, fsys fs.FS, dir string) (damaged bool, err error) {
	entries, err := fs.ReadDir(fsys, dir)
	if err != nil {
		return false, err
	}
	width := 0
	for _, e := range entries {
		width = max(width, min(len(e.Name()), nameColumn))
	}
	for _, e := range entries {
		if err := ctx.Err(); err != nil {
			return false, err
		}
		text := ""
		switch {
		case e.IsDir():
			text = "directory"
		case !e.Type().IsRegular():
			text = "neither a file nor a directory, not opened"
		default:
			var bad bool
			if text, bad, err = summary(fsys, path.Join(dir, e.Name())); err != nil {
				text = "cannot be read: " + err.Error()
			}
			damaged = damaged || bad || err != nil
		}
		p.Line("  %-*s  %s", width, e.Name(), text)
	}
	return damaged, nil
}

// summary says in one line what a file is.
func summary(fsys fs.FS, name string) (text string, damaged bool, err error) {
	f, err := inspect.Open(fsys, name, path.Base(name))
	if err != nil {
		return "", false, err
	}
	defer f.Close()
	r, err := inspect.Read(f, inspect.Options{Limit: 1, Brief: true})
	if err != nil {
		return "", false, err
	}
	if r == nil {
		return "not relevant to the position", false, nil
	}
	text = r.Kind + ": " + strings.Join(r.Sum, ", ")
	if len(r.Damage) > 0 {
		text += "; DAMAGED: " + r.Damage[0].String()
	}
	return text, len(r.Damage) > 0, nil
}
