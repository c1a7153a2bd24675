package innodb

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
)

// A recovery is one call of Recover, in the order of a start (MariaDB
// storage/innobase/srv/srv0start.cc srv_start).
type recovery struct {
	*Recovery
	files   Files
	options Options
	ring    ring
	window  []byte
	store   *storage
	player  *player
	scan    scanner    // at the end of the log
	collect func(*mtr) // if not nil, it sees the mini-transactions of a log that a Snapshot can apply

	made      int64  // bytes of files that a server makes because they are not there
	undoStart uint32 // id of the first undo tablespace that a server opens, 0: none
	last      LogPosition
	newest    uint64 // LSN at which the log wrote an XID last, 0: it wrote none
}

func (r *recovery) run(ctx context.Context) error {
	if !r.makeAbsent() {
		return r.withoutSystem()
	}
	readable, err := r.openLog(ctx)
	if err != nil {
		return err
	}
	if err := r.openSpaces(); err != nil {
		return err
	}
	pages, err := newPages(r.store)
	if err != nil {
		return err
	}
	var open map[uint32]bool
	open, r.undoStart = r.openUndo()
	files := &fileRecords{undo: open, exists: r.options.Exists, named: map[uint32]*named{}, needsCreated: r.isMariaDB105()}
	files.deferred = map[string]*named{}
	files.holders = map[string]*named{}
	if _, isPhysical := r.Log.version.records.(physical); isPhysical {
		files.stat = r.options.Stat
	}
	if len(r.files.Dictionary) > 0 || r.Log.File == CopiedLog { // see missingFile
		files.exists = nil
	}
	r.player = &player{pages: pages, files: files, made: r.options.Made, past: new(past)}
	r.Stored = r.stored()
	if readable && !r.Log.opaque() {
		if err := errors.Join(r.readPast(ctx), r.watchDictionary()); err != nil {
			return err
		}
	}
	if readable {
		if err := r.apply(ctx); err != nil {
			return err
		}
	}
	r.judge()
	if pages.err != nil {
		return pages.err
	}
	if r.Log.Clean || readable && !r.Log.opaque() && r.Log.Confirmed {
		if r.Tables, err = r.tables(); err != nil {
			return err
		}
		if err := r.findVacated(ctx); err != nil {
			return err
		}
		r.Unreplaced = files.unreplaced()
		r.Begun = files.begun()
		r.refuseFor(r.missingFile())
	}
	if r.Log.Stop != StopNone && !r.Log.Clean {
		return r.lookBeyond(ctx)
	}
	return nil
}

// openLog reads the headers of the log. It reports whether the records of the
// log can be followed.
func (r *recovery) openLog(ctx context.Context) (bool, error) {
	l, g, damage, message, err := readLog(r.files.Log)
	if err != nil {
		return false, fmt.Errorf("read %s: %w", l.File, err)
	}
	if l.Encrypted && l.message != nil && damage == nil && r.options.LogKeys != nil {
		unlock := l.unlock
		if g.isLinear {
			unlock = l.unlockArchive
		}
		if err := unlock(ctx, g, r.options.LogKeys()); err != nil {
			return false, err
		}
	}
	r.Log, r.ring = l, g
	if damage != nil {
		r.Damage = append(r.Damage, *damage)
	}

	// Only an older release would refuse this log.
	if damage != nil && damage.IsNewer() {
		r.reason(LogNotApplied, damage.Span)
		return false, nil
	}

	r.refuse(l.File, message)
	at := parse.Span{File: l.File}
	switch {
	case l.Files == 0 && r.options.IsPrepared:
		r.Log.Clean = true
	case l.Files == 0:
		r.reason(LogMissing, at)
		if !r.options.makesLog() {
			r.refuse("ib_logfile0", "InnoDB: File ./ib_logfile0 was not found")
		}
	case damage != nil:
		r.reason(LogUnreadable, damage.Span)
	case l.version.records == nil:
		if !l.Clean {
			r.reason(LogNotApplied, at)
		}
	case l.opaque() && (l.version.framing != unframed || g.isLinear):
		r.reason(LogEncrypted, at)
	default:
		return true, nil
	}
	return false, nil
}

