package state

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// At quotes a place in a file of the node.
func (m *Model) At(s parse.Span, quote string) []analyze.Evidence {
	return analyze.Quote(m.Name(), s, quote)
}

// Whole quotes a file as such.
func (m *Model) Whole(file, quote string) []analyze.Evidence {
	return m.At(parse.Span{File: file}, quote)
}

// ConditionEvidence quotes the files that decided the node's condition.
func (m *Model) ConditionEvidence() []analyze.Evidence {
	switch {
	case m.Arbitrator && m.View != nil:
		return m.At(m.View.MyUUIDField.Span, m.View.MyUUID.String())
	case m.Arbitrator:
		return m.Whole(cmp.Or(m.Log.File, m.Node.Path, m.Data), "a file of garbd")
	case m.SST != "":
		return m.Whole(m.SST, "marker of an unfinished state transfer")
	case m.Engine.Missing:
		return append(m.StateEvidence(), m.Whole(m.Layout.SystemFile("ibdata1"), "no such file")...)
	}
	return append(m.StateEvidence(), m.PositionEvidence()...)
}

// EndEvidence quotes the sources of lastShownSeqno.
func (m *Model) EndEvidence() []analyze.Evidence {
	evidence := m.ConditionEvidence()
	if m.CacheFits() && m.Cache.Received() > 0 {
		evidence = append(evidence, m.EventEvidence(m.Cache.Received())...)
	}
	return evidence
}

// ServerEvidence quotes what the reply, the unit and the log say about a running server.
func (m *Model) ServerEvidence() []analyze.Evidence { return m.Node.WitnessPremise().Evidence }

func (m *Model) StateEvidence() []analyze.Evidence {
	switch {
	case m.State == nil:
		return m.Whole(m.Layout.StateFile("grastate.dat"), "no such file")
	case m.State.Size == 0:
		return m.Whole(m.State.File, "0 bytes")
	}
	return append(m.At(m.State.UUIDField.Span, m.State.UUID.String()), m.At(m.State.SeqnoField.Span, fmt.Sprint(m.State.Seqno))...)
}

func (m *Model) PositionEvidence() []analyze.Evidence {
	return m.At(parse.Span{File: m.Layout.SystemFile("ibdata1"), Field: "wsrep position"}, cmp.Or(m.Engine.Printed, m.Reach()))
}

func DamageEvidence(m *Model, list []parse.Damage) []analyze.Evidence {
	return analyze.QuoteDamage(m.Name(), list)
}

// EventEvidence quotes the cache at a seqno.
func (m *Model) EventEvidence(seqno uint64) []analyze.Evidence {
	e, ok := m.Cache.At(seqno)
	if !ok {
		return m.Whole(m.Layout.Cache, "")
	}
	return m.At(parse.Span{File: m.Cache.File, Offset: e.Offset(), Length: int64(e.Size), Field: "seqno " + strconv.FormatUint(seqno, 10)}, fmt.Sprintf("%s, digest %016x", KindOf(e), e.Digest))
}

func KindOf(e galera.Entry) string {
	if e.Type() == galera.WriteSetAction && e.TOI() {
		return "schema change"
	}
	return e.Type().String()
}
