package ondisk

import (
	"errors"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

// A resolver decides about prepared transactions as a start does: with the
// binary log that was in use, without one by the position itself.
type resolver struct {
	model    *Reader
	position *int64          // of InnoDB without them, once it is known
	asked    bool            // there is no binary log, so the position is needed
	refusal  string          // the server's words when a binary log that it needs is gone
	logged   map[uint64]bool // seqnos near the prepared ones that the binary log holds
	damage   []parse.Damage
	err      error
}

func (r *resolver) resolve(last innodb.LogPosition, p []innodb.Prepared) (committed []bool, known bool) {
	name := r.model.BinlogIndex()
	if name == "" {
		// A log that was not provided may still be on the host, where it decides.
		if !r.model.startsWithoutBinlog(last) {
			return nil, false
		}

		r.asked = true
		if r.position == nil {
			return nil, false
		}
		return innodb.Continuation(*r.position, p), true
	}
	buf, err := fs.ReadFile(r.model.FS, name)
	if err != nil {
		r.err = err
		return nil, false
	}
	index := binlog.ParseIndex(name, buf)
	r.damage = append(r.damage, index.Damage...)
	top := uint64(0)
	for _, t := range p {
		top = max(top, uint64(max(t.Seqno, 0)))
	}
	want := func(xid uint64) bool {
		return xid <= top && top-xid < holeWindow || slices.ContainsFunc(p, func(t innodb.Prepared) bool { return t.Seqno >= 0 && uint64(t.Seqno) == xid })
	}
	logs := map[string]*binlog.File{}
	found := binlog.Recover(index, func(e binlog.Entry) *binlog.File {
		if f, ok := logs[e.Base()]; ok {
			return f
		}
		f, err := r.model.readBinlog(path.Join(r.model.Layout.Binlog, e.Base()), want)
		r.err = errors.Join(r.err, err)
		logs[e.Base()] = f
		return f
	})
	r.damage = append(r.damage, found.Damage...)
	if found.Refused {
		r.refusal = "Binlog file '" + found.Oldest + "' not found in binlog index, needed for recovery. Aborting."
	}
	if found.Encrypted && found.InUse && !found.Refused {
		return r.count(index, logs[found.Newest].Format.Checksum, last, p)
	}
	if !found.Complete() || r.model.isFormerBinlog(index, found.InUse, last) {
		return nil, false
	}
	if found.InUse {
		r.logged = found.XIDs
	}
	for _, t := range p {
		committed = append(committed, found.InUse && found.XIDs[uint64(max(t.Seqno, 0))])
	}
	return committed, true
}

// startsWithoutBinlog reports whether the evidence shows that no binary log decides about the prepared transactions.
// last is the log that InnoDB names with its last commit (MariaDB/server storage/innobase/trx/trx0rseg.cc trx_rseg_update_binlog_offset).
func (m *Directory) startsWithoutBinlog(last innodb.LogPosition) bool {
	server := m.Layout.Server
	if server.LogBinOff.V || m.Backup != nil { // a backup is restored without the logs
		return true
	}

	isOnByDefault := m.Has(m.Layout.DataFile("mysql.ibd")) // MySQL 8
	return len(m.Layout.Options) > 0 && !server.LogBin.Set && !isOnByDefault && last.File == ""
}

// isFormerBinlog reports whether the logs of an index may be left from before log_bin was moved, so that others decide.
func (m *Directory) isFormerBinlog(index binlog.Index, isInUse bool, last innodb.LogPosition) bool {
	// Logs keep their names when binlog_directory is added, so those in the data directory look current.
	isElsewhere := m.Layout.Server.BinlogDirectory.V != "" && m.Layout.Binlog == m.Data
	if m.Layout.Server.LogBin.Set && !isElsewhere {
		return false
	}

	// A crash leaves the current log marked as in use.
	isListed := slices.ContainsFunc(index.Entries, func(e binlog.Entry) bool { return e.Path == last.File })
	return !isInUse || path.IsAbs(last.File) && !m.Layout.Inside(last.File) && !isListed
}

// count tells which prepared transactions an encrypted binary log commits:
// those that it has in the same order after the last commit in InnoDB.
func (r *resolver) count(index binlog.Index, checksum binlog.Checksum, last innodb.LogPosition, p []innodb.Prepared) (committed []bool, known bool) {
	const magic = 4
	n, offset := 0, int64(last.Offset)
	from := slices.IndexFunc(index.Entries, func(e binlog.Entry) bool { return e.Base() == path.Base(last.File) })
	if from < 0 {
		return nil, false
	}
	for _, e := range index.Entries[from:] {
		in, err := r.model.FS.Open(path.Join(r.model.Layout.Binlog, e.Base()))
		if err != nil {
			r.err = err
			return nil, false
		}
		defer in.Close()
		info, err := in.Stat()
		at, ok := in.(io.ReaderAt)
		if err != nil || !ok {
			r.err = err
			return nil, false
		}
		more, err := binlog.CommitsAfter(at, offset, info.Size(), checksum)
		if err != nil {
			r.err = err
			return nil, false
		}
		n, offset = n+more, magic
	}
	committed = make([]bool, len(p))
	for i := range min(n, len(p)) {
		committed[i] = true
	}
	return committed, n <= len(p)
}

// BinlogIndex returns the path of the list of binary logs, "" if there is none.
func (m *Directory) BinlogIndex() string {
	if m.Layout.Server.LogBinOff.V {
		return ""
	}
	if m.Has(m.Layout.Index) {
		return m.Layout.Index
	}
	var out string
	for _, name := range m.FilesIn(m.Layout.Binlog) {
		base, ok := strings.CutSuffix(name, ".index")
		if !ok || strings.Contains(base, "relay") {
			continue
		}
		out = path.Join(m.Layout.Binlog, name)
	}
	return out
}

func (m *Reader) readBinlog(name string, want func(uint64) bool) (*binlog.File, error) {
	in, err := m.FS.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil || !info.Mode().IsRegular() {
		return nil, err
	}
	return binlog.Read(io.Reader(in), nil, name, info.Size(), binlog.Settings{WantXID: want, Options: binlog.Options{Keys: m.keys()}})
}

// holeWindow is how many seqnos below the last prepared one are looked at.
// InnoDB writes its log at least once a second or so.
const holeWindow = 1 << 14

// holes returns the seqnos that a start leaves out: they lie after the
// position of InnoDB without prepared transactions, so they had not ended
// there, and below the one that it is at when it has committed those. Either
// the binary log shows that the node had committed them, or they are prepared
// and not in the binary log. With innodb_flush_log_at_trx_commit=0 or 2, the
// one transaction may be in the redo log and the one before it not.
func (r *resolver) holes(found *innodb.Recovery) []uint64 {
	from, to := found.Settled, found.Position
	if found.Bound != innodb.Exact || from.UUID != to.UUID || from.Seqno < 0 || to.Seqno <= from.Seqno {
		return nil
	}
	var out, committed []uint64
	for _, p := range found.Prepared {
		switch s := uint64(max(p.Seqno, 0)); {
		case p.Committed:
			committed = append(committed, s)
		case p.UUID == to.UUID && p.Seqno > from.Seqno && p.Seqno < to.Seqno:
			out = append(out, s)
		}
	}
	for s := range r.logged {
		if s > uint64(from.Seqno) && s <= uint64(to.Seqno) && !slices.Contains(committed, s) && !slices.Contains(out, s) {
			out = append(out, s)
		}
	}
	slices.Sort(out)
	return out
}

// BinlogFiles returns the binary logs that the index lists and that are there.
func (m *Reader) BinlogFiles() (out []string) {
	index := m.BinlogIndex()
	text, err := fs.ReadFile(m.FS, index)
	if index == "" || err != nil { // the analysis reports an index that cannot be read
		return nil
	}
	for _, e := range binlog.ParseIndex(index, text).Entries {
		if name := path.Join(m.Layout.Binlog, e.Base()); m.Has(name) && !slices.Contains(out, name) {
			out = append(out, name)
		}
	}
	return out
}
