package ondisk

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// scanTables reads the table files whose meaning depends on other files, and adds the results to the evidence.
// A table whose IDs cannot be read gets no Census, and the premises say so.
func (h *Host) scanTables(ctx context.Context, isDeep bool) error {
	changes := h.readChanges(ctx)
	for _, name := range h.TablesWhere(h.TableNames(), (*Table).hasReadableMeta) {
		if err := ctx.Err(); err != nil {
			return err
		}
		t := h.Tables[name]
		if settings := t.Base + ".settings"; h.Sizes[settings] > 0 && h.isInvalidJSON(settings) {
			h.Files[t.Meta.File].DamagedFile = settings
		} else if words := h.truncatedWordFile(t); words != "" {
			h.Files[t.Meta.File].DamagedFile = words
		}
		logged, isDecoded := changes[name]
		if needsCensus := len(h.Logs) > 0 || len(t.DeadChunks) > 0; needsCensus && isDecoded {
			if s := newSimulation(t.Meta, logged); h.readRows(t, s) == nil {
				s.counted = h.countBeforeStart(name)
				h.Files[t.Meta.File].Census = s.census(h.logOrigin(name), len(t.DeadChunks) > 0)
			}
		}
	}
	if isDeep {
		return h.checkChunks(ctx, (*manticore.DiskChunk).FindDamage)
	}
	return h.checkChunks(ctx, (*manticore.DiskChunk).FindTruncation)
}

// truncatedWordFile returns the path of a word file in the table's directory that is shorter than its .meta records, "" if none is.
func (h *Host) truncatedWordFile(t *Table) string {
	var files []manticore.WordFile
	_ = h.withFile(t.Meta.File, func(file *io.SectionReader) (err error) { // the pass over the input has read it
		files, err = manticore.ReadWordFiles(file)
		return err
	})

	for _, file := range files {
		// A file elsewhere is the operator's own, who may have edited it since.
		name := path.Join(path.Dir(t.Base), file.Name)
		if path.Base(file.Name) == file.Name && !h.IsPlain && h.Has(name) && h.Sizes[name] < file.Size {
			return name
		}
	}
	return ""
}

// isInvalidJSON is for a .settings file, which may be empty or missing (src/indexsettings.cpp MutableIndexSettings_c::Load).
func (h *Host) isInvalidJSON(name string) bool {
	const maxSize = 1 << 20
	err := h.withFile(name, func(file *io.SectionReader) error {
		return json.NewDecoder(io.LimitReader(file, maxSize)).Decode(new(any))
	})
	return errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, new(*json.SyntaxError))
}

// readChanges returns the logged transactions of each table of which all could be decoded. It reads each binlog once.
func (h *Host) readChanges(ctx context.Context) map[string][]loggedChange {
	changes := map[string][]loggedChange{}
	wanted := map[*LogFile]map[string]bool{}
	for _, name := range h.TablesWhere(h.TableNames(), func(t *Table) bool { return t.HasChunks() && !t.IsUnlogged() }) {
		changes[name] = nil
		for _, l := range h.Tables[name].Logs {
			if wanted[l.File] == nil {
				wanted[l.File] = map[string]bool{}
			}
			wanted[l.File][name] = true
		}
	}
	for _, l := range lists.Where(h.Logs, func(l *LogFile) bool { return wanted[l] != nil }) {
		add := func(x *manticore.Transaction) error {
			if earlier, ok := changes[x.Table]; ok && wanted[l][x.Table] {
				change, err := manticore.ParseChange(x.Payload)
				changes[x.Table] = append(earlier, loggedChange{change, int64(x.TID)})
				if err != nil {
					delete(changes, x.Table)
				}
			}
			return ctx.Err()
		}
		err := h.withFile(l.Path, func(file *io.SectionReader) error { return manticore.EachTransaction(file, l.Log, add) })
		if err != nil || l.Version < 15 {
			for name := range wanted[l] {
				delete(changes, name)
			}
		}
	}
	return changes
}

