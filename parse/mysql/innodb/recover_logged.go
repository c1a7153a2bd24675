package innodb

import (
	"bytes"
	"context"
	"maps"
	"slices"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// logged takes the position out of headers of rollback segments that are
// encrypted or damaged, as far as the log wrote it there. A commit writes its
// whole XID, but for the first bytes that are there already. What the log
// did not write is from before the checkpoint, and so older than what it did.
func (r *recovery) logged(segments []*image) {
	for _, i := range segments {
		if i.known&knownSeqno != knownSeqno {
			continue
		}
		at := rsegXID(len(i.bytes))
		p := xidPosition(i.bytes[at:])
		r.LogSeqno = max(r.LogSeqno, p.Seqno)
		if i.known&knownAll>>24 != knownAll>>24 {
			p.GTID = ServerGTID{}
		}
		if u, ok := r.history(i, p.UUID); ok {
			p.UUID = u
			r.offer(p, i, at)
			r.newest = max(r.newest, i.marked)
		}
	}
	for _, i := range segments {
		if i.sealed && (r.newest == 0 || i.marked > r.newest) {
			r.reason(PageEncrypted, parse.Span{File: i.file, Offset: i.at, Length: int64(len(i.bytes)), Field: pageField(i.id.number)})
		}
	}
}

// history completes a UUID of which the log wrote the last bytes or none: what
// is there already is that of a readable segment, or of an XID that the log
// wrote to an undo log. Other files are asked last, and have to agree.
func (r *recovery) history(i *image, u galera.UUID) (galera.UUID, bool) {
	unknown := 0
	for unknown < len(u) && i.known>>unknown&1 == 0 {
		unknown++
	}
	fits := func(c galera.UUID) bool { return !c.IsZero() && bytes.Equal(c[unknown:], u[unknown:]) }
	if unknown == 0 || fits(r.Position.UUID) {
		copy(u[:unknown], r.Position.UUID[:])
		return u, true
	}
	for _, id := range slices.SortedFunc(maps.Keys(r.player.taken), pageID.compare) {
		if p, _, ok := preparedXID(r.player.peek(id).bytes); ok && fits(p.UUID) {
			return p.UUID, true
		}
	}
	found := slices.DeleteFunc(slices.Clone(r.options.Histories), func(c galera.UUID) bool { return !fits(c) })
	if len(found) == 0 || slices.ContainsFunc(found, func(c galera.UUID) bool { return c != found[0] }) {
		return u, false
	}
	return found[0], true
}

// takesUndo reports whether a record gives the state active or prepared to an
// undo log: trx0undo.cc trx_undo_header_create and trx_undo_set_state_at_prepare
// write the state first, and of its two bytes the one that changes.
func (r record) takesUndo() bool {
	const active = 1
	if r.kind != recWrite || len(r.body) < 2 || r.body[0] != undoState+1 {
		return false
	}
	return r.body[1] == active || r.body[1] == undoPrepared
}

// LoggedFiles returns the ID of each tablespace that a redo log creates, renames or changes, by its last name, such as "shop/orders.ibd".
// The first page of a new file may still be empty. The result is nil if the log is encrypted, or of a format that only a server can apply.
func LoggedFiles(ctx context.Context, log []File) (map[string]uint32, error) {
	r := &recovery{Recovery: &Recovery{}, files: Files{Log: log}}
	if readable, err := r.openLog(ctx); err != nil || !readable {
		return nil, err
	}
	if _, isPhysical := r.Log.version.records.(physical); !isPhysical {
		return nil, nil
	}

	ids := map[string]uint32{}
	r.Log.Confirmed = true
	err := r.follow(ctx, func(m *mtr) {
		for rs := (records{rest: m.records}); rs.next(); {
			if !rs.file || rs.kind == fileCheckpoint {
				continue
			}

			name, renamed, _ := bytes.Cut(rs.body, []byte{0})
			delete(ids, tableOfFile(string(name))+".ibd")
			if rs.kind == fileRename {
				name = renamed
			}
			if rs.kind != fileDelete {
				ids[tableOfFile(string(name))+".ibd"] = rs.id.space
			}
		}
	})
	return ids, err
}