// makesLog reports whether the server makes a new log if there is none, and
// goes on with the pages as they are (MariaDB 10.5 storage/innobase/srv/srv0start.cc
// srv_start; 10.8 and later refuse).
func (o Options) makesLog() bool {
	return o.Release != [2]int{} && slices.Compare(o.Release[:], []int{10, 8}) < 0
}

// isMariaDB105 goes by the creator of the log if nothing else tells the release.
func (r *recovery) isMariaDB105() bool {
	if r.options.Release == [2]int{} {
		return strings.HasPrefix(r.Log.Creator, "MariaDB 10.5.")
	}
	return r.options.Release == [2]int{10, 5}
}

// apply applies the log.
func (r *recovery) apply(ctx context.Context) error {
	p := r.player
	p.opaque = r.Log.opaque()
	p.records = r.Log.version.records
	_, named := p.records.(physical)
	p.files.unnamed = !named
	if r.Log.Confirmed = !named; named {
		if err := r.confirm(); err != nil {
			return err
		}
	}
	if err := r.follow(ctx, r.play); err != nil {
		return err
	}
	r.Log.Encrypted = r.Log.Encrypted || r.Log.Stop == StopEncrypted
	at := r.logSpan(r.Log.End)
	if r.scan.cut() {
		r.reason(LogCut, at)
	}
	switch {
	case !r.Log.Confirmed || r.Log.End < p.files.confirmedAt:
		r.reason(LogIncomplete, at)
		if r.Log.Confirmed && r.Log.Format != Format105 { // 10.5 to 10.7 do not compare the two, and start at the damage
			r.refuse(r.Log.File, fmt.Sprintf("InnoDB: The log was only scanned up to %d, while the current LSN at the time of the latest checkpoint %d was %d!",
				r.Log.End, r.Log.Checkpoint, p.files.confirmedAt))
		}
	case r.Log.opaque() && !r.Log.Clean:
		r.reason(LogEncrypted, at)
	}
	if p.malformed != 0 {
		r.reason(LogMalformed, at)
		r.refuse(r.Log.File, fmt.Sprintf("InnoDB: Malformed log record at LSN %d; set innodb_force_recovery=1 to ignore.", p.malformed))
	}
	r.refuseFor(p.files.missing())
	if named && r.options.Stat != nil {
		r.Conflicts = p.files.conflicts(r.options.Stat)
	}
	return nil
}

// play applies a mini-transaction, and notes the position if it has a file operation.
func (r *recovery) play(m *mtr) {
	before := r.player.files.operations
	r.player.play(m)
	if _, isPhysical := r.player.records.(physical); r.collect != nil && isPhysical && !r.player.opaque && r.player.malformed == 0 {
		r.collect(m)
	}
	if r.player.files.operations != before {
		seqno := r.stored().Seqno
		r.LastFileOperation = &seqno
	}
}

// follow goes through the log from the checkpoint to its end.
func (r *recovery) follow(ctx context.Context, each func(*mtr)) error {
	r.scan = r.scanner(r.Log.Checkpoint)
	only := true // nothing but the record of the checkpoint so far
	for n := 0; ; n++ {
		if n&0xfff == 0 {
			if err := ctx.Err(); err != nil {
				return err
			}
		}
		m, ok, err := r.scan.next()
		if err != nil {
			return err
		}
		if !ok {
			break
		}
		if m.end <= r.Log.Checkpoint {
			continue
		}
		r.Log.Mtrs++
		r.Log.Bytes = int64(m.end - r.Log.Checkpoint)
		if only && (m.start < r.Log.CheckpointEnd || !r.Log.version.records.isCheckpoint(m)) {
			only = false
		}
		each(m)
	}
	r.Log.End, r.Log.Stop = r.scan.stop()
	r.Log.End = max(r.Log.End, r.Log.Checkpoint) // in logs of blocks it begins in front of the checkpoint
	r.Log.Clean = only && r.Log.Confirmed
	return nil
}

