package checks

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/wesql/smartengine"
)

// checkEngineDirectory reports a smartengine directory that is missing although the
// node needs one.
func checkEngineDirectory(g *state.Membership, m *ondisk.Model) check.Problems {
	dir := m.In("smartengine")
	var p check.Problem
	switch {
	case m.Stripped:
		p = check.New("LWW043", m.Name, m.File(dir, "missing"),
			"%s is missing. The server creates an empty one and starts, but the tables that %s stores there cannot be read.",
			dir, g.Holder().Name)
	case m.Engine == nil && m.WithoutTables():
		p = check.New("LWW043", m.Name, m.File(dir, "missing"), "%s is missing. A serverless node stores its Raft tables there, so the server aborts.", dir)
	default:
		return nil
	}
	return check.Problems{p.With(check.BlocksStart | ondisk.NoTables).Because("its smartengine directory is missing")}
}

// checkEngine declares the effects of the faults that diagnoseEngine found.
func checkEngine(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	e := m.Engine
	if e == nil {
		return nil
	}
	for _, x := range e.Problems {
		p := check.New(x.Finding, m.Name, m.At(x.At, x.Quote), "%s", x.Detail)
		switch remains := has(e.AfterMending(), x); {
		case x.Finding == "LWW040":
			p = p.With(ondisk.MissingCommits)
		case x.Finding == "LWW043" && remains:
			p = p.LossUnknown(fmt.Sprintf("smartengine of %s has table data that cannot be read", m.Name))
		}
		found = append(found, p)
	}
	if e.Hopeless == "" {
		return found
	}
	if len(found) == 0 {
		found = append(found, check.New("LWW042", m.Name, m.File(e.Dir, "cannot be repaired"), "No usable copy of smartengine can be written (%s).", e.Hopeless))
	}
	found[0] = found[0].With(check.BlocksStart | ondisk.BrokenEngine)
	found[0].Reason = e.Hopeless // it names the fault that decides
	return found
}

// checkPreparedTransactions reports transactions that are in doubt in smartengine.
func checkPreparedTransactions(_ *state.Membership, m *ondisk.Model) check.Problems {
	e := m.Engine
	if e == nil || len(e.Prepared) == 0 {
		return nil
	}
	in := m.EngineFacts().Prepared
	unknown := len(e.Prepared) - len(in)
	text := prose.If(len(in) > 0, " %d of them %s to %s of the log.", len(in), prose.Verb(len(in), "belongs", "belong"), prose.Places("entry", in))
	text += prose.If(unknown > 0, " %d %s not in any entry of the last term.", unknown, prose.Verb(unknown, "is", "are"))
	return check.Problems{check.New("LWW039", m.Name, m.At(e.PreparedAt, fmt.Sprintf("%d prepared", len(e.Prepared))),
		"smartengine has %s, neither committed nor rolled back.%s A crashed leader rolls them back at startup and reapplies them when Raft commits "+
			"their entries.", prose.Count(len(e.Prepared), "prepared transaction"), text)}
}

// DiagnoseEngine records the faults of an engine and their repairs. It runs while the
// files are read, because a bundle holds its result and not the files.
func DiagnoseEngine(e *ondisk.Engine) {
	if after := e.Mended; after != nil {
		judge(after)
		after.Hopeless = beyondRepair(after)
		e.Repairs = repairs(e, after.Files)
	}
	judge(e)
	addHidden(e)
	e.Hopeless = beyondRepair(e)
}

// has reports whether the engine has a fault.
func has(e *ondisk.Engine, p ondisk.EngineProblem) bool {
	return slices.ContainsFunc(e.Problems, func(o ondisk.EngineProblem) bool { return o.Finding == p.Finding && o.At == p.At })
}

