package inspect

import (
	"fmt"
	"io"
	"strings"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	format "github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
	"github.com/lastwrite/lastwrite/parse/cowsql/sqlite"
)

// findRaft knows the files of a cowsql or dqlite directory by their names.
func findRaft(name string, _ []byte) decoder {
	n, state := format.ParseName(name), ""
	switch n.Kind {
	case format.KindCorrupt:
		n, state = format.ParseName(n.Of), ", quarantined by automatic recovery"
	case format.KindTemporary:
		n, state = format.ParseName(n.Of), ", unfinished: a start deletes it"
	case format.KindIgnored:
		state = ", whose name the loader ignores"
	}
	var read decoder
	switch {
	case name == "info.yaml":
		return textOf(decodeInfo)
	case name == "cluster.yaml":
		return textOf(decodeMembers)
	case n.Kind == format.KindClosed, n.Kind == format.KindIgnored:
		read = func(r *reading) { r.segment(n, false) }
	case n.Kind == format.KindOpen:
		read = func(r *reading) { r.segment(n, true) }
	case n.Kind == format.KindMetadata:
		read = func(r *reading) { r.metadata(n) }
	case n.Kind == format.KindSnapshotMeta:
		read = func(r *reading) { r.snapshotMeta(n) }
	case n.Kind == format.KindSnapshotData:
		read = func(r *reading) { r.snapshot(n) }
	default:
		return nil
	}
	return func(r *reading) {
		read(r)
		r.Kind += state
	}
}

// guess tries the formats that neither a name nor a magic number tells.
func guess(r *reading) {
	for _, is := range []func() bool{
		func() bool {
			h, damage := sqlite.ReadHeader(r.head(sqlite.HeaderSize), r.Name, 0)
			r.database(h)
			return h.PageSize != 0 && len(damage) == 0
		},
		func() bool {
			r.metadata(format.Name{})
			return r.Size == format.MetadataSize && len(r.Damage) == 0
		},
		func() bool {
			r.snapshotMeta(format.Name{})
			return len(r.Damage) == 0
		},
		func() bool {
			s, err := format.ReadSegment(r.reader(), r.At, r.Name, r.Size)
			if r.failed(err) || s.Len() == 0 && len(s.Islands) == 0 {
				return false
			}
			r.segment(format.Name{}, s.Stop != format.EndOfFile && s.NonZero < 0)
			return true
		},
		func() bool {
			s, err := format.ReadSnapshot(r.reader(), r.Name, r.Size)
			if r.failed(err) || len(s.Databases) == 0 || s.Databases[0].PageSize == 0 {
				return false
			}
			r.snapshot(format.Name{})
			return true
		},
	} {
		r.Report = Report{}
		if is() || r.err != nil {
			r.Kind += ", by its content"
			return
		}
	}
	r.Report = Report{}
}

func (r *reading) metadata(n format.Name) {
	head := r.head(format.MetadataSize)
	m, damage := format.ParseMetadata(r.Name, head, r.Size)
	r.damaged(damage)
	vote := prose.Either(m.VotedFor != 0, fmt.Sprint(m.VotedFor), "nobody")
	r.is("metadata", fmt.Sprintf("term %d, voted for %s, version %d", m.Term, vote, m.Version))
	r.row(0, r.Size, []Field{{8, "format", Little}, {8, "version", Little}, {8, "term", Little}, {8, "voted for", Little}},
		"format %d, version %d, term %d, voted for %s", m.Format, m.Version, m.Term, vote)
	r.factIf(n.Kind == format.KindMetadata && m.Version > 0 && m.Version%2 != n.Counter%2,
		"a server writes this version to metadata%d; it reads it from either", 2-m.Version%2)
}

