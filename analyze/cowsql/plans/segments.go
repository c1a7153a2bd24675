package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// writeSegments turns the chunks into files.
func (w *repairedDirectory) writeSegments(m *state.Member, chunks []state.Chunk) {
	w.Steps = slices.Grow(w.Steps, len(chunks))
	for i := 0; i < len(chunks); {
		j := i + 1
		for j < len(chunks) && chunks[j].Group == chunks[i].Group && chunks[j].Group != "" {
			j++
		}
		w.writeSegment(m, chunks[i:j])
		i = j
	}
}

func (w *repairedDirectory) writeSegment(m *state.Member, chunks []state.Chunk) {
	first, last := chunks[0].First, chunks[len(chunks)-1].Last
	name := cowsql.ClosedName(first, last)
	c := chunks[0]
	f := c.Holder.File(c.From.File)
	seg := f.Content()
	run := c.From.Run
	wholeRun := c.From.From == 0 && c.From.To == run.Len() && c.First == c.From.First && c.Last == c.From.Last()
	readable := seg.Format == 1 && run.Offset == 8 && !run.Uneven // as the library writes it
	asItIs := len(chunks) == 1 && wholeRun && readable && !w.Fence.Covers(last)
	named := f.Name.Kind == cowsql.KindClosed && f.Name.First == first && f.Name.Last == last
	untouched := f.Healed == nil && seg.Stop == cowsql.EndOfFile
	part := analyze.Part{Node: c.Holder.Name(), File: c.Holder.Path(c.From.File), Length: -1}
	step := analyze.Step{Op: analyze.Cut, File: name, Parts: []analyze.Part{part}}
	switch {
	case asItIs && c.Holder == m && named && untouched:
		step.Op = analyze.Copy
	case asItIs:
		step.Parts[0].Length = c.From.Run.End
		step.Because = "an open segment has the end of the log; it is closed as the server would close it"
		switch {
		case c.Holder != m:
			step.Because = "LWC010"
		case seg.Stop.Cut():
			step.Because = "LWC023"
		case f.Name.Kind == cowsql.KindOpen && f.Healed == nil:
		case f.Begins > 0 && f.Promised() != uint64(seg.Len()):
			step.Because = "LWC015"
		case f.Name.Kind == cowsql.KindClosed && f.Begins == 0:
			step.Because = "LWC013"
		default:
			step.Because = "LWC019"
		}
	default:
		step = analyze.Step{Op: analyze.Assemble, File: name, Because: "LWC012", Parts: []analyze.Part{{Data: ondisk.FormatWord()}}}
		if w.Fence.Covers(last) {
			step.Because = w.Fence.Because()
		}
		step.Parts = append(step.Parts, analyze.Gather(chunks, func(c state.Chunk) []analyze.Part { return parts(c, w.Fence) })...)
	}
	for _, c := range chunks {
		step.Parts = flipBack(c, step.Parts)
	}
	if len(step.Parts) > 1 {
		step.Op = analyze.Assemble
	}
	w.Steps = append(w.Steps, step)
}

// flipBack puts single bits right in the parts that come from the chunk's file.
func flipBack(c state.Chunk, parts []analyze.Part) []analyze.Part {
	file := c.Holder.Path(c.From.File)
	for _, x := range c.Holder.File(c.From.File).Flips {
		for i, p := range parts {
			fromFile := p.Data == nil && p.File == file && p.Node == c.Holder.Name()
			inside := x.Offset >= p.Offset && (p.Length < 0 || x.Offset < p.Offset+p.Length)
			if !fromFile || !inside {
				continue
			}
			before, after := p, p
			before.Length = x.Offset - p.Offset
			after.Offset = x.Offset + 1
			if p.Length >= 0 {
				after.Length = p.Offset + p.Length - after.Offset
			}
			pieces := []analyze.Part{before, {Data: []byte{x.Value}}, after}
			parts = slices.Replace(parts, i, i+1, slices.DeleteFunc(pieces, func(p analyze.Part) bool { return p.Data == nil && p.Length == 0 })...)
			break
		}
	}
	return parts
}

// parts returns the batches of a chunk: whole batches as they are in the
// file, and entries of batches that are needed in part, or with another term,
// as batches of one.
func parts(c state.Chunk, f state.Fence) []analyze.Part {
	var out []analyze.Part
	from := c.From.From + int(c.First-c.From.First)
	to := c.From.From + int(c.Last-c.From.First) + 1
	add := func(offset, length int64) {
		if n := len(out); n > 0 && out[n-1].Data == nil && out[n-1].Offset+out[n-1].Length == offset {
			out[n-1].Length += length
			return
		}
		out = append(out, analyze.Part{Node: c.Holder.Name(), File: c.Holder.Path(c.From.File), Offset: offset, Length: length})
	}
	batches := c.From.Run.BatchList()
	b := 0
	for pos, e := range c.From.Run.All() {
		for b < len(batches) && batches[b].Pos+batches[b].N <= pos {
			b++
		}
		if pos < from || pos >= to {
			continue
		}
		x := batches[b]
		index := c.First + uint64(pos-from)
		if x.Pos >= from && x.Pos+x.N <= to && !f.Covers(index+uint64(x.Pos+x.N-1-pos)) && !c.From.Run.Uneven {
			if pos == x.Pos {
				add(x.Offset, x.End-x.Offset)
			}
			continue
		}
		if f.Covers(index) {
			e.Term = f.Term
		}
		padding := make([]byte, -e.Size&7)
		whole := e
		whole.Size, whole.CRC = e.Size+uint32(len(padding)), cowsql.CRC(e.CRC, padding)
		out = append(out, analyze.Part{Data: cowsql.BatchHeader(whole)})
		add(e.Offset, int64(e.Size))
		if len(padding) > 0 {
			out = append(out, analyze.Part{Data: padding})
		}
	}
	return out
}
