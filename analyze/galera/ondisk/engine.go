package ondisk

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// engineFiles are the files of InnoDB, opened, with the way back from the
// names that the server uses to paths below the node's root.
type engineFiles struct {
	innodb.Files
	paths map[string]string
	open  []fs.File
}

// redoFile matches the files of a redo log since MySQL 8.0.30.
var redoFile = regexp.MustCompile(`^#ib_redo(\d+)$`)

// readEngine computes the position as the server's recovery would.
func readEngine(ctx context.Context, m *Reader) (*Engine, error) {
	f, err := m.openEngine()
	defer f.close()
	if err != nil {
		return &Engine{Seqno: -1}, err
	}
	o := innodb.Options{PageSize: int(m.Layout.Server.PageSize.V), Release: m.releaseBeforeRecovery(), Histories: m.namedHistories(), LogKeys: m.keys, Exists: m.tablespaceExists}
	for _, d := range m.Layout.Server.DataFilePath.V {
		name := path.Base(d.Name)
		there := slices.ContainsFunc(f.System, func(f innodb.File) bool { return f.Name == name })
		o.DataFiles = append(o.DataFiles, innodb.DataFile{Bytes: d.Size, AutoExtend: d.Autoextend, Name: name, Absent: !there && len(f.System) > 0})
	}
	ends, unread := m.readEnds()
	made, tell := m.WatchRemadePages(ends.pages()...)
	o.Made, o.Stat = tell, m.statTablespace
	o.HasFiles = m.hasTableFiles
	o.IsPrepared = m.needsNoLog()
	resolver := &resolver{model: m}
	o.Resolve = resolver.resolve
	r, err := innodb.Recover(ctx, f.Files, o)
	if err != nil {
		return &Engine{Seqno: -1}, err
	}
	if r, err = m.fits(ctx, f, o, r); err != nil {
		return &Engine{Seqno: -1}, err
	}
	m.allowForUnreadLog(r)
	if len(f.Log) > 0 && m.foreign(r) && m.notGiven(RedoLog) { // it is left from the time before the log was moved
		f.Log = nil
		if r, err = innodb.Recover(ctx, f.Files, o); err != nil {
			return &Engine{Seqno: -1}, err
		}
	}
	unsure := r.StartError != "" || r.Bound != innodb.Exact
	if len(f.System) == 0 || len(f.Log) == 0 && unsure {
		without := f.Files
		moved := m.addMoved(f, r.StartError)
		if with, err := innodb.Recover(ctx, f.Files, o); len(moved) > 0 && err == nil && with.StartError == "" && !m.foreign(with) {
			needed := lists.Where(moved, func(o Obstacle) bool { return o.Error != "" || !with.Log.Clean })
			r, m.Obstacles = with, append(needed, m.Obstacles...)
		} else {
			f.Files = without
		}
	}
	if resolver.asked && slices.ContainsFunc(r.Reasons, func(x innodb.Reason) bool { return x.Cause == innodb.PreparedUnknown }) {
		resolver.position = &r.Position.Seqno
		if r, err = innodb.Recover(ctx, f.Files, o); err != nil {
			return &Engine{Seqno: -1}, err
		}
	}
	m.compareWithLastLSN(ctx, r)
	e := newEngine(r, f)
	e.Made = made
	e.Holes = resolver.holes(r)
	if HasMixedFiles(e) {
		m.distrust(e, r)
	}
	if e.Refusal == "" && resolver.refusal != "" {
		e.Refusal, e.Refused = resolver.refusal, m.Layout.Index
	}
	if m.emptiedLog(r, f) {
		e.Clean, e.Exact = false, false
		e.Doubts = append(e.Doubts, Doubt{string(innodb.LogMissing), f.span(parse.Span{File: r.Log.File})})
	}
	m.remoteTables(r.Tables)
	e.Listed, e.Gone = len(r.Tables) > 0, m.gone(r)
	e.Unwritten = m.unwrittenTablespaces(r)
	e.Recreates = m.recreatesTablespaces(r.Log.Creator) && !HasMixedFiles(e)
	if e.Recreates {
		e.Gone = lists.Where(e.Gone, func(file string) bool { return !slices.Contains(e.Unwritten, file) })
	}
	e.LastFileOperation = r.LastFileOperation
	if !HasMixedFiles(e) {
		if e.Older, e.Swapped, err = m.replaced(r); err != nil {
			return e, err
		}
	}
	e.NeedsTables = r.TableMissing && len(e.Gone) > 0
	if refusal := cmp.Or(m.cannotRecreate(r), m.missingAfterRename(r, e.Gone)); refusal != "" && e.Refusal == "" {
		e.Refusal, e.Refused, e.NeedsTables = refusal, r.Log.File, true
	}
	e.Absent, e.Begun = r.Absent, r.Begun
	e.Missing = len(f.System) == 0
	m.excuse(e, f)
	if e.Missing && e.Refusal == "" {
		e.Printed = galera.UUID{}.String() + ":-1" // of the new database that it makes
	}
	// Every server stores a GTID beside the seqno; it prints it with
	// wsrep_gtid_mode alone, which only the option file tells.
	if m.Layout.Server.WsrepGTIDMode.V && e.Printed != "" && !e.UUID.IsZero() {
		e.Printed = r.Position.WithGTID()
	}
	e.Damage = append(e.Damage, resolver.damage...)
	if len(r.Conflicts) > 0 && !HasMixedFiles(e) {
		m.AddConflicts(r.Conflicts)
		e.Printed = ""
	}
	err = cmp.Or(resolver.err, unread, m.FindTableFiles(r))
	e.Cut = slices.DeleteFunc(ends.cut(e), m.IsUnused)
	return e, err
}

