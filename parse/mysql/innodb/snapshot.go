package innodb

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"path"
	"slices"
	"sync"

	"github.com/lastwrite/lastwrite/parse"
)

// A Snapshot presents the pages of a data directory as crash recovery would leave them. It keeps
// the redo log since the checkpoint in memory, and applies it to each page that is read. It is safe
// for concurrent use. The zero value reads tablespaces as they are.
type Snapshot struct {
	Position Position // of the pages that it presents
	// Unrecovered says why pages may lack committed changes; "" if they do not. The log is then applied only if AppliesRedo is set.
	Unrecovered string
	// NewerFormat tells that the reason is a redo log of a later release, and no damage.
	NewerFormat bool
	// Doubts say why committed changes may be missing, or uncommitted ones be taken for committed.
	Doubts      []string
	AppliesRedo bool // the server crashed, or the backup is not prepared
	LacksUndo   bool // it applies the redo log, but an undo tablespace is missing
	// ListedFiles are the tablespaces that the dictionary names, such as "shop/orders.ibd"; nil if it is not current.
	ListedFiles []string
	// KeyFiles is as in Options. NeedsKey tells that the right one would let the log be applied.
	KeyFiles func() [][]byte
	NeedsKey bool

	pageSize   int
	checkpoint uint64
	end        uint64 // of the log, 0 if it is not known
	redo       map[uint32]map[uint32]*pageRedo
	copies     map[uint32][]pageCopy // doublewrite copies by page number: compression can hide the space id
	spaces     map[uint32]*Tablespace

	segments    []pageID // rollback segments, by the number that a roll pointer has
	uncommitted map[uint64]bool
	emptied     map[uint64]bool // by table ID

	damaged sync.Map // the names for DamagedFiles
}

// OpenSnapshot reads the redo log and finds the open transactions. isPrepared says that a backup tool
// has applied the log, so that none is needed.
func OpenSnapshot(ctx context.Context, files Files, o Options, isPrepared bool) (*Snapshot, error) {
	r := &recovery{Recovery: &Recovery{Position: undefined(), Settled: undefined(), Stored: undefined(), LogSeqno: -1}, files: files, options: o}
	collected := &Snapshot{redo: map[uint32]map[uint32]*pageRedo{}}
	r.collect = collected.addRedo
	if err := r.run(ctx); err != nil {
		return nil, err
	}
	if r.store == nil {
		return r.snapshotWithoutSystem(ctx)
	}
	s := &Snapshot{Position: r.Position, pageSize: r.store.pageSize, spaces: map[uint32]*Tablespace{}, KeyFiles: o.KeyFiles}
	for _, t := range r.Tables {
		s.ListedFiles = append(s.ListedFiles, path.Join(path.Base(path.Dir(t.Name)), path.Base(t.Name))+".ibd")
	}
	if !isPrepared {
		s.Unrecovered = r.whyUnrecovered()
		s.NeedsKey = s.Unrecovered != "" && r.Log.opaque() && r.Log.message != nil
		if i := slices.IndexFunc(r.Damage, func(d parse.Damage) bool { return d.Kind == parse.NewVersion }); i >= 0 {
			s.setNewerFormat(r.Damage[i].File)
		}
	}
	switch {
	case s.Unrecovered != "":
		s.Position = r.Stored
	case !isPrepared:
		s.checkpoint, s.end, s.AppliesRedo = r.Log.Checkpoint, r.Log.End, !r.Log.Clean
	}
	if s.AppliesRedo {
		if r.endsAtDamage() {
			s.Doubts = append(s.Doubts, r.describeGap())
		}
		s.LacksUndo = slices.ContainsFunc(r.Reasons, func(x Reason) bool { return x.Cause == SpaceMissing })
		s.redo = collected.redo
	}
	if err := s.findCopies(r); err != nil {
		return nil, err
	}
	for id, space := range r.store.spaces {
		s.spaces[id] = &Tablespace{spaceFiles: *space, snapshot: s}
	}
	if s.Unrecovered == "" { // stale undo pages would hide committed rows
		s.segments = r.player.rsegs
		s.findUncommitted(r)
	}
	return s, nil
}

// snapshotWithoutSystem applies the redo log to the other tablespaces. No undo log can be found, so uncommitted changes stay.
func (r *recovery) snapshotWithoutSystem(ctx context.Context) (*Snapshot, error) {
	s := &Snapshot{Position: undefined(), Unrecovered: "the system tablespace is missing", pageSize: cmp.Or(r.options.PageSize, 16<<10)}
	s.KeyFiles = r.options.KeyFiles
	isReadable, err := r.openLog(ctx)
	if _, isPhysical := r.Log.version.records.(physical); !isReadable || !isPhysical || r.Log.opaque() {
		return s, err
	}
	s.redo = map[uint32]map[uint32]*pageRedo{}
	r.Log.Confirmed = true
	err = r.follow(ctx, s.addRedo)
	s.checkpoint = r.Log.Checkpoint
	s.end = r.Log.End
	s.AppliesRedo = !r.Log.Clean
	return s, err
}

