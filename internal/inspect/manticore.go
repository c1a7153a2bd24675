package inspect

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// findManticore knows the files of Manticore Search. Its transaction log and its
// shared memory begin with the same magic number; MariaDB's binary logs may
// have the same name.
func findManticore(name string, head []byte) decoder {
	begins := func(magic string) bool { return bytes.HasPrefix(head, []byte(magic)) }
	switch kind := manticore.KindOf(name); {
	case kind == manticore.ConfigFile, kind == manticore.ConfigNew, kind == manticore.ConfigOld:
		return decodeClusters
	case kind == manticore.BinlogMetaFile, kind == manticore.BinlogMetaNew, begins("SPLI"):
		return decodeLogList
	case kind == manticore.ServerConfFile:
		return decodeServerConf
	case kind == manticore.ServerLogFile:
		return decodeSearchdLog
	case kind == manticore.TableMetaFile && (begins("SPRT") || begins("{")):
		return decodeTableMeta
	case kind == manticore.SharedMemoryFile, begins("SPBL\x01\x00\x00\x00"):
		return decodeSharedMemory
	case begins("SPBL"):
		return decodeTransactionLog
	}
	return nil
}

func decodeClusters(r *reading) {
	c, err := manticore.ReadConfig(r.reader(), r.Name, r.Size)
	if r.failed(err) {
		return
	}
	r.Text, r.Damage = true, c.Damage
	r.is("clusters and tables of Manticore", prose.Count(len(c.Clusters), "cluster"), prose.Count(len(c.Tables), "table"))
	r.factIf(c.Empty, "empty: the server exits, or before 31.0.0 starts with neither clusters nor tables")
	for _, x := range c.Clusters {
		r.line("cluster %s, in %s", x.Name, cmp.Or(x.Path, "the data directory itself"))
		if x.Skipped != "" {
			r.line("  the server skips it: %s", x.Skipped)
		}
		r.line("  nodes %s", cmp.Or(strings.Join(x.Nodes, ", "), "none: this node bootstraps the cluster at startup"))
		r.line("  tables %s", cmp.Or(strings.Join(x.Tables, ", "), "none"))
		for _, o := range x.Options {
			r.line("  option %s = %s", o.Name, cmp.Or(o.Value, "[not shown]"))
		}
		if x.Epoch > 0 {
			r.line("  epoch %d", x.Epoch)
		}
		if x.FilesSeqno > 0 {
			r.line("  files_seqno %d", x.FilesSeqno)
		}
		if x.SelfBootstrap {
			r.line("  bootstraps itself at startup (self_bootstrap_on_startup)")
		}
	}
	for _, t := range c.Tables {
		r.line("table %s, %s, in %s", t.Name, cmp.Or(t.Type, "no type"), cmp.Or(t.Path, "no directory"))
	}
}

func decodeLogList(r *reading) {
	head := r.head(manticore.BinlogMetaMaxSize)
	m := manticore.ParseBinlogMeta(r.Name, head, r.Size)
	r.damaged(m.Damage)
	r.is("list of transaction logs", fmt.Sprintf("version %d", m.Version), prose.Count(len(m.Files), "log"))
	r.factIf(len(m.Files) == 0 && m.Damage == nil, "names no log: a clean stop, nothing is replayed")
	for _, n := range m.Files {
		r.fact("binlog.%0*d", max(int(m.Digits), 3), n)
	}
	r.row(0, r.Size, []Field{{4, "magic", Hex}, {4, "version", Little}, {1, "digits of a number", Little}}, "version %d, numbers of %s", m.Version, prose.Count(int(m.Digits), "digit"))
}

func decodeTransactionLog(r *reading) {
	l, err := manticore.ReadLog(r.reader(), r.At, r.Name, r.Size)
	if r.failed(err) {
		return
	}
	r.damaged(l.Damage)
	r.is("transaction log of Manticore", fmt.Sprintf("version %d", l.Version), prose.Count(l.Transactions, "transaction"), prose.Count(len(l.Tables), "table"))
	r.row(0, r.Size, []Field{{4, "magic", Hex}, {4, "version", Little}}, "version %d, %s in %s", l.Version, prose.Count(l.Transactions, "transaction"), prose.Count(l.Records, "record"))
	switch {
	case l.Closed:
		r.fact("closed by a rotation or a clean stop")
	case l.Stop == manticore.EndOfFile:
		r.fact("not closed: the server was running or crashed, and replays it")
	default:
		r.fact("the replay ends at byte %d: %s", l.End, l.Stop)
	}
	r.logTables(l.Tables)
	if l.BehindCount > 0 {
		r.fact("after the damage, from byte %d: %s that no server replays", l.BehindAt, prose.Count(l.BehindCount, "valid record"))
		r.logTables(l.Behind)
	}
}