func (r *reading) snapshotMeta(n format.Name) {
	head := r.head(format.MetaMaxSize)
	m, damage := format.ParseSnapshotMeta(r.Name, head)
	r.damaged(damage)
	r.is("snapshot metadata", "configuration of index "+prose.Number(m.ConfigurationIndex), prose.Count(len(m.Configuration.Servers), "server"))
	r.factIf(n.Kind == format.KindSnapshotMeta, "snapshot of %s, by its name", prose.Entry(n.Term, n.Index))
	fields := []Field{{8, "format", Little}, {8, "CRC", Hex}, {8, "configuration index", Little}, {8, "configuration size", Little}}
	if m.Stop == format.MetaGood {
		r.fact("CRC %08x ok", uint32(m.CRC))
		fields = append(fields, configurationFields(m.Configuration)...)
	}
	r.row(0, r.Size, fields, "format %d, configuration of index %s: %s", m.Format, prose.Number(m.ConfigurationIndex), servers(m.Configuration))
}

// configurationFields is the layout of an encoded configuration.
func configurationFields(c format.Configuration) []Field {
	out := []Field{{1, "encoding", Little}, {8, "servers", Little}}
	for i, s := range c.Servers {
		name := fmt.Sprintf("server %d ", i+1)
		out = append(out, Field{8, name + "ID", Little}, Field{int64(len(s.Address)) + 1, name + "address", Text}, Field{1, name + "role", Little})
	}
	return out
}

func servers(c format.Configuration) string {
	var out []string
	for _, s := range c.Servers {
		out = append(out, fmt.Sprintf("server %d, %s, %s", s.ID, s.Address, s.Role))
	}
	return strings.Join(out, "; ")
}

func decodeInfo(r *reading, text []byte) {
	n, damage := hostlayout.ParseInfo(r.Name, text)
	r.Damage = damage
	r.is("own record", member(n))
	r.line("%s", member(n))
}

func decodeMembers(r *reading, text []byte) {
	nodes, damage := hostlayout.ParseCluster(r.Name, text)
	r.Damage = damage
	r.is("list of members", prose.Count(len(nodes), "member"))
	for _, n := range nodes {
		r.line("%s", member(n))
	}
}

func member(n hostlayout.Node) string {
	text := func(set bool, v any) string {
		if !set {
			return "missing"
		}
		return fmt.Sprint(v)
	}
	return fmt.Sprintf("ID %s, address %s, role %s", text(n.ID.Set, n.ID.V), text(n.Address.Set, n.Address.V), text(n.Role.Set, n.Role.V))
}

func (r *reading) database(h sqlite.Header) {
	mode := prose.Either(h.WAL(), "in WAL mode", "not in WAL mode")
	r.is("SQLite database", prose.Count(h.Pages, "page"))
	r.fact("%s of %d bytes, %s, schema format %d, %s", prose.Count(h.Pages, "page"), h.PageSize, h.Encoding, h.SchemaFormat, mode)
	// sqlite.org/fileformat2.html, section 1.3
	r.row(0, r.Size, []Field{
		{16, "magic", Text}, {2, "page size", Big}, {1, "write version", Big}, {1, "read version", Big}, {4, "reserved, fractions", Hex}, {4, "change counter", Big},
		{4, "pages", Big}, {4, "first free page", Big}, {4, "free pages", Big}, {4, "schema cookie", Big}, {4, "schema format", Big}, {4, "cache size", Big},
		{4, "largest root page", Big}, {4, "encoding", Big}, {4, "user version", Big}, {4, "incremental vacuum", Big}, {4, "application ID", Big}, {20, "", Hidden},
		{4, "pages valid for", Big}, {4, "written by version", Big},
	}, "header")
}

