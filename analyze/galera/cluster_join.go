package galera

import (
	"fmt"
	"regexp"

	"github.com/lastwrite/lastwrite/analyze/prose"
)

// How a node would join another one.
const (
	ist = "ist" // only the missing write sets
	sst = "sst" // a copy of everything
)

// A join is a forecast of one node joining another.
type join struct {
	How    string // ist or sst
	Events uint64 // to be sent by IST
	Bytes  uint64 // of them, as they are in the donor's cache
	Why    string // of an SST
	Ahead  uint64 // seqnos that the joiner has and the donor has not
}

// joinAsIs forecasts m joining donor with the directories as they are and
// the recovered position passed on (galera/src/replicator_str.cpp).
func (m *model) joinAsIs(donor *model) join {
	switch {
	case m.State == nil:
		return join{How: sst, Why: "grastate.dat is missing"}
	case m.State.UUID.IsZero():
		return join{How: sst, Why: "grastate.dat has no cluster UUID"}
	}
	if m.refusal() != "" {
		return join{How: sst, Why: "the server cannot start on this directory, so it must join with an empty one"}
	}
	position := m.Span.Floor.LastProven()
	u, seqno, ok := m.SavedPosition()
	switch {
	case ok && u != donor.UUID, !ok && m.State.UUID != donor.UUID:
		return join{How: sst, Why: "its cluster UUID is different"}
	case ok:
		position = uint64(seqno)
	case m.UUID != m.State.UUID:
		return join{How: sst, Why: "grastate.dat and InnoDB have different cluster UUIDs"}
	case !m.Span.Known:
		return join{How: sst, Why: "its position is unknown"}
	}
	if m.Condition == incomplete {
		return join{How: sst, Why: m.Why}
	}
	return m.joinAt(donor, position)
}

// joinAt forecasts m joining donor from a position with the same group UUID.
// The provider compares numbers only: after a split brain a node joins the
// other side incrementally, and keeps its different rows.
func (m *model) joinAt(donor *model, position uint64) join {
	at := donor.Span.Floor.LastProven()
	switch {
	case position > at:
		return join{How: sst, Why: "it " + prose.Either(donor.Span.Ceiling.Below(position), "is", "may be") + " ahead of the donor", Ahead: position - at}
	case position+1 < donor.serves(at):
		return join{How: sst, Why: "the donor's gcache does not reach back to its position"}
	}
	t := donor.Cache.Tally(position+1, at)
	return join{How: ist, Events: at - position, Bytes: t.Bytes}
}

// volume says how much a full state transfer copies.
func (g *group) volume(donor *model) string { return aboutSize(donor.sizeOf(isTransferred)) }

// dataSize says how much space the data directory takes, "" if that is unknown.
func (m *model) dataSize() string { return aboutSize(m.dataBytes()) }

func (m *model) dataBytes() int64 { return m.sizeOf(func(string) bool { return true }) }

func aboutSize(bytes int64) string {
	return prose.If(bytes > 0, " (about %s)", roundedSize(uint64(max(bytes, 1<<20))))
}

// roundedSize words a size in whole MiB, and from 4 GiB in larger units.
func roundedSize(bytes uint64) string {
	if bytes >= 4<<30 {
		return prose.Size(bytes)
	}
	return fmt.Sprintf("%d MiB", bytes>>20)
}

// sizeOf sums the sizes of the selected files in the data directory.
func (m *model) sizeOf(isSelected func(name string) bool) (bytes int64) {
	for name, size := range m.Sizes {
		if m.InData(name) && isSelected(name) {
			bytes += size
		}
	}
	return bytes
}

// workFile matches the files that every server creates for itself, and localFile the others that no state transfer copies.
var (
	workFile  = regexp.MustCompile(`(^|/)(galera\.cache|ib_logfile\d+|ibtmp1)$`)
	localFile = regexp.MustCompile(`(^|/)(lost\+found|\.sst)/|(state\.dat|\.log|\.err|\.\d{6}(\.idx)?)$`)
)

func isTransferred(name string) bool {
	return !workFile.MatchString(name) && !localFile.MatchString(name)
}
