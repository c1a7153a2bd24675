package inspect

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/logs/serverlog"
)

// findGalera knows the files of MariaDB, MySQL and Galera.
func findGalera(name string, head []byte) decoder {
	n := galera.ParseName(name)
	mark := func(text string) decoder {
		return func(r *reading) {
			r.is("a file that is recognized by its name", text)
			r.fact("%s", text)
		}
	}
	byKind := map[galera.FileKind]decoder{
		galera.KindState: textOf(decodeState), galera.KindStateCopy: textOf(decodeState),
		galera.KindView: textOf(decodeView), galera.KindViewTemporary: textOf(decodeView),
		galera.KindBackupInfo: textOf(decodeBackup), galera.KindBackupCheckpoints: textOf(decodeBackup),
		galera.KindTransferInfo: textOf(decodeTransfer), galera.KindCache: decodeCache,
		galera.KindErrorLog: decodeServerLog, galera.KindRecoveryLog: decodeServerLog,
		galera.KindSystemTablespace: decodeTablespace, galera.KindUndoTablespace: decodeTablespace, galera.KindRedoLog: decodeRedo,
		galera.KindBinlogIndex: textOf(decodeBinlogIndex), galera.KindCoordinatorLog: decodeCoordinatorLog,
		galera.KindPage:            mark("gcache overflow page, left by a crash; the server does not read it at startup"),
		galera.KindTransferRunning: mark("an SST into this directory never finished: the data is incomplete"),
		galera.KindFailedWriteSet:  mark(fmt.Sprintf("write set %d, which this node could not apply; its rows are not shown", n.Seqno)),
		galera.KindTemporary:       mark("temporary tablespace, recreated at every start"),
		galera.KindDDLLog:          mark("the server's log of schema changes in progress; it has no position"),
	}
	if d := byKind[n.Kind]; d != nil {
		return d
	}
	for _, x := range []struct {
		begins, ends string // "" for any
		read         decoder
	}{
		{begins: "\xfebin", read: decodeBinlog}, {begins: "\xfdbin", read: decodeBinlog},
		{begins: "# GALERA saved state", read: textOf(decodeState)}, {begins: "my_uuid:", read: textOf(decodeView)},
		{ends: ".ibd", read: decodeTablespace}, {ends: ".ibu", read: decodeTablespace},
		{ends: ".cnf", read: textOf(decodeOptions)}, {ends: ".cnf.bak", read: textOf(decodeOptions)}, {ends: "my.ini", read: textOf(decodeOptions)},
		{begins: "Phys", read: decodeRedo}, {begins: "PHYS", read: decodeRedo},
	} {
		if bytes.HasPrefix(head, []byte(x.begins)) && strings.HasSuffix(name, x.ends) {
			return x.read
		}
	}
	if bytes.HasPrefix(head, []byte("Version: ")) && bytes.Contains(head, []byte("\nGID: ")) {
		return decodeCache
	}
	return nil
}

func decodeState(r *reading, text []byte) {
	s := galera.ParseState(r.Name, text, r.Size)
	r.Damage = s.Damage
	safe := prose.Either(s.SafeToBootstrap, "safe_to_bootstrap 1", "safe_to_bootstrap 0")
	r.is("Galera state", s.String(), safe)
	r.factIf(r.Size == 0, "empty: the node never finished a state transfer")
	r.fact("the provider reads history (state UUID) %s%s, %s, %s", s.UUID, born(s.UUID), prose.Seqno(s.Seqno), safe)
	r.factIf(s.Seqno < 0, "seqno -1: the server was running or crashed")
	for _, f := range []struct {
		name string
		galera.Field
	}{{"version", s.VersionField}, {"uuid", s.UUIDField}, {"seqno", s.SeqnoField}, {"safe_to_bootstrap", s.SafeField}, {"cert_index", s.CertIndexField}} {
		if f.Present {
			r.line("%s: %s (byte %d)", f.name, cmp.Or(f.Raw, "nothing"), f.Offset)
		} else if f.name != "cert_index" {
			r.line("%s: no such line; the default applies", f.name)
		}
	}
}

// born is the time at which a UUID was made, if it tells.
func born(u galera.UUID) string {
	t, ok := u.Time()
	if !ok || u.IsZero() {
		return ""
	}
	return ", created " + t.UTC().Format("2006-01-02 15:04:05 UTC")
}

func decodeView(r *reading, text []byte) {
	v := galera.ParseView(r.Name, text, r.Size)
	r.Damage = v.Damage
	r.is("last primary view", fmt.Sprintf("view %d", v.Seq), prose.Count(len(v.Members), "member"))
	r.fact("this process %s%s", v.MyUUID, born(v.MyUUID))
	r.fact("view %s %s %d", v.Type, v.Representative, v.Seq)
	r.factIf(v.Bootstrap, "forced Primary with pc.bootstrap")
	r.factIf(!v.Complete, "the file is not complete")
	for _, m := range v.Members {
		r.line("member %s, segment %d%s", m.UUID, m.Segment, born(m.UUID))
	}
}

