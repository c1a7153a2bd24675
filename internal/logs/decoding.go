package logs

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// Decoding says which filter the output of the server's decoder needs for the replay: see recovery.DecoderFilter.
func (r *Replay) Decoding() string {
	switch {
	case r.Filters.BrokenName != nil && r.Filters.Fragmented != nil:
		return recovery.FilteredAndMappedDecoding
	case r.Filters.BrokenName != nil:
		return analyze.FilteredDecoding
	case r.Filters.Fragmented != nil:
		return recovery.MappedDecoding
	}
	return analyze.PlainDecoding
}

// FilterNotes warn of what goes wrong in a replay by hand.
func (r *Replay) FilterNotes() (notes []string) {
	if table := r.Filters.BrokenName; table != nil {
		notes = append(notes, "the logs change "+DescribeObject(*table)+", whose name has a line break. lastwrite restore replays it safely, "+
			"but in a plain pipe from mariadb-binlog or mysqlbinlog it runs as SQL")
	}
	if table := r.Filters.Fragmented; table != nil {
		notes = append(notes, "the logs have fragmented row events of "+DescribeObject(*table)+", and perhaps of other tables. lastwrite restore replays all rows, "+
			"but a plain pipe from mariadb-binlog loses some without an error")
	}
	return notes
}

// FilteredNames returns the databases and tables that FilterNotes name.
func (r *Replay) FilteredNames() (names []analyze.Name) {
	if table := r.Filters.BrokenName; table != nil {
		names = append(names, NamesOf(*table)...)
	}
	if table := r.Filters.Fragmented; table != nil {
		names = append(names, NamesOf(*table)...)
	}
	return names
}
