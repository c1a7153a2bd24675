package handback

import (
	"bytes"
	"fmt"

	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A place is where an event is stored. Several events may share their bytes.
type place struct {
	part
	index int // among those
}

// maxRereadBytes is how much a rereader keeps of the events before the wanted one.
const maxRereadBytes = 64 << 20

// A rereader returns the events of a transaction from the last to the first. Those that share their bytes can only be read forward,
// so it keeps the next ones.
type rereader struct {
	part  part
	first int // the index of kept[0]
	kept  []binlog.Event
}

// event returns one that is valid until the next call.
func (r *rereader) event(d *decoder, at place) (*binlog.Event, error) {
	if i := at.index - r.first; at.part == r.part && i >= 0 && i < len(r.kept) {
		return &r.kept[i], nil
	}
	if err := at.file.readBackward(at.Offset, at.Offset+at.Length); err != nil {
		return nil, err
	}

	r.part, r.first, r.kept = at.part, 0, nil
	size := 0
	err := d.walk(at.part, func(e *binlog.Event) bool {
		for ; size > maxRereadBytes; r.first, r.kept = r.first+1, r.kept[1:] {
			size -= binlog.HeaderSize + len(r.kept[0].Body)
			r.kept[0].Body = nil
		}
		size += binlog.HeaderSize + len(e.Body)
		r.kept = append(r.kept, *e)
		r.kept[len(r.kept)-1].Body = bytes.Clone(e.Body)
		return d.place.index < at.index
	})
	if err == nil && r.first+len(r.kept) != at.index+1 {
		err = fmt.Errorf("%w: it has changed since it was read", rowlog.ErrMalformed)
	}
	if err != nil {
		r.kept = nil
		return nil, err
	}
	return &r.kept[len(r.kept)-1], nil
}