// Release is that of the server that the directory belongs to, such as
// {10, 5}, zero if nothing tells.
func (m *Directory) Release() [2]int { return ReleaseOf(m.LastVersion()) }

// LastVersion is that of the server that was started last, "" if nothing tells.
func (m *Directory) LastVersion() string {
	return m.lastVersionWith(cmp.Or(m.Engine, &Engine{}).Version)
}

// lastVersionWith is LastVersion for the creator of a redo log. Without an error log, both it and UpgradedTo are lower bounds.
func (m *Directory) lastVersionWith(creator string) string {
	if m.Log.Version != "" || m.UpgradedTo == "" {
		return cmp.Or(m.Log.Version, m.UpgradedTo)
	}
	_, created, _ := strings.Cut(creator, " ")
	if a, b := PatchOf(created), PatchOf(m.UpgradedTo); slices.Compare(a[:], b[:]) > 0 {
		return created
	}
	return m.UpgradedTo
}

// releaseBeforeRecovery is Release while the engine has not been read.
func (m *Reader) releaseBeforeRecovery() [2]int { return ReleaseOf(m.lastVersionWith(m.redoCreator())) }

// redoCreator returns the program that created the redo log, with its version.
func (m *Reader) redoCreator() string {
	const creatorStart, creatorEnd = 16, 48             // in the header of the log, as package innodb reads it
	head, _ := readHead(m.FS, m.RedoFile(), creatorEnd) // the recovery reports the error
	return string(head[min(len(head), creatorStart):])
}

// versionPrefix matches the version in mysql_upgrade_info. A bundle gets nothing else of that file.
var versionPrefix = regexp.MustCompile(`^\d{1,3}\.\d{1,3}(\.\d{1,3})?(-\d{1,3}|-MariaDB)?`)

// readUpgradeInfo returns the version that mariadb-upgrade recorded, "" if there is none.
func (m *Reader) readUpgradeInfo() string {
	for _, name := range []string{"mariadb_upgrade_info", "mysql_upgrade_info"} {
		if text, _, _ := readSmall(m.FS, m.Layout.DataFile(name)); len(text) > 0 {
			return string(versionPrefix.Find(text))
		}
	}
	return ""
}

// ReleaseOf reads the release at the beginning of a version, zero if there is
// none.
func ReleaseOf(version string) (r [2]int) {
	_, _ = fmt.Sscanf(version, "%d.%d", &r[0], &r[1])
	return r
}

// namedHistories are the UUIDs of the group that files beside InnoDB name. They are
// needed where InnoDB shows only a part of its own. The write-set cache is asked
// only where neither the state file, which loses its UUID in a schema change, nor
// the error log names one.
func (m *Directory) namedHistories() (out []galera.UUID) {
	if provider.HasHistory(m.State) {
		out = append(out, m.State.UUID)
	}
	out = append(out, m.Log.Histories...)
	if len(out) == 0 && m.Cache != nil && !m.Cache.UUID.IsZero() {
		out = append(out, m.Cache.UUID)
	}
	return out
}

