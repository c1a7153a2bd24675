package state

import (
	"fmt"
	"regexp"

	"github.com/lastwrite/lastwrite/analyze/internal/provider"
	"github.com/lastwrite/lastwrite/kit/memo"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// How a node would join another one.
const (
	IST = "ist" // only the missing write sets
	SST = "sst" // a copy of everything
)

// A Join is a forecast of one node joining another.
type Join struct {
	How    string     // ist or sst
	Events uint64     // to be sent by IST
	Bytes  uint64     // of them, as they are in the donor's cache
	Why    prose.Text // of an SST
	Ahead  uint64     // seqnos that the joiner has and the donor has not
}

// JoinAsIs forecasts m joining donor with the directories as they are and
// the recovered position passed on (galera/src/replicator_str.cpp).
func (m *Model) JoinAsIs(donor *Model) Join {
	switch {
	case m.State == nil:
		return Join{How: SST, Why: "grastate.dat is missing"}
	case m.State.UUID.IsZero():
		return Join{How: SST, Why: "grastate.dat has no cluster UUID"}
	}
	if m.Refusal() != "" {
		return Join{How: SST, Why: "the server cannot start on this directory, so it must join with an empty one"}
	}
	position := m.Span.Floor.LastProven()
	u, seqno, ok := m.SavedPosition()
	switch {
	case ok && u != donor.UUID, !ok && m.State.UUID != donor.UUID:
		return Join{How: SST, Why: "its cluster UUID is different"}
	case ok:
		position = uint64(seqno)
	case m.UUID != m.State.UUID:
		return Join{How: SST, Why: "grastate.dat and InnoDB have different cluster UUIDs"}
	case !m.Span.Known:
		return Join{How: SST, Why: "its position is unknown"}
	}
	if m.Condition == Incomplete {
		return Join{How: SST, Why: m.Why}
	}
	return m.JoinAt(donor, position)
}

// JoinAt forecasts m joining donor from a position with the same group UUID.
// The provider compares numbers only: after a split brain a node joins the
// other side incrementally, and keeps its different rows.
func (m *Model) JoinAt(donor *Model, position uint64) Join {
	at := donor.Span.Floor.LastProven()
	switch {
	case position > at:
		return Join{How: SST, Why: "it " + prose.Either(donor.Span.Ceiling.Below(position), "is", "may be") + " ahead of the donor", Ahead: position - at}
	case position+1 < donor.Serves(at):
		return Join{How: SST, Why: "the donor's gcache does not reach back to its position"}
	}
	t := donor.Cache.Tally(position+1, at)
	return Join{How: IST, Events: at - position, Bytes: t.Bytes}
}

// Volume says how much a full state transfer copies.
func (g *Group) Volume(donor *Model) string { return aboutSize(donor.SizeOf(IsTransferred)) }

// DataSize says how much space the data directory takes, "" if that is unknown.
func (m *Model) DataSize() string { return aboutSize(m.DataBytes()) }

func (m *Model) DataBytes() int64 { return m.SizeOf(func(string) bool { return true }) }

func aboutSize(bytes int64) string {
	return prose.If(bytes > 0, " (about %s)", RoundedSize(uint64(max(bytes, 1<<20))))
}

// RoundedSize words a size in whole MiB, and from 4 GiB in larger units.
func RoundedSize(bytes uint64) string {
	if bytes >= 4<<30 {
		return prose.Size(bytes)
	}
	return fmt.Sprintf("%d MiB", bytes>>20)
}

// SizeOf sums the sizes of the selected files in the data directory.
func (m *Model) SizeOf(isSelected func(name string) bool) (bytes int64) {
	for name, size := range m.Sizes {
		if m.InData(name) && isSelected(name) {
			bytes += size
		}
	}
	return bytes
}

// WorkFile matches the files that every server creates for itself, and localFile the others that no state transfer copies.
var (
	WorkFile  = regexp.MustCompile(`(^|/)(galera\.cache|ib_logfile\d+|ibtmp1)$`)
	localFile = regexp.MustCompile(`(^|/)(lost\+found|\.sst)/|(state\.dat|\.log|\.err|\.\d{6}(\.idx)?)$`)
)

func IsTransferred(name string) bool { return isTransferred(name) }

// isTransferred is remembered, because each draft of a plan asks for all files of a node.
var isTransferred = memo.Func(func(name string) bool { return !WorkFile.MatchString(name) && !localFile.MatchString(name) })

// FoundNoDonor reports whether the node asked for a state transfer that never began, so that its files are still its own. The request
// alone writes sst_in_progress and the zero UUID. All data nodes wait like this if they rejoin an arbitrator that has outlived them,
// because its seqno is higher (measured with MariaDB 11.8).
func (m *Model) FoundNoDonor() bool {
	e := m.Engine
	mayHaveAsked := m.State != nil && (!provider.HasHistory(m.State) || m.SST != "")
	if !mayHaveAsked || m.UUID.IsZero() || e.Missing {
		return false
	}
	if e.Exact {
		return m.Node.Observed.FoundNoDonor(fmt.Sprintf("%s:%d", e.UUID, e.Seqno))
	}
	return !m.IsDown() && m.Node.Observed.FoundNoDonor(m.UUID.String()) // the log of a running server has lost no lines
}
