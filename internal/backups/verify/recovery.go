package verify

import (
	"context"
	"fmt"
	"io"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// examineRecovery applies the redo log, as --prepare does, and checks that the pages of a chain fit together.
func (e *examination) examineRecovery(ctx context.Context, n *analyze.Node, isSkipped func(file string) bool) error {
	isIncrement := e.Kind == backups.Incremental
	switch access := e.In.Access(); {
	case isIncrement:
	case access == pathlist.OneRun, e.Record.IsXtraBackup:
		return nil
	case access == pathlist.ReadOnce:
		e.node.Caveats = append(e.node.Caveats, "the redo log was not applied to the tables, because a pipe can be read only once")
		return nil
	}
	storage, err := galera.OpenStorage(ctx, n)
	if err != nil {
		return err
	}
	defer storage.Close()
	files := lists.Where(slices.Sorted(maps.Keys(storage.Files)), func(name string) bool {
		return path.Ext(name) == ".ibd" && strings.Count(name, "/") == 1 && !isSkipped(name)
	})
	if isIncrement {
		e.examineIndexes(ctx, storage, files)
	}
	isPacked := func(b *backups.Backup) bool { return b.In.Access() != pathlist.InPlace }
	if storage.AppliesRedo && (!isIncrement || !slices.ContainsFunc(e.Chain(), isPacked)) { // each increment would decompress its chain again
		e.examineChangedPages(storage, files)
	}
	return ctx.Err()
}

// examineIndexes detects an increment of other files than its base: the tool copies from_lsn from the base without any check, and --prepare succeeds.
func (e *examination) examineIndexes(ctx context.Context, storage *galera.Storage, files []string) {
	if storage.Unrecovered != "" {
		e.node.Caveats = append(e.node.Caveats, "its index pages were not compared with those of its base, because only a server can apply its redo log")
		return
	}
	var unchecked int
	var mismatch string
	check := func(space *innodb.Tablespace) {
		var err error
		if mismatch, err = space.CheckIndexes(ctx); err != nil {
			unchecked++
		} else if mismatch != "" {
			e.contradict(pagesAreIntact, fmt.Sprintf("it does not fit its base %s, so the restored tables are corrupt: in %s, %s. "+
				"Take a full backup after an SST, or when the job moves to another node", e.Parent.Name, space.Name(), mismatch), space.Name())
		}
	}
	for _, name := range files {
		if mismatch == "" && !strings.HasPrefix(path.Base(name), "#sql") {
			e.withTablespace(storage, name, check)
		}
	}
	if mismatch == "" && storage.System() != nil {
		check(storage.System())
	}
	if unchecked > 0 {
		e.node.Caveats = append(e.node.Caveats, "the index pages of "+prose.Count(unchecked, "encrypted or unreadable file")+" were not compared with the base")
	}
}

// examineChangedPages recovers every page that the redo log changes. That fails on a file from another backup.
func (e *examination) examineChangedPages(storage *galera.Storage, files []string) {
	planned := map[string][]uint32{}
	for _, name := range files { // all files first, so that an archive is decompressed once more at most
		e.withTablespace(storage, name, func(space *innodb.Tablespace) {
			if pages := space.PlanRecovery(); len(pages) > 0 {
				planned[name] = pages
			}
		})
	}
	for _, name := range slices.Sorted(maps.Keys(planned)) {
		e.withTablespace(storage, name, func(space *innodb.Tablespace) {
			if number, err := space.FirstUnrecoverable(planned[name]); err != nil {
				e.contradict(pagesAreIntact, fmt.Sprintf("--prepare cannot recover page %d of %s: %s", number, name, err), name)
			} else if space.UsedDoublewrite() {
				e.contradict(pagesAreIntact, name+" has damaged pages", name)
			}
		})
	}
}

// withTablespace opens a file for use. It skips one without a page: the redo log creates it, or no table uses it.
func (e *examination) withTablespace(storage *galera.Storage, name string, use func(*innodb.Tablespace)) {
	f, err := storage.FS.Open(storage.Files[name])
	if err != nil {
		e.contradict(pagesAreIntact, name+" cannot be read", name)
		return
	}
	defer f.Close()
	info, err := f.Stat()
	at, ok := f.(io.ReaderAt)
	if err != nil || !ok {
		e.contradict(pagesAreIntact, name+" cannot be read", name)
		return
	}
	if space, err := storage.Tablespace(innodb.File{Name: name, At: at, Size: info.Size()}, innodb.NoID); err == nil {
		use(space)
	}
}
