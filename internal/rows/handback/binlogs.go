package handback

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
)

// A binary log numbers only transactions: the XID of each is its seqno. Schema changes get
// the seqnos between them. Nothing in the log names the history, and a server that runs
// without Galera writes other XIDs, so a log is used only as far as a cache or the position
// of the node confirms it.

// A logged is a range of seqnos that the binary logs explain: one transaction, or none.
type logged struct {
	first, last int64
	part        part // without a file: the log has no event for these seqnos
}

// A group is the events of one transaction or statement.
type group struct {
	part     part
	xid      int64 // 0 if it has none
	alone    bool  // one statement
	serverID uint32
}

// fromBinlogs replaces the gap r by what the binary logs hold at its start, or shortens it.
func (h *history) fromBinlogs(ctx context.Context, r *record, from int64) error {
	if !h.logsRead {
		defer func(was bool) { h.onlyStatements = was }(h.onlyStatements)
		h.logsRead, h.onlyStatements = true, false // rows confirm the history of a log
		if err := h.readBinlogs(ctx, from); err != nil {
			return err
		}
	}
	i, _ := slices.BinarySearchFunc(h.logged, r.first, func(l logged, seqno int64) int { return cmp.Compare(l.last, seqno) })
	switch {
	case i == len(h.logged):
	case h.logged[i].first > r.first:
		r.last = min(r.last, h.logged[i].first-1)
	case h.logged[i].part.file == nil:
		r.kind, r.last = notLogged, min(r.last, h.logged[i].last)
	default:
		r.kind, r.last, r.transaction = applied, r.first, &transaction{seqno: r.first, parts: []part{h.logged[i].part}}
	}
	return nil
}

// readBinlogs reads the logs of the node from the newest back to the seqno from.
func (h *history) readBinlogs(ctx context.Context, from int64) error {
	var run []group // of one run of the server: its logs are linked by rotate events
	newest := true
	finish := func() error {
		if !slices.ContainsFunc(run, func(g group) bool { return g.xid > 0 }) {
			return nil
		}
		err := h.addRun(run, from, newest)
		run, newest = nil, false
		return err
	}
	for _, name := range slices.Backward(h.node.Binlogs) {
		f, err := h.files.open(h.node, name)
		if errors.Is(err, fs.ErrNotExist) { // a running server has purged it; the gap remains
			break
		} else if err != nil {
			return err
		}
		groups, rotated, err := h.groupsIn(ctx, f)
		if err == nil && !rotated {
			err = finish()
			run = nil
		}
		if err != nil {
			return err
		}
		run = append(groups, run...)
		if slices.ContainsFunc(groups, func(g group) bool { return g.xid > 0 && g.xid < from }) {
			break
		}
	}
	err := finish()
	slices.SortStableFunc(h.logged, func(a, b logged) int { return cmp.Compare(a.first, b.first) })
	return err
}

// groupsIn returns the complete groups of a log, and whether the next log continues it.
func (h *history) groupsIn(ctx context.Context, f *file) (groups []group, rotated bool, err error) {
	r := binlog.NewReader(io.NewSectionReader(f.r, 0, f.size), f.label, f.size, binlog.Options{KeepsWhole: binlog.IsPacked})
	var g binlog.Grouper
	add := func(e *binlog.Event) bool {
		if rotated = e.Type == binlog.RotateType; g.Add(e) {
			x := &g.Current
			events := part{file: f, Offset: x.Start, Length: x.End - x.Start, checksums: r.Checksum == binlog.CRC32}
			groups = append(groups, group{part: events, xid: int64(x.XID), alone: x.IsStatement, serverID: x.ServerID})
		}
		return true
	}
	var unpacker binlog.Unpacker
	for r.Next() && ctx.Err() == nil {
		unpacker.Add(&r.Event, add)
	}

	switch {
	case r.Encrypted:
		h.notes = append(h.notes, f.label+" is encrypted and was not used.")
	case r.Damage != nil:
		h.notes = append(h.notes, f.label+" is damaged or truncated, and was used up to that point.")
	}
	return groups, rotated && r.Damage == nil, cmp.Or(context.Cause(ctx), r.Err())
}

// addRun numbers the groups of one run of the server.
func (h *history) addRun(run []group, from int64, newest bool) error {
	last, err := h.confirmed(run, newest)
	if err != nil {
		return err
	}
	if last == 0 {
		h.notes = append(h.notes, run[0].part.file.label+" was not used: no cache confirms that it is of this history.")
		return nil
	}
	// With transactions of other servers the log has all of them: log_slave_updates is on.
	complete := slices.ContainsFunc(run, func(g group) bool { return g.serverID != run[0].serverID })
	var previous int64
	var between []group
	for _, g := range run {
		if g.xid == 0 {
			between = append(between, g)
			continue
		}
		if g.xid > last {
			break
		}
		if previous > 0 {
			h.addBetween(between, previous+1, g.xid-1, from, complete)
		}
		if g.xid >= from {
			h.logged = append(h.logged, logged{g.xid, g.xid, g.part})
		}
		previous, between = g.xid, nil
	}
	if newest && h.node.HasPosition {
		h.addBetween(between, previous+1, h.node.Lower, from, complete)
	}
	return nil
}

// addBetween assigns the seqnos first to last, which are between two transactions, to the
// statements there. They stay a gap where that is ambiguous.
func (h *history) addBetween(statements []group, first, last, from int64, complete bool) {
	spare := last - first + 1 - int64(len(statements))
	// With spare seqnos the numbers of the statements are not known, only their order.
	orderSuffices := len(statements) == 0 || first >= from && h.nextCached(first) > last
	switch {
	case last < from, spare < 0, slices.ContainsFunc(statements, func(g group) bool { return !g.alone }):
		return
	case spare > 0 && !(complete && orderSuffices):
		return
	}
	for _, g := range statements {
		h.logged = append(h.logged, logged{first, first, g.part})
		first++
	}
	if spare > 0 {
		h.logged = append(h.logged, logged{first: first, last: last})
	}
}

// confirmed returns the XID up to which a run is known to be of the history, 0 if it is not.
// What an earlier run has after its last confirmed transaction, an SST may have replaced.
func (h *history) confirmed(run []group, newest bool) (int64, error) {
	var last int64
	for _, g := range run {
		if g.xid != 0 && g.xid <= last {
			return 0, nil
		}
		last = max(last, g.xid)
	}
	for _, g := range slices.Backward(run) {
		c, e := h.find(g.xid)
		if c == nil {
			continue
		}
		var r record
		streams := &streams{history: h, open: map[streamID]*stream{}, next: g.xid}
		if err := streams.take(&r, c, e); isDamage(err) || r.kind == gap && err == nil {
			continue
		} else if err != nil || r.transaction == nil {
			return 0, err
		}
		cached, errCached := h.decoder.digest(r.transaction)
		inLog, errLog := h.decoder.digest(&transaction{parts: []part{g.part}})
		switch err := cmp.Or(errCached, errLog); {
		case isDamage(err):
			continue
		case err != nil || cached != inLog:
			return 0, err
		case newest:
			return last, nil
		}
		return g.xid, nil
	}
	// A clean shutdown adds one view change.
	if n := h.node; newest && n.HasPosition && last >= n.Lower-1 && last <= n.Upper {
		return last, nil
	}
	return 0, nil
}
