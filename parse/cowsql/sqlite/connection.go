package sqlite

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"io/fs"
	"time"

	"modernc.org/sqlite"
	sqlite3 "modernc.org/sqlite/lib"
	"modernc.org/sqlite/vfs"
)

// maxStatementTime ends statements that run the triggers or constraints of a hostile database.
const maxStatementTime = 30 * time.Second

// timeFor returns how long the statements on a database of a size may take.
func timeFor(size int64) time.Duration { return maxStatementTime * time.Duration(1+size/maxImage) }

// The offsets in page 1 of the two versions that select the kind of journal, of the number of pages, and of the change counter as of that number.
const (
	writeVersionOffset = 18
	readVersionOffset  = 19
	pageCountOffset    = 28
	countedAtOffset    = 92
)

// A session uses a connection until its context ends.
type session func(context.Context, *sql.Conn) error

// query hands over a connection that can only read the image.
func (m *Image) query(ctx context.Context, use session) error {
	// SQLite allocates by the size of the file, so that is bounded by the pages that were written.
	var written int64
	for _, slot := range m.slots {
		written += int64(min(slot, 1))
	}
	return m.connect(ctx, "mode=ro&immutable=1&_pragma=ignore_check_constraints(1)&_pragma=cache_size(-65536)&", 2*written+1024, use)
}

// edit hands over a connection that can change the image, after PRAGMA query_only(0).
func (m *Image) edit(use session) error {
	return m.connect(context.Background(), "_pragma=journal_mode(memory)&", MaxPages, use)
}

func (m *Image) connect(ctx context.Context, options string, mostPages int64, use session) error {
	if !m.has(1) {
		return ErrMalformed
	}

	name, registered, err := vfs.Register(imageFile{m, mostPages})
	if err != nil {
		return err
	}
	defer registered.Close()

	db, err := sql.Open("sqlite", "file:"+imageName+"?vfs="+name+"&"+options+untrustedOptions)
	if err != nil {
		return err
	}
	defer db.Close()

	ctx, cancel := context.WithTimeout(ctx, timeFor(m.Size()))
	defer cancel()
	c, err := db.Conn(ctx)
	if err != nil {
		return cmp.Or(m.Err(), err)
	}
	defer c.Close()

	// A definition from the evidence can have a second statement. ATTACH could name another file system.
	_, attachErr := sqlite.Limit(c, sqlite3.SQLITE_LIMIT_ATTACHED, 0)
	_, lengthErr := sqlite.Limit(c, sqlite3.SQLITE_LIMIT_LENGTH, maxImage)
	if err = errors.Join(attachErr, lengthErr); err == nil {
		err = use(ctx, c)
	}
	return cmp.Or(m.Err(), err)
}

const imageName = "database"

// An imageFile is the only file of a file system.
type imageFile struct {
	*Image
	mostPages int64
}

func (f imageFile) Open(name string, flags vfs.OpenFlag) (vfs.File, vfs.OpenFlag, error) {
	if name != imageName {
		return nil, 0, fs.ErrNotExist
	}
	return f, flags, nil
}

func (imageFile) Access(name string, _ vfs.AccessFlag) (bool, error) { return name == imageName, nil }
func (imageFile) FullPathname(name string) (string, error)           { return name, nil }
func (imageFile) Delete(string, bool) error                          { return fs.ErrNotExist }
func (imageFile) Sync(vfs.SyncFlag) error                            { return nil }
func (imageFile) Close() error                                       { return nil }

func (f imageFile) Size() (int64, error) {
	return min(f.Pages(), f.mostPages) * int64(f.PageSize()), nil
}

// ReadAt hides that the database is in WAL mode: it has no WAL here.
func (f imageFile) ReadAt(b []byte, offset int64) (int, error) {
	n, err := f.Image.ReadAt(b, offset)
	if offset == 0 && n > readVersionOffset {
		b[writeVersionOffset], b[readVersionOffset] = 1, 1
	}
	return n, err
}

func (f imageFile) WriteAt(b []byte, offset int64) (int, error) {
	size := int64(f.PageSize())
	switch {
	case int64(len(b)) != size || offset%size != 0:
		return 0, errors.ErrUnsupported
	case offset/size >= MaxPages:
		return 0, vfs.ErrFull
	}
	f.Put(uint64(offset/size+1), b)
	return len(b), f.Err()
}

func (f imageFile) Truncate(size int64) error {
	f.resize(int(min(size/int64(f.PageSize()), f.Pages())))
	return nil
}