// judge says what is wrong, each thing once.
func judge(e *ondisk.Engine) {
	x, lost := e.Files, false
	problem := func(id string, at parse.Span, quote, format string, args ...any) {
		e.Problems = append(e.Problems, ondisk.EngineProblem{Finding: id, At: e.Span(at), Quote: quote, Detail: fmt.Sprintf(format, args...)})
	}
	o := x.Opening
	if !o.Opens {
		words := cmp.Or(o.Words, string(o.Cause))
		problem("LWW042", parse.Span{File: o.File}, words,
			"smartengine fails to open (%s, code %d), so the server does not start: %s.", o.Cause, o.Code, words)
	}
	if x.Current == nil && o.Overwrites && o.Cause != smartengine.NewEngine {
		problem("LWW058", parse.Span{File: "CURRENT"}, "missing",
			"CURRENT is missing. A start creates a new one and overwrites the checkpoint and manifest, even if it then fails.")
	} else if x.Current != nil && x.Current.NoNewline {
		problem("LWW058", parse.Span{File: "CURRENT"}, "no line feed",
			"CURRENT has no trailing line feed, so the engine rejects it. The rest of the file is readable.")
	}
	if x.HasMissing {
		empty := "its content is unknown"
		if x.MissingEmpty {
			empty = "it was empty, because the transactions before and after it are contiguous, so an empty file repairs the chain"
		}
		lost = len(x.Vanished) > 0
		problem("LWW041", parse.Span{File: fmt.Sprintf("%d.manifest", x.MissingManifest)}, "missing",
			"%d.manifest is missing, although later manifests exist. "+
				"The engine silently opens without the %d tables that only those describe; %s.", x.MissingManifest, len(x.Vanished), empty)
	}
	for _, m := range x.Manifests {
		if m.Stop != nil && m.Ignored > 0 {
			lost = lost || x.Recovered.Info == nil && x.Newest.Info != nil
			problem("LWW041", m.Stop.Span, string(m.Stop.Kind),
				"A record of %s is damaged. The engine silently ignores it and the %d records after it, so %d tables disappear.",
				m.File, m.Ignored, len(x.Vanished))
		} else if m.Stop != nil && m.Stop.Kind != parse.Truncated {
			problem("LWW041", m.Stop.Span, string(m.Stop.Kind),
				"A record of %s is damaged. The engine silently ignores it, so %d tables disappear.", m.File, len(x.Vanished))
		}
	}
	e.LostTables = lost && x.Recovered.Info == nil
	judgeLogs(e, problem)
	for _, m := range x.Missing[:min(len(x.Missing), 8)] {
		if m.ID.Object() {
			problem("LWW043", parse.Span{File: "CURRENT", Field: "extents"}, m.Key(),
				"The object %s of a live extent of subtable %d (%d rows) is missing from the object store. The engine opens, but reading the table fails.",
				m.Key(), m.Subtable, m.Rows)
		}
	}
	for _, f := range x.DataFiles {
		if f.Refused && f.Good != 0 {
			then := prose.Either(e.AfterMending().Opens, "lets the engine open", "repairs the header, but the engine still does not open")
			problem("LWW043", parse.Span{File: f.File}, "one of two headers is intact",
				"One of the two headers of %s is damaged. Copying the intact one over it %s.", f.File, then)
		}
	}
	for i, d := range x.Damage {
		if strings.HasSuffix(d.File, ".sst") && d.Kind == parse.BadChecksum && i < 32 && d.Offset >= smartengine.ExtentSize {
			problem("LWW043", d.Span, string(d.Kind),
				"A block of %s has a bad checksum. The engine opens, but reading the block fails.", d.File)
		}
	}
}

