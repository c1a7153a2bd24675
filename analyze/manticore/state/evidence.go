package state

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// QuoteState quotes a line of the member's grastate.dat.
func (m *Member) QuoteState(field string) []analyze.Evidence {
	if m.State == nil {
		return nil
	}
	f := m.State.SeqnoField
	switch field {
	case "safe_to_bootstrap":
		f = m.State.SafeField
	case "uuid":
		f = m.State.UUIDField
	}
	if !f.Present {
		return m.Host.At(parse.Span{File: m.State.File, Field: field}, field+" is missing")
	}
	return m.Host.At(f.Span, field+": "+f.Raw)
}

// Nodes quotes the list of nodes in the member's manticore.json.
func (m *Member) Nodes() []analyze.Evidence {
	return m.Host.At(m.Entry.NodesAt, prose.Join(m.Entry.Nodes))
}

// QuoteTables quotes where the TIDs of a member's tables are: the header, or the
// last record of the log.
func (m *Member) QuoteTables() []analyze.Evidence {
	all := analyze.Gather(m.Tables, func(name string) []analyze.Evidence { return EvidenceOf(m, name) })
	return all[:min(len(all), 8)]
}

func EvidenceOf(m *Member, name string) []analyze.Evidence {
	t := m.Host.Tables[name]
	if t == nil || t.Meta == nil {
		return nil
	}
	span := t.Meta.TIDAt
	span.File, span.Field = t.Meta.File, "tid"
	quote := fmt.Sprintf("table %s: tid %s", name, prose.Number(t.Meta.TID))
	if t.Fresh {
		for _, l := range m.Host.Logs {
			if l.Missing {
				continue
			}
			for _, x := range l.Tables {
				if x.Name == name && int64(x.Last) == t.Whole {
					span = parse.Span{File: l.Path, Length: l.End, Field: "transactions"}
					quote = fmt.Sprintf("table %s: last valid transaction %s", name, prose.Number(x.Last))
				}
			}
		}
	}
	return m.Host.At(span, quote)
}
