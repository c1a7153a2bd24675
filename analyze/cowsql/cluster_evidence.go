package cowsql

import (
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// at quotes a place in a file of the raft directory.
func (m *member) at(file string, offset, length int64, field, quote string) []analyze.Evidence {
	return m.place(parse.Span{File: m.path(file), Offset: offset, Length: length, Field: field}, quote)
}

// place quotes a place in a file of the host root.
func (m *member) place(s parse.Span, quote string) []analyze.Evidence {
	return analyze.Quote(m.name(), s, quote)
}

// whole quotes a file as such.
func (m *member) whole(file, quote string) []analyze.Evidence { return m.at(file, 0, 0, "", quote) }

// itself quotes the raft directory as such.
func (m *member) itself(quote string) []analyze.Evidence {
	return m.place(parse.Span{File: m.Data}, quote)
}

// damage quotes a damage.
func (m *member) damage(d *parse.Damage) []analyze.Evidence {
	if d == nil {
		return nil
	}
	return m.at(d.File, d.Offset, d.Length, d.Field, d.Quote())
}

// firstDamage quotes the first damage of a file, if it has any.
func (m *member) firstDamage(f *file) []analyze.Evidence {
	if len(f.Damage) == 0 {
		return nil
	}
	return m.damage(&f.Damage[0])
}

// entryAt quotes an entry of a member's log.
func (m *member) entryAt(index uint64) []analyze.Evidence {
	var out []analyze.Evidence
	_ = View{m.model}.Walk(index, index, func(e EntryView) error {
		out = append(out, analyze.Evidence{
			Span: parse.Span{File: e.File, Offset: e.Offset, Length: int64(e.Size), Field: "entry " + strconv.FormatUint(index, 10)}, Node: m.name(),
			Quote: fmt.Sprintf("term %d, %s, %d bytes, checksum %08x", e.Term, e.Type, e.Size, e.CRC),
		})
		return nil
	})
	return out
}

// logEvidence quotes the newest snapshot and the last entry that were read.
func (m *member) logEvidence() []analyze.Evidence {
	evidence := m.entryAt(m.Log.Last)
	if s := m.newestState(); s != nil {
		evidence = append(m.whole(s.Data.Name.File, "snapshot at index "+prose.Number(s.Index)), evidence...)
	}
	return evidence
}

// DataPremise implements analyze.DataWitness.
func (m *model) DataPremise() analyze.Premise {
	claim := analyze.DataPresent.Of(m.Node.Name)
	switch {
	case len(m.Node.NewerFormats()) > 0:
		return claim.Unknown("a newer release wrote its files")
	case m.newestState() != nil || m.Log.commandsIn(1, m.Log.End) > 0:
		return claim.Shown("its snapshots and log entries were decoded", (&member{model: m}).logEvidence())
	case m.Layout.OldLog:
		return claim.Unknown("lastwrite does not read the logs.db of LXD 3.14 and older")
	case m.Node.Role == cowsql.Spare.String():
		return claim.Standing("a spare holds no data")
	}
	return claim.Contradicted("it has no snapshot and no transaction")
}

// hasData reports whether a directory that is made from the member's files has more
// than lists of members.
func (m *member) hasData(dir *mending) bool {
	return dir.Base != nil || len(dir.Donors) > 0 || m.Log.commandsIn(1, dir.End) > 0
}
