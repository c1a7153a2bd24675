package plans

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// newerLog returns a node without intact tables whose log goes on where that of the
// base ends, nil if there is none. Entries are the same on all nodes, so the
// base can take that log for its own, as a node does that is rebuilt from the
// archive.
func (d *directory) newerLog() *ondisk.Model {
	if d.model != d.base {
		return nil
	}
	return rank.Top(lists.Where(d.group.Servers(), func(m *ondisk.Model) bool {
		if !m.Problems.Has(ondisk.UnusableTables|ondisk.UncommittedRows) || !m.Sound() || !m.Log.HasEntries {
			return false
		}
		return state.Order(m, d.base) > 0 && m.Log.First <= d.base.Log.Index+1 && d.group.Fork(m, d.base) == nil
	}), state.Order)
}

// borrow puts the log of the lender in the place of the node's own.
func (d *directory) borrow() {
	m := d.model
	why := "the log of " + d.lender.Name + " is ahead"
	var own, lent []string
	for _, l := range m.Chain {
		if !l.Missing {
			d.done[l.Path] = true
			own = append(own, l.Path)
		}
	}
	var lines []string
	for _, l := range kept(d.lender) {
		to := *l
		to.Path = path.Join(m.LogDir, path.Base(l.Path))
		if c := d.lender.Log.Cut; c != nil && c.File == l.Path {
			to.Size = c.From
		}
		parts := []analyze.Part{{Node: d.lender.Name, File: l.Path, Length: to.Size}}
		if l.Log.InUse { // this node did not lead; the checksum is that of the flag when it is clear
			const flags = 21 // low byte of the flags in the header of the first event, at offset 4
			log := *l.Log
			log.InUse, to.Log = false, &log
			parts = []analyze.Part{
				{Node: d.lender.Name, File: l.Path, Length: flags}, {Data: []byte{0}},
				{Node: d.lender.Name, File: l.Path, Offset: flags + 1, Length: to.Size - flags - 1},
			}
		}
		d.lent = append(d.lent, &to)
		lines = append(lines, m.LinePrefix()+path.Base(l.Path))
		d.add(analyze.Step{Op: analyze.Assemble, File: to.Path, Because: why, Parts: parts})
		lent = append(lent, to.Path)
	}
	d.exchangeLog(own, lent, why)

	d.list = []byte(strings.Join(lines, "\n") + "\n")
	d.add(analyze.Step{Op: analyze.Write, File: m.IndexPath, Because: why, Parts: []analyze.Part{{Data: d.list}}})
	d.rewrite(m.IndexPath, lines, "the index must list these files")
}

// exchangeLog sets all files of the node's log aside before it installs the first lent one, so that the two never mix.
func (d *directory) exchangeLog(own, lent []string, why string) {
	const aboutCopy = "OUT is the output of lastwrite repair"
	m, h := d.model, d.model.Host()

	for i, name := range own {
		if i == len(own)-1 && len(lent) > 0 && lent[0] == name {
			d.edit(do.ReplaceFile{Path: m.Place(h, name), From: path.Join(m.Name, name), AboutCopy: aboutCopy, AboutOriginal: why})
			lent = lent[1:]
		} else {
			d.edit(do.SetAside{Path: m.Place(h, name), Why: why})
		}
	}
	for _, name := range lent {
		d.edit(do.Place{Path: m.Place(h, name), From: path.Join(m.Name, name), Why: aboutCopy})
	}
}

// lead is the node as it leads with its directory: with the position of a log
// that it borrowed.
func (d *directory) lead() *ondisk.Model {
	if d.lender == nil {
		return d.model
	}
	m := d.result()
	node := *m.Node
	node.Position.Term, node.Position.Index = m.Log.Term, m.Log.Index
	m.Node = &node
	return m
}

// maxMend is the longest entry that is mended, bytes.
const maxMend = 64 << 20

