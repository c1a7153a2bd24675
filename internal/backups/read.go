package backups

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/parse/mysql/mariabackup"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

func (b *Backup) files(ctx context.Context) (fs.FS, error) {
	files, err := b.In.Files(ctx)
	if err != nil {
		return nil, err
	}
	return fs.Sub(files, b.Member)
}

// readRecord reads what a physical backup says about itself, and compares that with its files.
func (b *Backup) readRecord(ctx context.Context) {
	dir, err := b.files(ctx)
	if err != nil {
		b.Kind = Unread
		b.Fault = &pathlist.Defect{Text: err.Error(), IsLimit: true}
		return
	}
	r := mariabackup.ReadRecord(dir)
	b.Record = r
	b.catalog = listTables(dir)
	b.Server = r.Server
	b.adoptRecordedPosition()
	b.Defects = r.Defects(dir)
	b.HasTime = !r.End.IsZero()
	b.Time = cmp.Or(r.End, b.Time)
	b.adoptZone()
	if unread := b.In.UnreadBelow(b.Member); unread != "" && b.Fault == nil {
		b.Fault = &pathlist.Defect{Text: unread, IsLimit: true}
	}
	b.Kind = Full
	if r.IsIncremental() {
		b.Kind = Incremental
	}
}

// ReadLogDefects follows the redo log of a physical backup, for damage that its size does not show.
func (b *Backup) ReadLogDefects(ctx context.Context) []mariabackup.Defect {
	dir, err := b.files(ctx)
	if err != nil || len(b.Defects) > 0 { // it has a fault already
		return nil
	}
	b.Defects = b.Record.LogDefects(ctx, dir, 0)
	return b.Defects
}

// ReadDump reads an SQL dump to its end.
func (b *Backup) ReadDump(ctx context.Context) {
	b.Summary = &sqldump.Summary{}
	var err error
	if b.IsDir {
		err = b.readDumpDirectory(ctx)
	} else {
		err = b.Entry.Read(ctx, func(content io.Reader, compressions []string) (err error) {
			b.compressions = compressions
			if b.IsOfIncus {
				b.Summary, err = readIncusDump(content)
			} else {
				b.Summary, err = sqldump.Read(content)
			}
			return err
		})
	}
	if _, isOfMachine := errors.AsType[*fs.PathError](err); isOfMachine || source.IsLimit(err) {
		remedy := prose.Either(errors.Is(err, fs.ErrPermission), "run with sudo", "pass a readable, decompressed copy")
		b.Fault = &pathlist.Defect{Text: "the SQL dump cannot be read here (" + err.Error() + "); " + remedy, IsLimit: true}
	} else if err != nil {
		b.Fault = &pathlist.Defect{Text: "the SQL dump is incomplete: the file is truncated or damaged (" + err.Error() + ")"}
	}
	b.AdoptSummary(b.Summary)
}

// AdoptSummary takes the contents, the position and the time of a dump from a reading of it.
func (b *Backup) AdoptSummary(s *sqldump.Summary) {
	b.Summary = s
	b.catalog = &catalog{databases: s.DatabaseNames, rows: s.Rows}
	b.Server = s.Server
	b.adoptDumpPosition()
	if s.Completed.IsZero() {
		b.adoptTime(s.Times)
	} else {
		b.adoptTime([]wallclock.Time{s.Completed})
	}
	b.adoptZone()
}

// adoptTime sets the time that a dump states. If that has several meanings, it takes the latest that is not after the time of
// the name or file: a copy renews that time, but no dump is younger than its file.
func (b *Backup) adoptTime(meanings []wallclock.Time) {
	if len(meanings) == 1 {
		b.Time = meanings[0]
		b.HasTime = true
		return
	}

	for _, meaning := range slices.Backward(meanings) {
		if b.Time.IsZero() || meaning.Estimate().Before(b.Time.Estimate()) {
			b.Time = meaning
			return
		}
		if !meaning.IsAfter(b.Time.Latest()) { // the dump agrees with its file
			return
		}
	}
}
