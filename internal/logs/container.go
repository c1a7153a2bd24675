package logs

import (
	"cmp"
	"context"
	"io"
	"path"
	"path/filepath"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A container has the events of one log in some format.
type container interface {
	// head reads the start. Damage is not reported, because it recurs if the log is needed.
	head(ctx context.Context) Head
	// events shows all events in their order to visit, until that returns false. The error says that the file cannot be opened.
	//
	// The first event describes the format. Offsets never fall, and a transaction starts and ends at the positions that the server states.
	events(ctx context.Context, d depth, visit func(*binlog.Event) bool) (stop, error)

	// neighboursOf returns the other logs that have parts of the transaction at an offset. Its last event must have been shown.
	neighboursOf(start int64) []*file
	// mayPrecede is Log.mayPrecede. isLater is the answer of the times.
	mayPrecede(next container, isLater bool) bool
	// isForkOf reports whether two logs with the same name and head are of different histories.
	isForkOf(ctx context.Context, other container) bool
}

// A format is a way in which servers name and store their logs.
type format struct {
	split func(name string) (series string, number int64) // the number is -1 for a name of another format
	name  func(series string, number int64) string
	glob  func(series string) (prefix, pattern string) // for a shell, in which only the prefix may be quoted
	open  func(f *file) container

	firstNumber int64
	// isOneStream says that transactions cross the files. Their events have no offsets, so the server and its decoder find them by GTIDs.
	isOneStream bool
}

var (
	classicFormat = &format{split: binlog.SplitName, name: classicName, glob: classicGlob, open: openClassic, firstNumber: 1}
	innoDBFormat  = &format{split: splitInnoDBName, name: innoDBName, glob: innoDBGlob, open: openInInnoDB, isOneStream: true}

	formats = []*format{classicFormat, innoDBFormat}
)

// identify returns -1 and nil for a name that is not that of a log.
func identify(name string) (series string, number int64, _ *format) {
	for _, f := range formats {
		if series, number := f.split(name); number >= 0 {
			return series, number, f
		}
	}
	return "", -1, nil
}

// splitName is identify without the format.
func splitName(name string) (series string, number int64) {
	series, number, _ = identify(name)
	return series, number
}

// A file is what a log and its container share.
type file struct {
	*pathlist.Entry
	Name         string // as the server called it
	Compressions []string

	ofJob  map[string][]*Log // the logs in the folders of its job, by name
	format *format
	series string
	number int64
	limit  error // of this program or this machine, if one keeps it from being read
}

// Directory returns the folder of a log, for people.
func (f *file) Directory() string { return path.Dir(path.Clean(filepath.ToSlash(f.Path))) }

// read passes the content to use. A failure of this program or this machine becomes the limit of the log: it shows no damage.
func (f *file) read(ctx context.Context, use func(content io.Reader) error) error {
	err := f.Entry.Read(ctx, func(content io.Reader, compressions []string) error {
		f.Compressions = compressions
		return use(content)
	})
	if source.IsLimit(err) {
		f.limit = cmp.Or(f.limit, err)
	}
	return err
}

// A depth says which events a reading needs completely. Of the others, a container may omit the end of a long body.
type depth int

const (
	noBodies        depth = iota
	statementBodies       // see rowlog.NeedsWholeEvent
	allBodies
)

// A stop says where and why a container has shown no further event.
type stop struct {
	offset int64 // after the last good event
	err    error // of the reading

	isInUse     bool // the server had not closed the log
	isEncrypted bool
	isTruncated bool
	isDamaged   bool
}

// isIntact reports whether every byte of the log was read.
func (s *stop) isIntact() bool { return !s.isDamaged && !s.isTruncated && !s.isEncrypted }