func (r *reading) segment(n format.Name, open bool) {
	s, err := format.ReadSegment(r.reader(), r.At, r.Name, r.Size)
	if r.failed(err) {
		return
	}
	r.is("closed segment")
	if open {
		r.is("open segment")
	}
	if !open || s.NonZero >= 0 || s.Stop.Cut() {
		r.damaged(s.Damage)
	}
	first := uint64(0) // index of the first entry, where the name tells it
	if n.Kind == format.KindClosed && n.First <= n.Last {
		first = n.First
		r.Sum = append(r.Sum, prose.Range("entry", n.First, n.Last))
		r.fact("%s, by its name", prose.Range("entry", n.First, n.Last))
	}
	if s.AllZero || s.Stop == format.EmptyFile {
		r.Sum = append(r.Sum, "never written")
		r.row(0, r.Size, []Field{{8, "format", Little}}, "preallocated and never written: all bytes are zero")
		return
	}
	r.Sum = append(r.Sum, contents(&s.Run))
	r.fact("format %d, %s", s.Format, contents(&s.Run))
	if expected := n.Last - n.First + 1; first > 0 && s.Stop == format.EndOfFile && uint64(s.Len()) != expected {
		r.Sum = append(r.Sum, "WRONG NUMBER of entries")
		r.damaged(&parse.Damage{Span: parse.Span{File: r.Name, Field: "entries"}, Kind: parse.BadValue, Want: fmt.Sprint(expected, " by the name"), Got: fmt.Sprint(s.Len())})
	}
	r.factIf(s.Stop != format.EndOfFile, "valid data ends at byte %d", s.StopAt)
	r.entries(&s.Run, first)
	end, next := s.End, first+uint64(s.Len())
	for i := range s.Islands {
		island := &s.Islands[i]
		r.Sum = append(r.Sum, "after the damage "+contents(&island.Run))
		r.fact("after the damage, from byte %d: %s", island.Offset, contents(&island.Run))
		if island.Skipped < 0 {
			first = 0
		}
		if next += uint64(max(island.Skipped, 0)); first > 0 {
			first = next
		}
		r.entries(&island.Run, first)
		end, next = island.End, next+uint64(island.Len())
	}
	zeros, err := parse.AllZero(io.NewSectionReader(r.At, end, r.Size-end))
	r.failed(err)
	r.factIf(end < r.Size && zeros, "zeros from byte %d to the end", end)
	r.factIf(end < r.Size && !zeros, "no valid batch from byte %d to the end", end)
}

// contents counts what a run of batches holds.
func contents(r *format.Run) string {
	out := fmt.Sprintf("%s in %s", prose.Count(r.Len(), "entry"), prose.Count(r.Batches, "batch"))
	if n := len(r.Terms); n > 0 {
		out += " of " + prose.Range("term", r.Terms[0].Term, r.Terms[n-1].Term)
	}
	return out
}

// entries adds a row for each entry. That of the first one in a batch begins
// with the header of the batch. first is 0 where the file does not tell indexes.
func (r *reading) entries(run *format.Run, first uint64) {
	batches, special := run.BatchList(), 0
	for pos, e := range run.All() {
		if len(r.Rows) >= r.Limit {
			r.More += int64(run.Len() - pos)
			return
		}
		at, fields := e.Offset, []Field{}
		if b := batches[e.Batch]; b.Pos == pos {
			at, fields = b.Offset, []Field{{4, "header CRC", Hex}, {4, "data CRC", Hex}, {8, "entries", Little}}
			for range b.N {
				fields = append(fields, Field{8, "term", Little}, Field{1, "type", Little}, Field{3, "", Hidden}, Field{4, "size", Little})
			}
		}
		name := prose.Either(first > 0, fmt.Sprint(first+uint64(pos)), fmt.Sprintf("#%d", pos+1))
		text := ""
		switch e.Type {
		case format.Command:
			more, said := r.command(e)
			fields, text = append(fields, more...), ": "+said
		case format.Change:
			for special < len(run.Specials) && run.Specials[special].Pos < pos {
				special++
			}
			if special < len(run.Specials) && run.Specials[special].Pos == pos {
				c, damage := format.ParseConfiguration(r.Name, "configuration", e.Offset, run.Specials[special].Payload)
				r.damaged(damage)
				fields, text = append(fields, configurationFields(c)...), ": "+servers(c)
			}
		}
		r.row(at, e.Offset+int64(e.Size)-at, fields, "%s: term %d, %s, %s at byte %d%s", name, e.Term, e.Type, prose.Count(e.Size, "byte"), e.Offset, text)
	}
}

// padded is the layout of a text and its padding to a multiple of 8 bytes, in
// which servers leave what was in memory.
func padded(name, text string) []Field {
	n := int64(len(text)) + 1
	return []Field{{n, name, Text}, {(8 - n%8) % 8, "", Hidden}}
}

