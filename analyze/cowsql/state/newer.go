package state

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// HasNewerMetadata reports whether the term and the vote are unknown because of their format.
func (m *Model) HasNewerMetadata() bool {
	return m.File("metadata1").IsNewer() || m.File("metadata2").IsNewer()
}

// despiteNewer says what does not depend on the node's files of a newer format.
func (m *Model) despiteNewer() analyze.Remainder {
	remainder := analyze.StepsRemain
	if len(m.newerEntries()) > 0 { // their terms and indexes are outside the payloads
		remainder = analyze.PositionRemains
	}

	for _, f := range lists.Where(m.Files, (*ondisk.File).IsNewer) {
		switch f.Name.Kind {
		case cowsql.KindMetadata: // the log alone decides an election
			if !m.Default.MayBeLater { // that server refuses the file
				remainder = analyze.PositionRemains
			}
		case cowsql.KindSnapshotData:
			remainder = analyze.PositionRemains
		default:
			return analyze.StateRemains
		}
	}
	return remainder
}

// newerEntries returns, once for each segment, the entries with valid checksums in an encoding of a later release.
func (m *Model) newerEntries() (out []parse.Damage) {
	for _, c := range m.Log.Configurations() {
		if c.Damage != nil && c.Damage.Kind == parse.NewVersion {
			d := *c.Damage
			d.Span = parse.Span{File: c.File, Field: d.Field}
			out = append(out, d)
		}
	}
	for _, s := range m.Log.Stretches {
		if got := s.Run.NewerCommand; got != "" {
			out = append(out, parse.Damage{Span: parse.Span{File: s.File, Field: "command.format"}, Kind: parse.NewVersion, Want: "1 with types 1 to 4", Got: got})
		}
	}
	return lists.Distinct(out, func(d parse.Damage) parse.Damage { return d })
}