// ReadLog follows a redo log alone, whatever the tablespaces hold. each gets
// the records of every whole mini-transaction after the checkpoint; they are
// valid until it returns. refusal is what a start says to the files, "" if it
// takes them; the damage is what keeps the log from being followed.
func ReadLog(ctx context.Context, files []File, each func(records []byte)) (l Log, refusal string, damage []parse.Damage, err error) {
	r := &recovery{Recovery: &Recovery{}, files: Files{Log: files}}
	readable, err := r.openLog(ctx)
	if err != nil || !readable {
		return r.Log, r.StartError, r.Damage, err
	}
	r.Log.Confirmed = true
	err = r.follow(ctx, func(m *mtr) { each(m.records) })
	return r.Log, r.StartError, r.Damage, err
}

// logSpan is the place of an LSN in the log.
func (r *recovery) logSpan(lsn uint64) parse.Span {
	f, offset, _ := r.ring.locate(lsn)
	return parse.Span{File: f.Name, Offset: offset, Field: "redo"}
}

// scanner returns a scanner from lsn on. It shares its memory with those that
// were returned before.
func (r *recovery) scanner(lsn uint64) scanner {
	if r.Log.version.framing == unframed {
		return newPhysScanner(r.ring, r.Log, lsn, r.windowMemory())
	}
	return newBlockScanner(r.ring, r.Log, lsn, r.windowMemory())
}

// windowMemory returns the buffer that all scanners share.
func (r *recovery) windowMemory() []byte {
	if r.window == nil {
		r.window = make([]byte, windowLength(r.ring))
	}
	return r.window
}

// namesCheckpoint reports whether an encrypted mini-transaction has the record
// of a checkpoint. Types and lengths are not encrypted, the LSN is (MariaDB
// storage/innobase/log/log0crypt.cc log_decrypt_mtr).
func namesCheckpoint(m *mtr) bool {
	for b := m.records; len(b) > 0; {
		if b[0]&^recLength == fileCheckpoint {
			return true
		}
		size, _ := recordSize(b)
		if b[0]&recSame == 0 || size == 0 || size > len(b) {
			return false
		}
		b = b[size:]
	}
	return false
}

// confirm looks for the record of the checkpoint, in front of which the names
// of changed files may be (MariaDB storage/innobase/log/log0recv.cc
// recv_scan_log). In a log of blocks it may be anywhere, and it is missing
// if the log ends at the checkpoint, as that of a server does which was shut
// down (recv_recovery_from_checkpoint_start).
func (r *recovery) confirm() error {
	s := r.scanner(r.Log.CheckpointEnd)
	p := r.player
	for {
		m, ok, err := s.next()
		if err != nil {
			return err
		}
		if !ok {
			break
		}
		if p.opaque && namesCheckpoint(m) {
			r.Log.Confirmed, p.files.confirmedAt = true, m.end
			return nil
		}
		rs := records{rest: m.records}
		for rs.next() {
			rec := rs.record
			if lsn, ok := checkpointAt(rec); ok && lsn == r.Log.Checkpoint {
				r.Log.Confirmed, p.files.confirmedAt = true, m.end
				return nil
			}
			if rec.file && !p.opaque {
				p.files.operation(rec)
			}
		}
		if r.Log.Format == Format105 {
			continue
		}
		if first := m.records[0] &^ recLength; first != fileCheckpoint && first != fileModify {
			break
		}
	}
	switch end, _ := s.stop(); {
	case r.Log.Format != Format105:
		r.refuse(r.Log.File, fmt.Sprintf("InnoDB: Missing FILE_CHECKPOINT(%d) at %d", r.Log.Checkpoint, end))
	case end == r.Log.Checkpoint:
		r.Log.Confirmed = true
	default:
		r.refuse(r.Log.File, fmt.Sprintf("InnoDB: Missing FILE_CHECKPOINT at %d between the checkpoint %d and the end %d.", r.Log.CheckpointEnd, r.Log.Checkpoint, end))
	}
	return nil
}
