package manticore

import (
	"io/fs"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// Lost is what one host has and another lacks, and where it is stored.
type Lost struct {
	FS     fs.FS
	Tables []LostTable
	Logs   []LostLog // in the order of their numbers

	WriteSets []LostWriteSets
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

// A LostWriteSets is a range of seqnos that a galera.cache holds, and no table.
type LostWriteSets struct {
	Path        string
	Index       *galera.Index
	First, Last int64
}

// LostOf returns the transactions of replicated tables that x has and y lacks. If y is
// nil, it returns those that the files of x hold and that a start of x does not serve.
func LostOf(x, y *analyze.Node) (*Lost, bool) {
	a, ok := x.Model.(*judged)
	b := a
	if ok && y != nil {
		b, ok = y.Model.(*judged)
	}
	if !ok {
		return nil, false
	}
	out := &Lost{FS: a.FS}
	for _, s := range a.in {
		if only, ok := s.g.surviving(); ok && only.member == s.m {
			out.WriteSets = append(out.WriteSets, LostWriteSets{s.m.Cache.File, &s.m.Cache.Index, only.first, only.last})
		}
		i := slices.IndexFunc(b.in, func(o seat) bool { return o.g == s.g })
		for _, name := range s.m.Tables {
			t := a.Tables[name]
			if i < 0 || t == nil || !t.counted() {
				continue
			}
			if first := s.firstLacking(b.in[i].m, name); first <= t.Whole {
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

// firstLacking returns the first TID of a table of s that other, which may be the same member, does not serve after a start.
func (s seat) firstLacking(other *member, name string) int64 {
	t := other.Host.Tables[name]
	switch {
	case t == nil, !t.counted(), t.Refused != "":
		return 1
	case other == s.m:
		return t.Start + 1
	case s.g.relate(s.m, other).Foreign: // the TIDs do not compare
		return 1
	}
	return max(1, min(s.g.alone(s.m, other, name), t.Start+1))
}
