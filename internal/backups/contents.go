package backups

import (
	"cmp"
	"context"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/internal/logs"
)

// ReadContent passes the text of an SQL dump to use.
func (b *Backup) ReadContent(ctx context.Context, use func(io.Reader) error) error {
	return b.Entry.Read(ctx, func(content io.Reader, _ []string) error { return use(content) })
}

// WasMadeWithoutLock reports whether transactions could commit while a physical backup noted its position.
func (b *Backup) WasMadeWithoutLock(ctx context.Context) bool {
	if !b.IsPhysical() {
		return false
	}
	files, err := b.files(ctx)
	if err != nil {
		return false // it was read for its record
	}
	f, err := files.Open(b.Record.Info)
	if err != nil {
		return false
	}
	defer f.Close()
	info, _ := io.ReadAll(io.LimitReader(f, 1<<16)) // the part before an error has to do
	return slices.Contains(strings.Fields(string(info)), "--no-lock")
}

// MissesSeqno reports whether the target is a seqno that the point does not end with. The logs do not number schema changes,
// so nothing shows which of those around the target belong to it.
func (p *Point) MissesSeqno(t *logs.Target) bool {
	return t.For(p.Backup.start()).Seqno > 0 && cmp.Or(p.Replay.Seqno, p.Backup.Verdict.Seqno) != t.Seqno
}

// FindLogs opens the archives that may hold binary logs. Backup streams have none.
func (f *Folder) FindLogs(ctx context.Context) {
	f.queue = slices.DeleteFunc(f.queue, func(it *item) bool {
		isStream := it.Kind == pathlist.Archive && (it.Signature == source.StreamContent || it.IsDir)
		return isStream && len(f.Logs) > 0
	})
	f.Walk(ctx, func(e *pathlist.Entry, name string) bool { return e.IsArgument() || slices.Contains(f.Names, name) }, func(*Backup) bool { return true })
	f.adoptDamagedLogs(ctx)
}

// UnlistSkipped precedes a second Walk, which lists the skipped backups again unless they have been opened by then.
func (f *Folder) UnlistSkipped() {
	isSkipped := func(b *Backup) bool { return b.Kind == Unread && b.Fault == nil }
	for _, b := range f.Backups {
		if isSkipped(b) {
			delete(f.names, b.Name)
		}
	}
	f.Backups = slices.DeleteFunc(f.Backups, isSkipped)
}

// LogsOfServer returns the binary logs in a data directory, or in the copy of its host.
func LogsOfServer(ctx context.Context, e *pathlist.Entry) (binlogs []*logs.Log) {
	own := logs.Collection{JobOf: withoutRun}
	visitFilesOfServer(ctx, e, func(name, below string, file fs.DirEntry) {
		if logs.SeriesOf(name) == "" {
			return
		}
		entry := &pathlist.Entry{Kind: pathlist.BinaryLog, Path: path.Join(e.Path, below), Argument: e.Argument, In: e.In, Member: name}
		entry.Place = path.Join(e.Place, below)
		if info, err := file.Info(); err == nil {
			entry.Size = info.Size()
		}
		if l := own.Open(ctx, entry); l != nil {
			binlogs = append(binlogs, l)
		}
	})
	isBinaryLog := map[string]bool{} // Aria's logs have such names too
	for _, l := range binlogs {
		isBinaryLog[l.Series()] = isBinaryLog[l.Series()] || l.HasHeader
	}
	return slices.DeleteFunc(binlogs, func(l *logs.Log) bool { return !isBinaryLog[l.Series()] })
}

// visitFilesOfServer shows the regular files that are near enough to be logs, each also with its path below the entry.
func visitFilesOfServer(ctx context.Context, e *pathlist.Entry, visit func(name, below string, file fs.DirEntry)) {
	const maxDepth = 3 // var/log/mysql
	files, err := e.In.Files(ctx)
	if err != nil {
		return
	}

	_ = fs.WalkDir(files, e.Member, func(name string, file fs.DirEntry, err error) error { // the caller reports that there is no log
		below := strings.TrimPrefix(name, e.Member+"/")
		if err == nil && file.IsDir() && name != e.Member && strings.Count(below, "/") >= maxDepth {
			return fs.SkipDir
		}
		if err == nil && file.Type().IsRegular() {
			visit(name, below, file)
		}
		return ctx.Err()
	})
}