// setNewerFormat records that the log is not applied because a later release wrote this file of it.
func (s *Snapshot) setNewerFormat(file string) {
	s.NewerFormat = true
	s.Unrecovered = fmt.Sprintf("the format of the redo log (%s) is too new for this version of lastwrite, which does not mean that it is damaged", file)
}

// endsAtDamage reports whether the log went on after its readable part: it has a gap, or its file was cut short.
func (r *recovery) endsAtDamage() bool {
	return r.Beyond != nil || slices.ContainsFunc(r.Reasons, func(x Reason) bool { return x.Cause == LogCut })
}

// describeGap says where the application of a damaged log stops.
func (r *recovery) describeGap() string {
	text := fmt.Sprintf("the redo log was applied up to its damage at LSN %d, where a server stops too: later transactions are missing", r.Log.End)
	if r.Beyond != nil && r.Beyond.Seqno > r.Position.Seqno {
		text += fmt.Sprintf(", at least up to seqno %d", r.Beyond.Seqno)
	}
	if slices.ContainsFunc(r.Reasons, func(x Reason) bool { return x.Cause == PageAhead }) {
		text += "; undo pages are newer than the damage, so rows may have uncommitted changes"
	}
	return text
}

func (r *recovery) whyUnrecovered() string {
	for _, reason := range r.Reasons {
		if r.endsAtDamage() && slices.Contains([]Cause{LogDamaged, LogCut, PageAhead}, reason.Cause) {
			continue // the log is applied up to the damage, and Tablespace.IsAhead tells of newer pages
		}
		// These concern single undo pages, and findUncommitted meets them again.
		if !slices.Contains([]Cause{PageUnreadable, PageEncrypted, SpaceMissing, PreparedUnknown, TooManyUndoPages}, reason.Cause) {
			return fmt.Sprintf("the redo log cannot be applied (%s)", reason.Cause)
		}
	}
	if _, isPhysical := r.Log.version.records.(physical); !isPhysical && !r.Log.Clean {
		return fmt.Sprintf("the server did not shut down cleanly, and only a server can apply a redo log of the format %q", r.Log.Format)
	}
	return ""
}

func (s *Snapshot) findCopies(r *recovery) error {
	r.store.checkpoint = 0 // an older copy can still be the last write of its page
	if err := r.store.readCopies(r.files.Doublewrite); err != nil {
		return err
	}
	s.copies = map[uint32][]pageCopy{}
	for id, copies := range r.store.copies {
		s.copies[id.number] = append(s.copies[id.number], copies...)
	}
	return nil
}

// System returns the system tablespace, nil if there is none.
func (s *Snapshot) System() *Tablespace { return s.spaces[0] }

// A pageRedo holds the records of one page. Each is stored as its kind, with recSame or else the LSN at
// the end of its mini-transaction, then its length and its body.
type pageRedo struct {
	records []byte
	isFresh bool // they begin with the initialization or the release of the page
}

func (s *Snapshot) addRedo(m *mtr) {
	var page *pageRedo
	for rs := (records{rest: m.records}); rs.next(); {
		switch {
		case rs.file:
			if rs.kind == fileDelete { // IMPORT TABLESPACE reuses the id
				delete(s.redo, rs.id.space)
			}
			continue
		case rs.id.isBinlog():
			continue
		case rs.same:
			page.records = append(page.records, rs.kind|recSame)
		default:
			if page = s.redoOf(rs.id); rs.kind == recInit || rs.kind == recFree {
				*page = pageRedo{isFresh: true}
			}
			page.records = binary.AppendUvarint(append(page.records, rs.kind), m.end)
		}
		page.records = append(binary.AppendUvarint(page.records, uint64(len(rs.body))), rs.body...)
	}
}

func (s *Snapshot) redoOf(id pageID) *pageRedo {
	pages := s.redo[id.space]
	if pages == nil {
		pages = map[uint32]*pageRedo{}
		s.redo[id.space] = pages
	}
	page := pages[id.number]
	if page == nil {
		page = &pageRedo{}
		pages[id.number] = page
	}
	return page
}

// apply applies the records after an LSN, and reports whether they fit the page.
func (p *pageRedo) apply(id pageID, page []byte, after uint64) bool {
	return p.applyWith(id, page, after, applyToIndex)
}

func (p *pageRedo) applyWith(id pageID, page []byte, after uint64, editIndex func(page, body []byte) bool) bool {
	t := target{image: &image{id: id, bytes: page}}
	var lsn uint64
	for rest := p.records; len(rest) > 0; {
		r := record{kind: rest[0] &^ recSame, same: rest[0]&recSame != 0}
		if rest = rest[1:]; !r.same {
			end, n := binary.Uvarint(rest)
			lsn, rest, t.last = end, rest[n:], 0
		}
		length, n := binary.Uvarint(rest)
		r.body, rest = rest[n:][:length], rest[n:][length:]
		if lsn > after && (!t.apply(r) || r.changesIndex() && !editIndex(page, r.body)) {
			return false
		}
	}
	return true
}

func (r *record) changesIndex() bool {
	return r.kind == recExtended && r.body[0] != extUndoInit && r.body[0] != extUndoAppend && r.body[0] != extTrimPages
}