func decodeTransfer(r *reading, text []byte) {
	t := galera.ParseTransferInfo(r.Name, text)
	r.Damage = t.Damage
	r.is("position of a backup or state transfer", fmt.Sprintf("%s:%d", t.UUID, t.Seqno))
	r.fact("position %s:%d: the data is at least this recent", t.UUID, t.Seqno)
	r.factIf(t.GTID != "", "server GTID %s", t.GTID)
	r.factIf(t.Bypass, "only the position was sent; an IST followed")
}

func decodeBackup(r *reading, text []byte) {
	b := galera.ParseBackupInfo(r.Name, text)
	r.Damage = b.Damage
	r.is("record of a backup tool", prose.Count(len(b.Fields), "line"))
	for _, f := range b.Fields {
		r.line("%s = %s", f.Field, cmp.Or(f.Raw, "[not shown]"))
	}
}

func decodeCache(r *reading) {
	c, err := galera.ReadCache(r.At, r.Name, r.Size)
	if r.failed(err) {
		return
	}
	r.Damage = c.Damage
	usable := prose.Either(c.Outcome == galera.Recovered, "usable "+prose.Range("seqno", c.First, c.Last), c.Outcome.String())
	r.is("write-set cache", "history "+c.Preamble.GID.String(), usable, prose.Count(c.Buffers, "buffer"))
	closed := prose.Either(c.Preamble.Synced, "closed cleanly", "not closed: the process was killed or crashed")
	r.fact("version %d, history %s, layout of %s, %s", c.Preamble.Version, c.Preamble.GID, c.Layout, closed)
	r.fact("the provider reports: %s", c.Outcome)
	r.factIf(c.Outcome == galera.Recovered, "usable for IST: %s, %s", prose.Range("seqno", c.First, c.Last), prose.Size(max(c.Index.Bytes(c.First, c.Last), 0)))
	for _, s := range c.Segments {
		r.fact("%s at bytes %d to %d", prose.Count(s.Buffers, "buffer"), s.Start, s.End)
	}
	for i := range min(len(c.Changes), r.Limit) { // the newest first
		v := c.Changes[len(c.Changes)-1-i]
		var members []string
		for _, m := range v.Members {
			members = append(members, strings.TrimSpace(fmt.Sprintf("%s %s %s", m.Name, m.Incoming, m.State)))
		}
		r.fact("view %s:%d, configuration %d: %s", v.Group, v.Seqno, v.ConfID, strings.Join(members, ", "))
	}
	r.buffers(&c.Index, c.Layout)
}

// buffers adds the ordered buffers, the newest first. What they carry is row
// data (galera gcache/src/gcache_bh.hpp BufferHeader).
func (r *reading) buffers(x *galera.Index, l galera.Layout) {
	fields := []Field{{8, "seqno_g", Little}, {8, "", Hidden}, {4, "size", Little}, {2, "flags", Hex}, {1, "store", Little}, {1, "type", Little}}
	if l == galera.Galera3 {
		fields = []Field{{8, "seqno_g", Little}, {8, "seqno_d", Little}, {8, "size", Little}, {8, "", Hidden}, {4, "flags", Hex}, {4, "store", Little}}
	}
	n := x.Len()
	for i := range min(n, r.Limit) {
		e := x.At(n - 1 - i)
		what := prose.Either(e.TOI(), "schema change", e.Type().String())
		if u, ok := x.Source(e); ok {
			what += " of " + u.String()
		}
		what += prose.If(e.Skipped(), ", not applied on any node")
		what += prose.If(e.Damaged(), ", DAMAGED")
		r.row(e.Offset(), int64(e.Size), fields, "%s at byte %d: %s, %d bytes, digest %016x", prose.Seqno(e.Seqno), e.Offset(), what, e.Size, e.Digest)
	}
	r.More = int64(n - len(r.Rows))
}

func decodeServerLog(r *reading) {
	l, err := serverlog.Read(r.reader(), r.Name)
	if r.failed(err) {
		return
	}
	r.Text, r.Damage = true, l.Damage
	r.is("server log", prose.Count(l.Lines, "line"), prose.Count(l.Matched, "known event"))
	last(r, l.All(), logEvent)
}

// logEvent is an event without the line that it was read from.
func logEvent(e serverlog.Event) string {
	out := fmt.Sprintf("line %d: %s", e.Line, e.Kind)
	if !e.Time.IsZero() {
		out = e.Time.Format("2006-01-02 15:04:05 ") + out
	}
	out += prose.If(e.Position.Set, " %s:%d", e.Position.UUID, e.Position.Seqno)
	if e.From != "" || e.To != "" {
		out += " " + e.From + " to " + e.To
	}
	for _, text := range []string{e.Name, e.Code, e.Text} {
		out += prose.If(text != "", " %s", text)
	}
	return out
}
