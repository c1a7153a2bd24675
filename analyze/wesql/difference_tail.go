package wesql

import (
	"context"
	"fmt"
	"io/fs"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/binlog"
	"github.com/lastwrite/lastwrite/parse/wesql"
)

// A Tail is the entries that one node holds and another does not.
type Tail struct {
	FS     fs.FS
	Data   string // the data directory in FS
	Ranges []analyze.Interval

	m *model
}

// TailOf returns the entries of x that y lacks, without those that y has purged.
func TailOf(x, y *analyze.Node) (*Tail, error) {
	a, isNode := x.Model.(*model)
	b, isOther := y.Model.(*model)
	g, judged := x.Judged.(*group)
	if !isNode || !isOther || !judged || x.Judged != y.Judged {
		return nil, fmt.Errorf("%s and %s have no consensus log in common", x.Name, y.Name)
	}
	only := lists.Where(lacks(a, b, forkOf(a, b, g.relate(a, b))), func(o analyze.Only) bool { return o.Why != "purged" })
	return &Tail{a.FS, a.Data, lists.Map(only, func(o analyze.Only) analyze.Interval { return o.Interval }), a}, nil
}

// Each visits all complete entries of the files that hold a part of the tail. The
// events of an entry start at offset in file.
func (t *Tail) Each(ctx context.Context, visit func(e *wesql.Entry, file string, offset int64, checksums bool)) error {
	unchecked := map[string]bool{}
	for _, l := range t.m.Chain {
		unchecked[l.Path] = l.Log != nil && l.Log.Checksum == binlog.NoChecksum
	}
	return t.m.entries(ctx, t.Ranges, func(e *wesql.Entry, file string, at int64) { visit(e, file, at+e.Start-e.Offset, !unchecked[file]) })
}
