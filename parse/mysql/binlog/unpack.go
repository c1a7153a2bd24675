package binlog

import "math"

// MaxUnpacked is the most bytes of one event that an Unpacker holds. An update of a row has two images of up to 1 GiB.
const MaxUnpacked = math.MaxInt32

// An Unpacker turns the events that a server has stored into those that it applies. It joins the fragments of a rows event, and
// opens a compressed transaction. What it cannot unpack keeps its type, and Event.Unread says why.
//
// A joined event covers the bytes of its fragments. The events of a compressed transaction all start where that starts,
// and only the last one has a length. So transactions keep their positions.
type Unpacker struct {
	// KeepsWhole is as in Options. Of other long events, only the start of the body is kept.
	KeepsWhole func(Type) bool

	fragments joiner
	payload   payloadReader
}

// AllTypes is a KeepsWhole that shortens nothing.
func AllTypes(Type) bool { return true }

// IsPacked is the least KeepsWhole of a Reader whose events go to an Unpacker. That also needs whole fragments to keep a whole rows event.
func IsPacked(t Type) bool { return t == PayloadType }

// Add takes the next stored event, and shows visit those that it completes. They are valid during the call.
// It returns false as soon as visit does.
func (u *Unpacker) Add(e *Event, visit func(*Event) bool) bool {
	if u.fragments.isOpen() && !u.fragments.isContinuedBy(e) && !u.End(visit) {
		return false
	}

	switch e.Type {
	case PartialRowsType:
		joined := u.fragments.add(e, u.KeepsWhole)
		return joined == nil || visit(joined)
	case PayloadType:
		return u.payload.read(e, u.KeepsWhole, visit)
	}
	return visit(e)
}

// End says that no further fragment can follow. It shows visit a rows event that still lacks one, as an unread event.
func (u *Unpacker) End(visit func(*Event) bool) bool {
	return !u.fragments.isOpen() || visit(u.fragments.abandon())
}

// withFault returns a copy of a stored event that cannot be unpacked.
func withFault(e *Event, fault string) *Event {
	out := *e
	out.fault = fault
	return &out
}