func (r *reading) logTables(tables []manticore.LogTable) {
	for _, t := range tables[:min(len(tables), r.Limit)] {
		text := prose.Either(t.Transactions > 0, fmt.Sprintf("%s, %s", prose.Count(t.Transactions, "transaction"), prose.Range("TID", t.First, t.Last)), "no transaction")
		text += prose.If(t.Missing > 0, ", %d missing between them", t.Missing)
		text += prose.If(t.Repeated > 0, ", %d that the server skips", t.Repeated)
		r.fact("table %s: %s", t.Name, text)
	}
}

func decodeTableMeta(r *reading) {
	m, err := manticore.ReadTableMeta(r.reader(), r.Name, r.Size)
	if r.failed(err) {
		return
	}
	r.damaged(m.Damage)
	r.Text = !m.Binary
	saved := "no number of transactions"
	if m.HasTID {
		saved = prose.Either(m.TID < 0, "a table without a log", "saved at TID "+prose.Number(m.TID))
	}
	r.is(prose.Either(m.Percolate, "header of a percolate table", "header of a real-time table"), saved, prose.Count(m.Documents, "document"))
	r.fact("version %d, written %s", m.Version, cmp.Or(m.Created, "at an unknown time"))
	r.fact("%s; later transactions are in the transaction log", saved)
	r.fact("%s of %d bytes, %s", prose.Count(m.Documents, "document"), m.Bytes, prose.Count(len(m.Chunks), "disk chunk"))
}

func decodeSharedMemory(r *reading) {
	head := r.head(manticore.SharedMemoryMaxSize)
	m := manticore.ParseSharedMemory(r.Name, head)
	r.damaged(m.Damage)
	r.is("positions of clusters in shared memory")
	r.fact("the server removes it when it stops cleanly")
	r.row(0, 8, []Field{{4, "magic", Hex}, {4, "version", Little}}, "version %d", m.Version)
	for _, c := range m.Clusters {
		r.Sum = append(r.Sum, fmt.Sprintf("%s at %s:%d", c.Name, c.UUID, c.Seqno))
		r.row(c.Span.Offset, 8, []Field{{8, "seqno", Little}}, "cluster %s: history %s, %s", c.Name, c.UUID, prose.Seqno(c.Seqno))
	}
}

func decodeServerConf(r *reading) {
	c, err := manticore.ReadServerConf(io.LimitReader(r.reader(), manticore.ConfMaxSize), r.Name)
	if r.failed(err) {
		return
	}
	r.Text = true
	r.is("configuration of Manticore", "data_dir "+cmp.Or(c.DataDir.Value, "not set"))
	r.factIf(c.Script, "a script: the server runs it and reads its output, which is not known here")
	r.factIf(!c.Searchd, "no searchd section")
	for _, s := range []struct {
		name string
		manticore.Setting
	}{
		{"data_dir", c.DataDir}, {"binlog_path", c.BinlogPath}, {"binlog_flush", c.BinlogFlush}, {"binlog_common", c.Binlog},
		{"node_address", c.NodeAddress}, {"server_id", c.ServerID}, {"log", c.Log}, {"pid_file", c.PIDFile},
	} {
		if s.Set {
			r.line("%s = %s", s.name, s.Value)
		}
	}
	for _, s := range c.Listen {
		r.line("listen = %s", s.Value)
	}
}

func decodeSearchdLog(r *reading) {
	l, err := manticore.ReadServerLog(r.reader(), r.Name)
	if r.failed(err) {
		return
	}
	r.Text = true
	r.is("log of Manticore", prose.Count(l.Starts, "start"), cmp.Or(l.Version, "version not known"))
	r.factIf(l.Clean, "ends with a clean stop")
	last(r, l.Lines, func(x manticore.LogLine) string { return fmt.Sprintf("%s %s", x.Time, x.Text) })
}
