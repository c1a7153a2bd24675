package tables

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Result accounts for the rows of a table.
type Result struct {
	Rows int64
	// Conflicts counts the rows that are not among Rows, because a newer one has the value of a unique key.
	Conflicts int64
	Losses    []Loss
	// Partial has the rows that a Salvage has read without some values, and Unverified counts those that it has read
	// from leaves with a wrong checksum. Neither are among Rows.
	Partial    []PartialRow
	Unverified int64
	Doubts     []string // why rows may be wrong
	Notes      []string // damage that cost nothing by itself

	partition string
	lastKey   string // of the last row that was read in it
	isInLoss  bool
	starts    []partitionStart
	damaged   []damagedLeaf
}

type partitionStart struct {
	name       string
	rowsBefore int64
}

// A Loss is a range of keys whose rows could not be read.
type Loss struct {
	Partition string `json:"partition,omitempty"`
	// After and Before are the keys of the readable rows around it; "" for the ends of the table or partition.
	After  string `json:"after"`
	Before string `json:"before"`
	Cause  string `json:"cause"` // the first
	Pages  int    `json:"pages"` // at least; the number of their rows is unknown
	Rows   int64  `json:"rows"`  // on readable pages
	// IsUnread says that the file could not be opened, so the rows may be intact.
	IsUnread bool `json:"unread,omitempty"`
	// Peers say what other nodes have in the range.
	Peers []string `json:"peers,omitempty"`

	firstKey   string // of Rows
	rowsBefore int64
}

// A run is a series of rows that were read, or with a cause, rows or pages that were not. A partial row has only its key.
type run struct {
	rows        int64
	pages       int
	first, last string
	cause       error
}

func (r *Result) startPartition(name string) {
	r.partition, r.lastKey, r.isInLoss = name, "", false
	r.starts = append(r.starts, partitionStart{name, r.Rows})
}

func (r *Result) add(next run) {
	switch {
	case next.cause != nil:
		if !r.isInLoss {
			r.Losses = append(r.Losses, Loss{
				Partition: r.partition, After: r.lastKey, Cause: next.cause.Error(), IsUnread: isFailedOpen(next.cause), rowsBefore: r.Rows,
			})
		}
		loss := &r.Losses[len(r.Losses)-1]
		loss.Pages, loss.Rows, loss.firstKey = loss.Pages+next.pages, loss.Rows+next.rows, cmp.Or(loss.firstKey, next.first)
		r.isInLoss = true
	case next.first != "":
		if r.isInLoss {
			r.Losses[len(r.Losses)-1].Before = next.first
		}
		r.Rows, r.lastKey, r.isInLoss = r.Rows+next.rows, next.last, false
	}
}

func (r *Result) describe(p *partition) {
	if p.index.Damage != nil {
		r.Notes = append(r.Notes, fmt.Sprintf("%s was scanned, because the index is damaged (%s)", p.space.Name(), p.index.Damage))
	}
	if p.space.UsedDoublewrite() {
		r.Notes = append(r.Notes, "the doublewrite buffer replaced a damaged page of "+p.space.Name())
	}
	if p.space.IsAhead() {
		r.Doubts = append(r.Doubts, p.space.Name()+" has pages that are newer than the redo log, so its rows are not of one moment")
	}
	r.Doubts = slices.Compact(r.Doubts)
}

// String describes the loss in one line.
func (l Loss) String() string {
	rows := "the rows"
	if l.Pages == 0 && l.Rows > 0 {
		rows = prose.Count(l.Rows, "row")
	}
	switch {
	case l.Pages == 0 && l.Rows == 1:
		rows = "the row " + l.firstKey
	case l.After == "" && l.Before == "":
		rows = "all rows"
	case l.After == "":
		rows += " before " + l.Before
	default:
		rows += " after " + l.After + prose.If(l.Before != "", " and before %s", l.Before)
	}
	more := prose.If(l.Pages > 1, "; %s in all", prose.Count(l.Pages, "page"))
	return fmt.Sprintf("%s%s (%s%s)", rows, prose.If(l.Partition != "", " of partition %s", l.Partition), l.Cause, more)
}
