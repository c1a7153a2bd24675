package checks

import (
	"fmt"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// parsedLogs returns the files of the log that were read, listed or not.
func parsedLogs(m *ondisk.Model) []*ondisk.Link {
	return lists.Where(m.Chain, func(l *ondisk.Link) bool { return l.Log != nil })
}

// checkChecksums reports events with a wrong checksum.
func checkChecksums(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	for _, l := range parsedLogs(m) {
		name, log := path.Base(l.Path), l.Log
		if log.BadEvents == 0 {
			continue
		}
		first, inEntries := "an event outside any entry", l.Ledger != nil && len(l.Ledger.Bad) > 0
		if inEntries {
			first = prose.Entry(l.Ledger.Bad[0].Term, l.Ledger.Bad[0].Index)
		}
		p := check.New("LWW002", m.Name, m.QuoteDamage(l.Path, parse.BadChecksum),
			"%d events of %s have a bad checksum, the first in %s. The server does not verify checksums at startup, so it replicates and applies the "+
				"damaged entry. With source_verify_checksum=ON it truncates the log before that entry instead.",
			log.BadEvents, name, first)
		switch {
		case !inEntries:
			p = p.Harmless("the damaged events belong to no entry")
		case l.Listed && l.Readable():
			p = p.With(ondisk.CorruptEntries)
		}
		found = append(found, p)
	}
	return found
}

// checkLogStructure reports entries whose index, length or term no leader writes.
func checkLogStructure(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	malformed := fmt.Sprintf("the log of %s has malformed entries", m.Name)
	for _, l := range parsedLogs(m) {
		name := path.Base(l.Path)
		add := func(p check.Problem) {
			if l.Listed {
				p = p.LossUnknown(malformed)
			}
			found = append(found, p)
		}
		if s := l.Log.Server; s.Malformed != "" {
			p := check.New("LWW004", m.Name, m.At(parse.Span{File: l.Path, Offset: s.From, Length: s.To - s.From, Field: "index"}, s.Malformed),
				"The entry index decreases in %s at byte %s, after entry %s. If this is the last file, the server refuses to start.",
				name, prose.Number(s.From), prose.Number(s.Index))
			if l == m.Log.LastFile {
				p = p.With(ondisk.UnusableLog).Because("the entry index in its log decreases")
			}
			add(p)
		}
		for _, x := range l.Log.Misfits {
			if c := m.Log.Cut; c != nil && l.Path == c.File && x.Offset >= c.From {
				continue
			}
			add(check.New("LWW006", m.Name, m.At(x.Span, fmt.Sprintf("%d bytes declared, %d found", x.Want, x.Got)),
				"In %s, %s declares %d bytes but has %d. The server notices only when it reads the entry, not at startup.",
				name, prose.Entry(x.Term, x.Index), x.Want, x.Got))
		}
		for _, x := range l.Log.Decreases {
			add(check.New("LWW013", m.Name, m.At(x.Span, fmt.Sprintf("term %d after term %d", x.Got, x.Want)),
				"The term decreases from %d to %d in %s, which a leader never writes.", x.Want, x.Got, name))
		}
	}
	return found
}

// checkLogGaps reports entries and files that are missing from the log.
func checkLogGaps(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	for _, h := range m.Log.Holes {
		if h.Bridged {
			continue // checkUnlistedLogs names the file that has them
		}
		p := describeGap(m, h)
		if h.Inside(&m.Log) || !h.Seen {
			p = p.With(ondisk.LogGap)
		}
		switch {
		case h.Seen && m.CutShort() && h.File == m.Log.LastFile.Path:
			p = p.With(check.MayBeAhead).LossUnknown(logEndMissing(m)).
				Loses(analyze.Loss{Node: m.Name, Text: fmt.Sprintf("the entries of %s, which is missing", path.Base(h.File))})
		case slices.ContainsFunc(parsedLogs(m), func(l *ondisk.Link) bool { return hasGapAt(l, h.At) }):
			p = p.LossUnknown(fmt.Sprintf("entries are missing inside %s of %s", path.Base(h.File), m.Name))
		}
		found = append(found, p)
	}
	return found
}

// hasGapAt reports whether entries are missing inside the file, at that place. No plan
// can repair that by leaving out older files.
func hasGapAt(l *ondisk.Link, at parse.Span) bool {
	for _, gap := range l.Log.Gaps {
		if gap.Span == at {
			return true
		}
	}
	return false
}

func logEndMissing(m *ondisk.Model) string {
	return fmt.Sprintf("the last part of the log of %s is missing", m.Name)
}

func describeGap(m *ondisk.Model, h ondisk.Hole) check.Problem {
	name := path.Base(h.File)
	if !h.Seen {
		return check.New("LWW005", m.Name, m.At(h.At, fmt.Sprintf("entry %s follows %d", prose.Number(h.Last+1), h.First-1)),
			"Entries %s to %s are missing before %s. The server starts, and fails later when it reads across the gap.",
			prose.Number(h.First), prose.Number(h.Last), name)
	}
	missing := prose.If(h.Last != 0, " Entries %s to %s are missing.", prose.Number(h.First), prose.Number(h.Last))
	l := lists.First(m.Chain, func(l *ondisk.Link) bool { return l.Path == h.File })
	if l == nil || l.Missing {
		return check.New("LWW007", m.Name, m.At(h.At, "./"+name),
			"The log index lists %s, which is missing.%s The server refuses to start.", name, missing)
	}
	evidence := m.QuoteDamage(h.File)
	if len(evidence) == 0 {
		evidence = m.At(parse.Span{File: h.File}, fmt.Sprintf("%d bytes", l.Size))
	}
	return check.New("LWW008", m.Name, evidence,
		"%s has only %d bytes and no header with its first entry index.%s The server refuses to start.", name, l.Size, missing)
}