// IsRecoverable reports whether the server itself finds the exact position, though
// it cannot be computed here: it has keys, and knows its own formats.
func (e *Engine) IsRecoverable() bool {
	known := []innodb.Cause{innodb.LogEncrypted, innodb.PageEncrypted, innodb.LogNotApplied, innodb.PreparedUnknown, innodb.TooManyUndoPages}
	return e.Refusal == "" && !slices.ContainsFunc(e.Doubts, func(d Doubt) bool { return !slices.Contains(known, d.Cause()) })
}

// IsEncrypted reports whether only the missing keys keep the position from being exact.
func (e *Engine) IsEncrypted() bool {
	return e.IsRecoverable() && slices.ContainsFunc(e.Doubts, func(d Doubt) bool { return d.Cause() == innodb.LogEncrypted || d.Cause() == innodb.PageEncrypted })
}

// HasNewerLog reports whether the redo log has a format that this program does not know.
func (e *Engine) HasNewerLog() bool { return slices.ContainsFunc(e.Damage, parse.Damage.IsNewer) }

// NeedsServer reports whether the files are intact, and only their server can read the position.
func (e *Engine) NeedsServer() bool { return e.IsEncrypted() || e.IsRecoverable() && e.HasNewerLog() }

func newEngine(r *innodb.Recovery, f *engineFiles) *Engine {
	e := &Engine{
		UUID: r.Position.UUID, Seqno: r.Position.Seqno, From: string(r.From), At: f.span(r.At), Exact: r.Bound == innodb.Exact,
		Clean: r.Log.Clean, Refusal: r.StartError, Beyond: r.Beyond, Prepared: r.Prepared, Settled: r.Settled.Seqno, Mended: r.Mended, Version: r.Log.Creator, Pending: r.Log.Pending,
		Checkpoint: r.Log.Checkpoint, End: r.Log.End, Resized: r.SizeDiffers, UndoErased: r.UndoErased, Commits: new(r.Commits),
	}
	if r.StartError != "" {
		e.Refused = f.span(parse.Span{File: r.StartErrorFile}).File
	}
	printable := r.StartError == "" && len(f.System) > 0
	for _, why := range r.Reasons {
		e.Doubts = append(e.Doubts, Doubt{string(why.Cause), f.span(why.At)})
		e.Broken = e.Broken || why.Cause == innodb.PageUnreadable
		// The server does not notice these, and prints what it finds.
		printable = printable && (why.Cause == innodb.LogDamaged || why.Cause == innodb.PageAhead || why.Cause == innodb.LogMissing)
	}
	if printable {
		e.Printed = r.Position.String()
	}
	for _, d := range r.Damage {
		d.Span = f.span(d.Span)
		e.Damage = append(e.Damage, d)
	}
	return e
}

// span turns the name of a file as the server uses it into its path.
func (f *engineFiles) span(s parse.Span) parse.Span {
	s.File = cmp.Or(f.paths[s.File], s.File)
	return s
}

// openEngine opens the tablespaces and the log that the position depends on.
func (m *Reader) openEngine() (*engineFiles, error) {
	f := &engineFiles{paths: map[string]string{}}
	var errs []error
	add := func(to *[]innodb.File, dir, name string) {
		file, err := f.add(m.FS, path.Join(dir, name), name)
		if err == nil {
			*to = append(*to, file)
		} else if !errors.Is(err, fs.ErrNotExist) {
			errs = append(errs, err)
		}
	}
	system := []string{"ibdata1"}
	if list := m.Layout.Server.DataFilePath.V; len(list) > 0 {
		system = lists.Map(list, func(d optionfile.DataFile) string { return d.Name })
	} else {
		for n := 2; m.Has(m.Layout.SystemFile("ibdata" + strconv.Itoa(n))); n++ {
			system = append(system, "ibdata"+strconv.Itoa(n))
		}
	}
	for _, name := range system {
		add(&f.System, m.Layout.System, path.Base(name))
	}
	if name := m.Layout.DataFile("mysql.ibd"); m.Has(name) {
		add(&f.Dictionary, m.Data, "mysql.ibd")
	}
	for _, name := range m.FilesIn(m.Layout.Undo) {
		if undoFile.MatchString(name) {
			add(&f.Undo, m.Layout.Undo, name)
		}
	}
	for _, name := range m.FilesIn(m.Layout.System) {
		if isDoublewrite(name) {
			add(&f.Doublewrite, m.Layout.System, name)
		}
	}
	if m.hasCopiedLog() {
		add(&f.Log, m.Data, innodb.CopiedLog)
		return f, errors.Join(errs...)
	}
	errs = append(errs, m.addRedo(f, path.Join(m.Layout.Redo, "#innodb_redo")))
	for n := 0; len(f.Log) == n && m.Has(path.Join(m.Layout.Redo, "ib_logfile"+strconv.Itoa(n))); n++ {
		add(&f.Log, m.Layout.Redo, "ib_logfile"+strconv.Itoa(n))
	}
	for _, name := range m.archivedLogs() {
		add(&f.Log, m.Layout.Redo, name)
	}
	return f, errors.Join(errs...)
}

