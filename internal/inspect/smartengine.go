package inspect

import (
	"context"
	"fmt"
	"io/fs"
	"path"

	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/wesql/smartengine"
)

// findSmartengine knows the files of WeSQL's storage engine.
func findSmartengine(name string) decoder {
	kind, number, _ := smartengine.ParseName(name)
	return map[smartengine.FileType]decoder{
		smartengine.CurrentFile: decodeCurrent, smartengine.CheckpointFile: decodeCheckpoint, smartengine.WALFile: decodeWAL,
		smartengine.ManifestFile: func(r *reading) { r.manifest(number) },
		smartengine.DataFileType: func(r *reading) { r.extents(number) },
	}[kind]
}

func decodeCurrent(r *reading) {
	c, err := smartengine.ReadCurrent(r.Name, r.reader())
	if r.failed(err) {
		return
	}
	r.Text = true
	r.damaged(c.Damage)
	r.is("the entry point of smartengine", fmt.Sprintf("%s, then manifest %d from record %d", c.Checkpoint, c.Manifest, c.LogID))
	r.fact("checkpoint %s, then manifests from %d.manifest on, records from log ID %d on", c.Checkpoint, c.Manifest, c.LogID)
	r.factIf(c.NoNewline, "the newline at its end is missing, and the engine refuses it")
}

func decodeCheckpoint(r *reading) {
	c, err := smartengine.ReadCheckpoint(r.Name, r.At, r.Size)
	if r.failed(err) {
		return
	}
	r.Damage = c.Damage
	r.is("checkpoint of smartengine", prose.Count(c.Subtables, "subtable"), prose.Count(c.Extents, "extent"))
	r.fact("%s, %s, %s", r.Sum[0], r.Sum[1], prose.Count(c.Snapshots, "backup snapshot"))
	r.fact("manifest records from log ID %d on follow it; it has no checksum", c.LogID)
}

func (r *reading) manifest(number uint64) {
	m, err := smartengine.ReadManifest(r.Name, number, r.reader(), r.Size)
	if r.failed(err) {
		return
	}
	r.Damage = m.Damage
	r.damaged(m.Stop)
	r.is("manifest of smartengine", prose.Count(m.Records, "record"))
	r.factIf(m.Records > 0, "%s, %s, %s", r.Sum[0], prose.Range("log ID", m.FirstLog, m.LastLog), prose.Range("transaction", m.FirstTransaction, m.LastTransaction))
	r.factIf(m.Padded, "not closed: the engine was not shut down cleanly")
	r.factIf(m.Stop != nil, "the engine silently continues with the next manifest at byte %d; "+
		"%s after that are lost", m.End, prose.Count(m.Ignored, "readable record"))
}

// decodeWAL reads the engine's directory: what a start makes of a log depends
// on the others.
func decodeWAL(r *reading) {
	dir, err := fs.Sub(r.FS, path.Dir(r.Path))
	if r.failed(err) {
		return
	}
	name := path.Base(r.Path)
	e, err := smartengine.Read(context.Background(), dir, smartengine.Options{Each: func(b smartengine.Batch, behind bool) {
		if b.File != name {
			return
		}
		text := fmt.Sprintf("byte %d: sequence %d, %s, %s", b.Offset, b.Sequence, b.Action, prose.Count(b.Rows, "row"))
		if b.XID.MySQL { // XIDs of clients are their own
			text += fmt.Sprintf(", transaction %d of server %d", b.XID.Number, b.XID.ServerID)
		}
		text += prose.If(behind, ", LOST at startup")
		r.row(b.Offset, 0, nil, "%s", text)
	}})
	if r.failed(err) {
		return
	}
	r.is("write-ahead log of smartengine", "not read: the engine's other files are not in this directory")
	for _, w := range e.WALs {
		if w.File == name {
			r.wal(w)
		}
	}
}

func (r *reading) wal(w *smartengine.WAL) {
	r.Damage = w.Holes
	r.Sum[0] = prose.Count(w.Records, "record")
	if w.Records > 0 {
		r.Sum = append(r.Sum, prose.Range("sequence", w.First, w.Last))
	}
	r.fact("a start applies %s up to byte %d", r.Sum[0], w.End)
	if s := w.Stop; s != nil {
		r.damaged(&s.Damage)
		r.factIf(s.Silent, "it silently treats this as the end of the log")
		r.factIf(!s.Silent && s.AtEnd, "it truncates the latest log there, with a warning")
		r.factIf(!s.Silent && !s.AtEnd, "it refuses to open")
	}
	parse.SortDamage(r.Damage)
	r.factIf(w.Lost.Records > 0, "readable after that: %s with %s, %s", prose.Count(w.Lost.Records, "record"), prose.Count(w.Lost.Rows, "row"), prose.Range("sequence", w.Lost.First, w.Lost.Last))
}

func (r *reading) extents(number uint64) {
	x, err := smartengine.ReadDataFile(r.Name, number, r.At, r.Size)
	if r.failed(err) {
		return
	}
	r.damaged(x.Copies[0].Damage, x.Copies[1].Damage)
	r.is("extents of smartengine", fmt.Sprintf("table space %d", x.Header.Space), prose.Count(r.Size/smartengine.ExtentSize, "extent"))
	r.fact("file %d, table space %d, %s of %d bytes; the first is the header", x.Header.Number, x.Header.Space, prose.Count(r.Size/smartengine.ExtentSize, "extent"), smartengine.ExtentSize)
	r.factIf(x.Garbage, "no header: the engine deletes the file")
	r.factIf(x.Refused && x.Good > 0, "the two headers differ, and the engine refuses the file; header %d is good", x.Good)
	r.factIf(x.Refused && x.Good == 0, "the headers are damaged, and the engine refuses the file")
	r.fact("the manifests determine which extents are in use, and whether their blocks are valid: see lastwrite analyze")
}
