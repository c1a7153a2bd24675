package galera

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/galera"
)

// at quotes a place in a file of the node.
func (m *model) at(s parse.Span, quote string) []analyze.Evidence {
	return analyze.Quote(m.name(), s, quote)
}

// whole quotes a file as such.
func (m *model) whole(file, quote string) []analyze.Evidence {
	return m.at(parse.Span{File: file}, quote)
}

// conditionEvidence quotes the files that decided the node's condition.
func (m *model) conditionEvidence() []analyze.Evidence {
	switch {
	case m.Arbitrator && m.View != nil:
		return m.at(m.View.MyUUIDField.Span, m.View.MyUUID.String())
	case m.Arbitrator:
		return m.whole(cmp.Or(m.Log.File, m.Node.Path, m.Data), "a file of garbd")
	case m.SST != "":
		return m.whole(m.SST, "marker of an unfinished state transfer")
	case m.Engine.Missing:
		return append(m.stateEvidence(), m.whole(m.Layout.SystemFile("ibdata1"), "no such file")...)
	}
	return append(m.stateEvidence(), m.positionEvidence()...)
}

// endEvidence quotes the sources of lastShownSeqno.
func (m *model) endEvidence() []analyze.Evidence {
	evidence := m.conditionEvidence()
	if m.cacheFits() && m.Cache.Received() > 0 {
		evidence = append(evidence, m.eventEvidence(m.Cache.Received())...)
	}
	return evidence
}

// serverEvidence quotes what the reply, the unit and the log say about a running server.
func (m *model) serverEvidence() []analyze.Evidence { return m.Node.WitnessPremise().Evidence }

func (m *model) stateEvidence() []analyze.Evidence {
	switch {
	case m.State == nil:
		return m.whole(m.Layout.StateFile("grastate.dat"), "no such file")
	case m.State.Size == 0:
		return m.whole(m.State.File, "0 bytes")
	}
	return append(m.at(m.State.UUIDField.Span, m.State.UUID.String()), m.at(m.State.SeqnoField.Span, fmt.Sprint(m.State.Seqno))...)
}

func (m *model) positionEvidence() []analyze.Evidence {
	return m.at(parse.Span{File: m.Layout.SystemFile("ibdata1"), Field: "wsrep position"}, cmp.Or(m.Engine.Printed, m.reach()))
}

func damageEvidence(m *model, list []parse.Damage) []analyze.Evidence {
	return analyze.QuoteDamage(m.name(), list)
}

// eventEvidence quotes the cache at a seqno.
func (m *model) eventEvidence(seqno uint64) []analyze.Evidence {
	e, ok := m.Cache.At(seqno)
	if !ok {
		return m.whole(m.Layout.Cache, "")
	}
	return m.at(parse.Span{File: m.Cache.File, Offset: e.Offset(), Length: int64(e.Size), Field: "seqno " + strconv.FormatUint(seqno, 10)}, fmt.Sprintf("%s, digest %016x", kindOf(e), e.Digest))
}

func kindOf(e galera.Entry) string {
	if e.Type() == galera.WriteSetAction && e.TOI() {
		return "schema change"
	}
	return e.Type().String()
}