// addRedo adds the files of a redo log since MySQL 8.0.30.
func (m *Reader) addRedo(f *engineFiles, dir string) error {
	names := lists.Where(m.FilesIn(dir), redoFile.MatchString)
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) })
	for _, name := range names {
		file, err := f.add(m.FS, path.Join(dir, name), "#innodb_redo/"+name)
		if err != nil {
			return err
		}
		f.Log = append(f.Log, file)
	}
	return nil
}

// undoFile matches undo tablespaces: undo001 of MariaDB, undo_001 of MySQL 8.
var undoFile = regexp.MustCompile(`^(undo\d{3}|undo_\d{3}|.+\.ibu)$`)

// FilesIn lists the files of one directory, sorted. The caller must not change the list.
func (m *Directory) FilesIn(dir string) []string {
	if m.listings != nil {
		return m.listings[dir]
	}
	return m.listFiles()[dir]
}

// listFiles returns the sorted names in each directory.
func (m *Directory) listFiles() map[string][]string {
	listings := map[string][]string{}
	for name := range m.Sizes {
		parent, base := path.Split(name)
		dir := cmp.Or(strings.TrimSuffix(parent, "/"), ".")
		listings[dir] = append(listings[dir], base)
	}
	for _, names := range listings {
		slices.Sort(names)
	}
	return listings
}

func (f *engineFiles) add(fsys fs.FS, name, shown string) (innodb.File, error) {
	in, err := fsys.Open(name)
	if err != nil {
		return innodb.File{}, err
	}
	f.open = append(f.open, in)
	info, err := in.Stat()
	if err != nil {
		return innodb.File{}, err
	}
	at, ok := in.(io.ReaderAt)
	if !ok || !info.Mode().IsRegular() {
		return innodb.File{}, &fs.PathError{Op: "read", Path: name, Err: errors.ErrUnsupported}
	}
	f.paths[shown] = name
	return innodb.File{Name: shown, At: at, Size: info.Size()}, nil
}

func (f *engineFiles) close() {
	for _, in := range f.open {
		in.Close()
	}
}

// tablespaceExists answers for the data directory; of files elsewhere nobody
// knows. Like the server, it does not accept the file of another tablespace, which a RENAME
// may have given that name (MariaDB storage/innobase/fil/fil0fil.cc fil_ibd_load).
func (m *Reader) tablespaceExists(name string, space uint32) bool {
	if !strings.HasPrefix(name, "./") || m.BehindLink(path.Clean(name)) {
		return true
	}
	file := m.Layout.DataFile(path.Clean(name))
	if !m.Has(file) {
		return false
	}
	s, hasHeader, _ := m.spaceIn(file) // a read error is reported when the dictionary's tables are compared
	return !hasHeader || s.ID == 0 || s.ID == space
}

// RedoFile returns the path of the first file of the redo log.
func (m *Directory) RedoFile() string {
	if m.Layout.Redo == "." {
		return "ib_logfile0"
	}
	return m.Layout.Redo + "/ib_logfile0"
}

// OpenInnoDB opens those of InnoDB's files that can be opened.
func (m *Reader) OpenInnoDB() (files innodb.Files, release func()) {
	f, _ := m.openEngine() // the caller sees which files are missing
	return f.Files, f.close
}