// judgeLogs looks at the write-ahead logs.
func judgeLogs(e *ondisk.Engine, problem func(id string, at parse.Span, quote, format string, args ...any)) {
	if !e.Opens {
		return
	}
	for _, w := range e.Files.WALs {
		if w.Stop == nil || w.Lost.Records == 0 {
			continue
		}
		e.Lost = true
		problem("LWW040", w.Stop.Span, string(w.Stop.Kind),
			"The engine opens, truncates %s at byte %d with only a warning, and drops %d readable records (%d rows, %d commits, sequences %d to %d). "+
				"A crashed leader would assume that these transactions are committed and never reapply them. Do not use this node as a source.",
			w.File, w.End, w.Lost.Records, w.Lost.Rows, w.Lost.Commits, w.Lost.First, w.Lost.Last)
	}
	for _, w := range e.Files.WALs {
		for _, g := range w.Gaps {
			if !g.Flipped {
				e.Lost = true
				problem("LWW040", parse.Span{File: g.File, Offset: g.Offset, Field: "sequence"}, fmt.Sprintf("sequence %d, %d expected", g.Got, g.Want),
					"Sequences %d to %d are missing before %s: a write-ahead log is missing. "+
						"The engine opens without a warning, and their rows are lost.", g.Want, g.Got-1, g.File)
			}
		}
	}
	if e.Files.WALMissing && !e.Lost {
		e.Lost = true
		problem("LWW040", parse.Span{File: "CURRENT", Field: "recovery-point"}, "no write-ahead log",
			"The write-ahead logs that the tables need are missing. The engine opens without a warning, and all rows since the last flush are lost, "+
				"including the vote and the member list.")
	}
}

// repairs are the files that have to be written for an engine to be as after is,
// which was read as if they were.
func repairs(e *ondisk.Engine, after *smartengine.Engine) []ondisk.RepairedFile {
	var out []ondisk.RepairedFile
	x := e.Files
	piece := func(file string, from, length int64) analyze.Part {
		return analyze.Part{Node: ondisk.Self, File: path.Join(e.Dir, file), Offset: from, Length: length}
	}
	if x.Current != nil && x.Current.NoNewline {
		const name = string(smartengine.CurrentFile)
		out = append(out, ondisk.RepairedFile{Name: name, Op: analyze.Assemble, Because: "this adds the missing line feed (LWW058)", Parts: []analyze.Part{piece(name, 0, -1),
			{Data: []byte("\n")}}, Lines: []string{x.Current.Text()}})
	}
	for _, n := range after.Filled {
		out = append(out, ondisk.RepairedFile{Name: fmt.Sprintf("%d.manifest", n), Op: analyze.Write,
			Because: "this recreates the missing empty manifest (LWW041)", Parts: []analyze.Part{},
			Lines: []string{}})
	}
	for _, f := range x.DataFiles {
		if f.Mendable() {
			good, header := f.Copies[f.Good-1].Offset, f.Copies[1].Offset
			out = append(out, ondisk.RepairedFile{Name: f.File, Op: analyze.Assemble, Because: "this replaces the damaged header with the intact one (LWW043)", Parts: []analyze.Part{
				piece(f.File, good, header), piece(f.File, good, header), piece(f.File, 2*header, -1),
			}, Lines: nil})
		}
	}
	return out
}

// beyondRepair says why no copy of the engine can be written that opens with
// all its tables and commits, "" if one can.
func beyondRepair(e *ondisk.Engine) string {
	after := e.AfterMending()
	x := after.Files
	still := prose.If(after != e, ", even after all possible repairs")
	switch {
	case e.Lost, after.Lost:
		return "LWW040: its engine has lost commits"
	case x.HasMissing && x.Opening.Cause != smartengine.NewEngine:
		return fmt.Sprintf("LWW041: %d.manifest is missing and may not have been empty", x.MissingManifest)
	case x.Current == nil && x.Opening.Cause != smartengine.NewEngine:
		return "LWW058: CURRENT of its engine is missing"
	case !after.Opens:
		return fmt.Sprintf("LWW042: its engine does not open%s (%s)", still, x.Opening.Cause)
	case slices.ContainsFunc(after.Problems, func(p ondisk.EngineProblem) bool { return p.Finding == "LWW041" }):
		return "LWW041: tables of its engine are lost"
	}
	return ""
}

// addHidden adds what only the mended engine shows.
func addHidden(e *ondisk.Engine) {
	if e.Mended == nil {
		return
	}
	for _, p := range e.Mended.Problems {
		if !has(e, p) {
			p.Detail = "This appears once the other damage is repaired. " + p.Detail
			e.Problems = append(e.Problems, p)
		}
	}
}