// command describes a command without its pages (cowsql src/command.h).
func (r *reading) command(e format.Entry) ([]Field, string) {
	payload := make([]byte, e.Size) // so much was read before
	_, err := r.At.ReadAt(payload, e.Offset)
	r.failed(err)
	h, damage := format.ParseCommand(r.Name, "command", e.Offset, payload)
	if damage != nil {
		return nil, "unreadable, " + damage.Quote()
	}
	fields := []Field{{1, "format", Little}, {1, "command", Little}, {6, "", Hidden}}
	if h.Type == format.CommandUndo {
		return append(fields, Field{8, "transaction", Little}), "undo"
	}
	fields = append(fields, padded("database", h.Database)...)
	if h.Type != format.CommandFrames {
		return fields, fmt.Sprintf("%s %s", h.Type, h.Database)
	}
	fields = append(fields, Field{8, "transaction", Little}, Field{4, "truncate", Little}, Field{1, "commit", Little}, Field{3, "", Hidden},
		Field{4, "pages", Little}, Field{2, "page size", Little}, Field{2, "", Hidden})
	var pages []string
	for _, n := range h.Pages {
		fields, pages = append(fields, Field{8, "page number", Little}), append(pages, fmt.Sprint(n))
	}
	text := fmt.Sprintf("database %s, %s %s", h.Database, prose.Verb(len(pages), "page", "pages"), strings.Join(pages, ", "))
	text += prose.If(!h.Commit, ", without commit")
	return fields, text
}

func (r *reading) snapshot(n format.Name) {
	s, err := format.ReadSnapshot(r.reader(), r.Name, r.Size)
	if r.failed(err) {
		return
	}
	r.Damage = append(r.Damage, s.Damage...)
	var pages, frames uint64
	for _, d := range s.Databases {
		r.Damage = append(r.Damage, d.StructuralProblems...)
		pages, frames = pages+uint64(d.MainPages), frames+d.WAL.Committed
	}
	r.is("snapshot", prose.Count(len(s.Databases), "database"), prose.Count(pages, "page"), prose.Count(frames, "WAL frame"))
	r.factIf(n.Kind == format.KindSnapshotData, "state at index %s, term %d, by its name", prose.Number(n.Index), n.Term)
	r.fact("format %d, %s", s.Format, prose.Count(s.Count, "database"))
	if s.LZ4.Used {
		r.Sum = append(r.Sum, "LZ4")
		r.fact("LZ4 frame, %s of content", prose.Count(s.LZ4.Read, "byte"))
	}
	at := int64(16) // of the name of the database
	for i, d := range s.Databases {
		text := fmt.Sprintf("database %s: %s of %d bytes at byte %d", d.Name, prose.Count(d.MainPages, "page"), d.PageSize, d.MainOffset)
		if w := d.WAL; d.WALSize > 0 {
			text += fmt.Sprintf(", WAL of %d bytes at byte %d with %s in %s, %d of %d committed, %s after it", d.WALSize, d.WALAt,
				prose.Count(w.Frames, "valid frame"), prose.Count(w.Commits, "transaction"), w.Committed, w.Slots, prose.Count(d.Pages, "page"))
			text += prose.If(w.Later > 0, ", %s after the first bad one, which do not count", prose.Count(w.Later, "valid frame"))
		}
		var fields []Field
		end := d.WALAt + int64(min(d.WALSize, uint64(r.Size)))
		if !s.LZ4.Used {
			fields = append(padded("name", d.Name), Field{8, "main size", Little}, Field{8, "WAL size", Little})
		}
		r.row(at, end-at, fields, "%s", text)
		// Nothing protects the sizes: after a wrong one content would be taken for names.
		if at = end; d.MainSize != uint64(d.MainPages)*uint64(d.PageSize) || d.WALSize > 0 && !d.WAL.Complete(int64(d.WALSize)) {
			if rest := len(s.Databases) - i - 1; rest > 0 {
				r.fact("the following data is not proven to be %s", prose.Count(rest, "more database"))
			}
			break
		}
	}
}