// mend returns the parts that replace a damaged entry: the events of a
// neighbour's, each with the position that it gets and a new checksum. Content
// goes from file to file and is in no part.
func mend(g *state.Group, m *ondisk.Model, b ondisk.BadEntry) (*ondisk.Model, []analyze.Part) {
	for _, o := range g.Nodes {
		if o == m || o.Layout != ondisk.LayoutServer || g.Fork(m, o) != nil {
			continue
		}
		if parts := lendOrRecall(o, b); parts != nil {
			return o, parts
		}
	}
	return nil, nil
}

// lendOrRecall returns the parts of lend, and remembers them.
func lendOrRecall(m *ondisk.Model, b ondisk.BadEntry) []analyze.Part {
	i := slices.IndexFunc(m.Loans, func(l ondisk.Loan) bool {
		return l.Term == b.Term && l.Index == b.Index && l.Offset == b.Offset && l.End == b.End
	})
	if i < 0 {
		parts := lend(m, b)
		if parts != nil {
			m.Loans = append(m.Loans, ondisk.Loan{Term: b.Term, Index: b.Index, Offset: b.Offset, End: b.End, Parts: parts})
		}
		return parts
	}
	parts := slices.Clone(m.Loans[i].Parts)
	for j := range parts {
		if parts[j].Node != "" {
			parts[j].Node = m.Name // the reader of a bundle can choose another
		}
	}
	return parts
}

// lend returns the parts of an entry for another log, nil if it is not whole
// here or has another length.
func lend(m *ondisk.Model, b ondisk.BadEntry) []analyze.Part {
	for _, l := range m.Chain {
		inside := l.Listed && l.Log != nil && l.Log.FirstIndex <= b.Index && b.Index <= l.Log.LastIndex
		if !inside || l.Log.Checksum != binlog.CRC32 {
			continue
		}
		in, err := m.Open(l.Path)
		if err != nil {
			return nil
		}
		defer in.Close()
		var found *wesql.Entry
		_, err = wesql.ReadLog(in, nil, l.Path, l.Size, wesql.Options{Visit: func(e *wesql.Entry) {
			whole := e.Complete && e.Bad == 0 && !e.Behind
			if e.Index == b.Index && e.Term == b.Term && whole {
				x := *e
				found = &x
			}
		}})
		if err != nil || found == nil || found.Change != nil {
			return nil
		}
		if length := b.End - b.Offset; found.End-found.Offset != length || length > maxMend {
			return nil
		}
		return events(m, in, l.Path, found, b.Offset)
	}
	return nil
}

// events cuts an entry into parts that move it to another offset.
func events(m *ondisk.Model, at io.ReaderAt, file string, e *wesql.Entry, to int64) []analyze.Part {
	buf := make([]byte, e.End-e.Offset)
	if n, _ := at.ReadAt(buf, e.Offset); n < len(buf) {
		return nil
	}
	if e.Offset == to {
		return []analyze.Part{{Node: m.Name, File: file, Offset: e.Offset, Length: int64(len(buf))}}
	}
	var parts []analyze.Part
	for pos := 0; pos < len(buf); {
		if len(buf)-pos < binlog.HeaderSize+4 {
			return nil
		}
		n := int(binary.LittleEndian.Uint32(buf[pos+9:]))
		if n < binlog.HeaderSize+4 || n > len(buf)-pos {
			return nil
		}
		event := buf[pos : pos+n]
		next := binary.LittleEndian.AppendUint32(nil, uint32(to+int64(pos+n)))
		copy(event[13:], next)
		sum := binary.LittleEndian.AppendUint32(nil, crc32.ChecksumIEEE(event[:n-4]))
		from := e.Offset + int64(pos)
		parts = append(parts,
			analyze.Part{Node: m.Name, File: file, Offset: from, Length: 13}, analyze.Part{Data: next},
			analyze.Part{Node: m.Name, File: file, Offset: from + 17, Length: int64(n - 21)}, analyze.Part{Data: sum})
		pos += n
	}
	return parts
}