func newSimulation(meta *manticore.TableMeta, changes []loggedChange) *simulation {
	s := &simulation{meta: meta, counted: meta.Documents, rows: map[int64]storedRows{}}
	tid := meta.TID
	for _, change := range changes {
		switch {
		case change.tid > tid:
			s.replayed = append(s.replayed, change)
			tid = change.tid
		case change.tid > meta.TID || change.tid < 1:
		case len(s.skipped) > 0 && change.tid == s.skipped[len(s.skipped)-1].tid+1:
			s.skipped = append(s.skipped, change)
		default:
			s.skipped = []loggedChange{change}
		}
		for _, id := range change.Killed {
			s.rows[id] = storedRows{}
		}
	}
	return s
}

// readRows looks the logged documents up in the chunks.
func (h *Host) readRows(t *Table, s *simulation) error {
	rows, dead, ok := h.StoredDocuments(t)
	if !ok {
		return manticore.ErrUndecodable
	}
	s.alive = rows - dead
	if t.hasLiveRAM() {
		s.aliveInRAM = h.Files.At(t.Base + ".ram").RAMChunk.Documents
	}
	if len(s.rows) == 0 {
		return nil
	}
	for _, n := range t.LiveChunks() {
		header := h.chunkHeader(t, n)
		if header.Rows == 0 {
			continue
		}
		deadMap, err := fs.ReadFile(h.FS, t.ChunkBase(n)+".spm")
		if err != nil {
			return err
		}
		err = h.withFile(t.ChunkBase(n)+".spt", func(file *io.SectionReader) error { return header.EachDocument(file, deadMap, s.rowVisitor(false)) })
		if err != nil {
			return err
		}
	}
	if !t.hasLiveRAM() {
		return nil
	}
	return h.withFile(t.Base+".ram", func(file *io.SectionReader) error { return manticore.EachRAMDocument(file, s.rowVisitor(true)) })
}

func (s *simulation) rowVisitor(isRAM bool) manticore.DocumentVisitor {
	return func(id int64, isAlive bool) {
		rows, isLogged := s.rows[id]
		switch {
		case !isLogged:
			return
		case isAlive:
			rows.alive++
			rows.isInRAM, rows.isOnDisk = rows.isInRAM || isRAM, rows.isOnDisk || !isRAM
		default:
			rows.hasDead = true
		}
		s.rows[id] = rows
	}
}

// A chunkCheck returns the extension of a damaged file of a chunk.
type chunkCheck func(*manticore.DiskChunk, map[string]*io.SectionReader) (extension string, err error)

// checkChunks checks the files of all disk chunks that searchd would load.
func (h *Host) checkChunks(ctx context.Context, check chunkCheck) error {
	for _, base := range h.ChunkBases() {
		f := h.Files[base+".sph"]
		if f == nil || f.DiskChunk == nil || !f.DiskChunk.Known || h.UnloadableChunk(base) != nil {
			continue
		}
		extension, err := h.findDamage(base, f.DiskChunk, check)
		if errors.Is(err, fs.ErrNotExist) { // a running server has merged the chunk
			continue
		}
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		if extension != "" {
			f.DamagedFile = base + extension
		}
	}
	return nil
}

func (h *Host) findDamage(base string, header *manticore.DiskChunk, check chunkCheck) (extension string, err error) {
	files := map[string]*io.SectionReader{}
	for _, extension := range slices.Sorted(maps.Keys(header.MinSizes)) {
		file, closer, err := h.open(base + extension)
		if err != nil {
			return "", err
		}
		defer closer.Close()
		files[extension] = file
	}
	return check(header, files)
}

func (h *Host) withFile(name string, read func(*io.SectionReader) error) error {
	file, closer, err := h.open(name)
	if err != nil {
		return err
	}
	defer closer.Close()
	return read(file)
}

func (h *Host) open(name string) (*io.SectionReader, fs.File, error) {
	file, err := h.FS.Open(name)
	if err != nil {
		return nil, nil, err
	}
	at, ok := file.(io.ReaderAt)
	if !ok {
		return nil, nil, errors.Join(&fs.PathError{Op: "seek", Path: name, Err: errors.ErrUnsupported}, file.Close())
	}
	return io.NewSectionReader(at, 0, h.Sizes[name]), file, nil
}
