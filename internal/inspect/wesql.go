package inspect

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// findWesql knows the files of WeSQL. Its consensus log begins as a binary log
// of MySQL does, the slices of one in an archive with anything.
func findWesql(name string, head []byte) decoder {
	if s, ok := wesql.ParseSliceName(name); ok {
		return func(r *reading) { r.consensus(max(0, s.End-r.Size)) }
	}
	if _, ok := wesql.ParseIndexName(name); ok {
		return textOf(decodeArchiveIndex)
	}
	if _, ok := wesql.ParseSnapshotIndexName(name); ok {
		return textOf(decodeSnapshotIndex)
	}
	if d := map[string]decoder{
		"auto.cnf": textOf(decodeAutoConf), "cluster_info": textOf(decodeClusterInfo), "mysql.ibd": decodeSystemTables,
	}[name]; d != nil {
		return d
	}
	if bytes.HasPrefix(head, []byte("\xfebin")) {
		l, err := wesql.ReadLog(bytes.NewReader(head), nil, name, int64(len(head)), wesql.Options{})
		if err == nil && l.Consensus() {
			return func(r *reading) { r.consensus(0) }
		}
	}
	return findSmartengine(name)
}

// consensus reads a file of the log, or a slice of one that begins at byte
// offset of it.
func (r *reading) consensus(offset int64) {
	fields := append(eventHeader(), Field{4, "entry flags", Hex}, Field{8, "term", Little}, Field{8, "index", Little}, Field{8, "payload", Little})
	l, err := wesql.ReadLog(r.reader(), r.At, r.Name, r.Size, wesql.Options{Offset: offset, Visit: func(e *wesql.Entry) {
		r.row(e.Offset-offset, e.End-e.Offset, fields, "%s", consensusEntry(e))
	}})
	if r.failed(err) {
		return
	}
	r.Damage = l.Damage
	r.is("consensus log", "no entry")
	if l.Entries > 0 {
		r.Sum[0] = prose.Range("entry", l.FirstIndex, l.LastIndex)
	}
	r.factIf(l.Format, "written by %s, server %d, checksums: %s", l.Version, l.ServerID, l.Checksum)
	r.factIf(l.HasFirst, "its first entry has index %s", prose.Number(l.First))
	for _, t := range l.Terms {
		r.Sum = append(r.Sum, fmt.Sprintf("term %d", t.Term))
		r.fact("term %d: %s", t.Term, prose.Range("entry", t.First, t.Last))
	}
	r.factIf(l.InUse, "in use: the node led, and did not close the file")
	r.factIf(l.Stopped, "ends with a clean stop")
	r.factIf(l.NextFile != "", "continues in %s", l.NextFile)
	r.fact("a start keeps it up to %s, byte %d", prose.Entry(l.Server.Term, l.Server.Index), l.Server.End)
	r.factIf(l.Strict.Index != l.Server.Index, "with source_verify_checksum=ON up to %s, byte %d", prose.Entry(l.Strict.Term, l.Strict.Index), l.Strict.End)
	r.factIf(l.Server.Malformed != "", "a server does not start on it: %s", l.Server.Malformed)
	for _, g := range l.Gaps {
		r.fact("a gap at byte %d: entry %s where %s is expected", g.Offset, prose.Number(g.Got), prose.Number(g.Want))
	}
	r.factIf(l.Behind > 0, "after the end: %s, which a start drops", prose.Range("entry", l.BehindFirst, l.BehindLast))
}

// consensusEntry is an entry without what it carries.
func consensusEntry(e *wesql.Entry) string {
	out := fmt.Sprintf("byte %d: %s, %d bytes", e.Offset, prose.Entry(e.Term, e.Index), e.Length)
	out += prose.If(e.Flag != 0, ", %s", e.Flag.String())
	switch {
	case e.Change != nil:
		out += ", " + e.Change.String()
	case e.HasXID:
		out += fmt.Sprintf(", transaction %d", e.XID)
	case e.Empty:
		out += ", no content"
	case e.DDL:
		out += ", a statement"
	}
	out += prose.If(!e.Complete, ", not complete")
	out += prose.If(e.Bad > 0, ", wrong checksum at byte %d", e.Bad)
	out += prose.If(e.Behind, ", after damage")
	return out
}

func decodeArchiveIndex(r *reading, text []byte) {
	x := wesql.ParseArchiveIndex(r.Name, text)
	r.Damage = x.Damage
	r.is("index of archived logs", prose.Count(len(x.Slices), "slice"))
	if n := len(x.Slices); n > 0 {
		r.Sum = append(r.Sum, "up to entry "+prose.Number(x.Slices[n-1].Last))
	}
	last(r, x.Slices, func(s wesql.Slice) string {
		return fmt.Sprintf("%s up to byte %d, written in term %d: entries up to %s", s.Log, s.End, s.Term, prose.Number(s.Last))
	})
}

func decodeSnapshotIndex(r *reading, text []byte) {
	list, damage := wesql.ParseSnapshotIndex(r.Name, text)
	r.Damage = damage
	r.is("index of snapshots", prose.Count(len(list), "snapshot"))
	for _, s := range list {
		r.line("%s: entry %s, %s at byte %d", s.Time.UTC().Format("2006-01-02 15:04:05 UTC"), prose.Number(s.Index), s.Log, s.Position)
	}
}

func decodeClusterInfo(r *reading, text []byte) {
	c := wesql.ParseClusterInfo(r.Name, text)
	r.Damage = c.Damage
	r.is("members in the object store", prose.Count(len(c.Members.Addresses()), "member"))
	r.fact("as of entry %s, written by %s", prose.Number(c.Index), cmp.Or(c.Members.Own(), "nobody"))
	for _, m := range c.Members.List {
		if m.Address != "" {
			r.line("member %s, weight %d", m.Address, m.Weight)
		}
	}
}

func decodeAutoConf(r *reading, text []byte) {
	c := wesql.ParseAutoConf(r.Name, text)
	r.Damage = c.Damage
	r.is("identity of a server", "server UUID "+cmp.Or(c.UUID, "missing"))
	r.fact("server UUID %s", cmp.Or(c.UUID, "missing"))
}

// decodeSystemTables adds the raft tables that a WeSQL server with
// serverless=OFF keeps in mysql.ibd; other servers have none.
func decodeSystemTables(r *reading) {
	if decodeTablespace(r); r.err != nil || r.Brief {
		return
	}
	rows, err := wesql.ReadRows(r.reader(), r.Name, r.Size)
	if r.failed(err) || rows.Meta == nil {
		return
	}
	m := rows.Meta
	r.fact("raft: current term %d, voted for %d, cluster %s, members %s, learners %s", m.Term, m.VotedFor, cmp.Or(m.ClusterID, "not named"), cmp.Or(m.Members, "none"), cmp.Or(m.Learners, "none"))
	r.factIf(rows.HasApplied, "raft: applied up to entry %s, a start applies from %s", prose.Number(rows.Applied), prose.Number(m.StartApplyIndex))
	r.fact("raft: newer rows may be in the redo log")
}
