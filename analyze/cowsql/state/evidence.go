package state

import (
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// At quotes a place in a file of the raft directory.
func (m *Member) At(file string, offset, length int64, field, quote string) []analyze.Evidence {
	return m.Place(parse.Span{File: m.Path(file), Offset: offset, Length: length, Field: field}, quote)
}

// Place quotes a place in a file of the host root.
func (m *Member) Place(s parse.Span, quote string) []analyze.Evidence {
	return analyze.Quote(m.Name(), s, quote)
}

// QuoteFile quotes a file as such.
func (m *Member) QuoteFile(file, quote string) []analyze.Evidence { return m.At(file, 0, 0, "", quote) }

// Itself quotes the raft directory as such.
func (m *Member) Itself(quote string) []analyze.Evidence {
	return m.Place(parse.Span{File: m.Data}, quote)
}

// Damage quotes a damage.
func (m *Member) Damage(d *parse.Damage) []analyze.Evidence {
	if d == nil {
		return nil
	}
	return m.At(d.File, d.Offset, d.Length, d.Field, d.Quote())
}

// FirstDamage quotes the first damage of a file, if it has any.
func (m *Member) FirstDamage(f *ondisk.File) []analyze.Evidence {
	if len(f.Damage) == 0 {
		return nil
	}
	return m.Damage(&f.Damage[0])
}

// EntryAt quotes an entry of a member's log.
func (m *Member) EntryAt(index uint64) []analyze.Evidence {
	var out []analyze.Evidence
	_ = View{m.Model}.Walk(index, index, func(e EntryView) error {
		out = append(out, analyze.Evidence{
			Span: parse.Span{File: e.File, Offset: e.Offset, Length: int64(e.Size), Field: "entry " + strconv.FormatUint(index, 10)}, Node: m.Name(),
			Quote: fmt.Sprintf("term %d, %s, %d bytes, checksum %08x", e.Term, e.Type, e.Size, e.CRC),
		})
		return nil
	})
	return out
}

// LogEvidence quotes the newest snapshot and the last entry that were read.
func (m *Member) LogEvidence() []analyze.Evidence {
	evidence := m.EntryAt(m.Log.Last)
	if s := m.NewestState(); s != nil {
		evidence = append(m.QuoteFile(s.Data.Name.File, "snapshot at index "+prose.Number(s.Index)), evidence...)
	}
	return evidence
}

// DataPremise implements analyze.DataWitness.
func (m *Model) DataPremise() analyze.Premise {
	claim := analyze.DataPresent.Of(m.Node.Name)
	switch {
	case len(m.Node.NewerFormats()) > 0:
		return claim.Unknown("a newer release wrote its files")
	case m.NewestState() != nil || m.Log.CommandsIn(1, m.Log.End) > 0:
		return claim.Shown("its snapshots and log entries were decoded", (&Member{Model: m}).LogEvidence())
	case m.Layout.OldLog:
		return claim.Unknown("lastwrite does not read the logs.db of LXD 3.14 and older")
	case m.Node.Role == cowsql.Spare.String():
		return claim.Standing("a spare holds no data")
	}
	return claim.Contradicted("it has no snapshot and no transaction")
}

// HasData reports whether a directory that is made from the member's files has more
// than lists of members.
func (m *Member) HasData(dir *Mending) bool {
	return dir.Base != nil || len(dir.Donors) > 0 || m.Log.CommandsIn(1, dir.End) > 0
}
