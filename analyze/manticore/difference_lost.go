package manticore

import (
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// Lost is what one host has and another lacks, and where it is stored.
type Lost struct {
	FS     fs.FS
	Tables []LostTable
	Logs   []LostLog // in the order of their numbers
}

// A LostTable is a range of TIDs of one table.
type LostTable struct {
	Name        string
	Meta        string // the file with its schema
	First, Last uint64
}

// A LostLog is a binary log.
type LostLog struct {
	Path string
	Log  *manticore.Log
}

// LostOf returns the transactions of replicated tables that x has and y lacks.
func LostOf(x, y *analyze.Node) (*Lost, bool) {
	a, okA := x.Model.(*judged)
	b, okB := y.Model.(*judged)
	if !okA || !okB {
		return nil, false
	}
	out := &Lost{FS: a.FS}
	for _, s := range a.in {
		i := slices.IndexFunc(b.in, func(o seat) bool { return o.g == s.g })
		for _, name := range s.m.Tables {
			t := a.Tables[name]
			if i < 0 || t == nil || !t.counted() {
				continue
			}
			first := int64(1) // all of it, unless the TIDs compare
			if other := b.Tables[name]; other != nil && other.counted() && !s.g.relate(s.m, b.in[i].m).Foreign {
				first = max(1, min(s.g.alone(s.m, b.in[i].m, name), other.Start+1))
			}
			if first <= t.Whole {
				out.Tables = append(out.Tables, LostTable{name, t.Meta.File, uint64(first), uint64(t.Whole)})
			}
		}
	}
	for _, l := range a.Logs {
		if !l.Missing && l.Log != nil {
			out.Logs = append(out.Logs, LostLog{l.Path, l.Log})
		}
	}
	return out, true
}
