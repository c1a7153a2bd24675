package plans

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/checks"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// forecast is the host that the directory's steps make: what is known of the
// files that are copied, and what the parsers say of those that are written.
func (d *directory) forecast() *ondisk.Host {
	h := d.host
	out := &ondisk.Host{Name: h.Name, FS: h.FS, Data: h.Data, Files: ondisk.Files{}, Tree: analyze.Tree{Sizes: map[string]int64{}, Dirs: map[string]bool{".": true}}}
	for _, s := range d.steps {
		if s.Op == analyze.LeaveOut {
			continue
		}
		out.Sizes[s.File] = h.Sizes[s.File]
		for dir := path.Dir(s.File); !out.Dirs[dir]; dir = path.Dir(dir) {
			out.Dirs[dir] = true
		}
		switch s.Op {
		case analyze.Copy:
			f := h.Files[s.File]
			if f != nil && f.Conf != nil {
				f = &ondisk.File{Conf: ondisk.Corrected(f.Conf, h.DataDir)}
			}
			if f != nil {
				out.Files[s.File] = f
			}
		case analyze.Cut:
			out.Files[s.File] = &ondisk.File{Log: upTo(h.Files[s.File].Log)}
		case analyze.Write:
			b := s.Parts[0].Data
			if f, err := ondisk.ParseFile(manticore.KindOf(s.File), s.File, bytes.NewReader(b), bytes.NewReader(b), int64(len(b))); err == nil {
				out.Files[s.File] = &f
			}
		}
	}
	if d.configured != nil {
		out.Files[d.configured.File] = &ondisk.File{Config: d.configured}
	}
	if out.IsPlain = h.IsPlain; h.IsPlain && h.Conf != nil {
		out.Files[h.Conf.File] = h.Files[h.Conf.File]
	}
	maps.Copy(out.Files, d.repaired)
	out.Build()
	out.Settle(d.groups[0].Options)
	for _, t := range out.Tables {
		t.Rewind = nil // it was repaired, or a stop or a transfer replaces the table
	}
	out.ReplayLogs()
	out.Node = out.NewNode(analyze.Candidate{Product: h.Node.Product, Data: h.Data})
	return out
}

// upTo is a log that was cut after its last valid record.
func upTo(l *manticore.Log) *manticore.Log {
	c := *l
	c.Size, c.Stop, c.Damage, c.Broken = l.End, manticore.EndOfFile, nil, manticore.Broken{}
	c.Behind, c.BehindAt, c.BehindCount = nil, 0, 0
	return &c
}

// A claim is one host in one cluster.
type claim struct{ cluster, node string }

// write makes the directories of the hosts. A position that a directory, read
// again, does not have is taken back: that node joins by a full state transfer.
// refused says of the others why there is none.
func (b begin) write(hosts []*ondisk.Host, groups []*state.Group, baseRuns bool) (dirs []*directory, refused map[*ondisk.Host]string) {
	unproven := map[claim]bool{}
	for {
		dirs, refused = nil, map[*ondisk.Host]string{}
		for _, h := range hosts {
			if state.InNone(h) {
				refused[h] = "LWM007: it belongs to no cluster"
				continue
			}
			d := &directory{host: h, begin: b, groups: groups, unproven: unproven, baseRuns: baseRuns}
			if why := d.make(); why != "" {
				refused[h] = why
				continue
			}
			if why := d.unfit(); why != "" {
				refused[h] = why
				continue
			}
			dirs = append(dirs, d)
		}
		kept := true
		gs := results(dirs, groups[0].Options)
		for _, d := range dirs {
			for _, p := range d.promise {
				c := claim{p.Cluster, p.Node}
				_, m := promisee(groups, p)
				if !unproven[c] && (!keeps(gs, p) || len(d.short(m)) > 0) {
					unproven[c], kept = true, false
				}
			}
		}
		if kept {
			return dirs, refused
		}
	}
}

// results judges the written directories that have a position, as repair does
// before it keeps them.
func results(dirs []*directory, o analyze.Options) []*state.Group {
	var hosts []*ondisk.Host
	for _, d := range dirs {
		if len(d.promise) > 0 {
			hosts = append(hosts, d.result)
		}
	}
	clusters, _ := state.Rosters(hosts, o)
	return lists.Map(clusters, checks.Judge)
}

// keeps reports whether a written directory is what is promised of it: it
// starts, serves the tables of the cluster, and holds what its grastate.dat
// says.
func keeps(gs []*state.Group, p analyze.Promise) bool {
	g, m := promisee(gs, p)
	return m != nil && m.Start.Outcome == analyze.Clean && p.Kept(g.Position(m)) && len(m.Host.Unserved(m.Tables)) == 0
}

// promisee is whom a promise is about, and in which cluster; nil if nobody is.
func promisee(groups []*state.Group, p analyze.Promise) (*state.Group, *state.Member) {
	for _, g := range groups {
		if m := g.Member(p.Node); g.Name == p.Cluster && m != nil {
			return g, m
		}
	}
	return nil, nil
}

// unfit says why the directory is of no use, "" if it is: a start of it fails,
// or begins a cluster that another node begins, or not the one that it should.
func (d *directory) unfit() string {
	r := d.result
	if r.Replay.Outcome != analyze.Clean {
		return "it would not start: " + r.Replay.Error
	}
	for _, g := range d.groups {
		i := slices.IndexFunc(r.Parts, func(p *ondisk.Part) bool { return p.Name == g.Name })
		switch w := d.begin[g]; {
		case w == nil:
		case w.Host == d.host && i < 0:
			return fmt.Sprintf("its manticore.json would not list cluster %s", g.Name)
		case w.Host == d.host:
			if text := r.ClusterStart(r.Parts[i], r.Server.Version); text != "" {
				return fmt.Sprintf("it would not bootstrap cluster %s: %s", g.Name, text)
			}
		case i >= 0 && r.Parts[i].Bootstraps(r.Server.Version):
			return fmt.Sprintf("it would bootstrap cluster %s a second time", g.Name)
		}
	}
	return ""
}

// short lists what the directory of a member does not serve of its tables.
func (d *directory) short(w *state.Member) (out []analyze.Loss) {
	var tables []string
	for _, name := range w.Tables {
		have, ok := w.TID(name)
		t := d.result.Tables[name]
		if text := d.tableLoss(w, name); text != "" {
			tables = append(tables, text)
		} else if ok && t != nil && t.Start < have {
			text = fmt.Sprintf("%s of table %s, missing from every replayable binlog", prose.Range("transaction", t.Start+1, have), name)
			out = append(out, analyze.Loss{Node: w.NodeName(), Entries: uint64(have - t.Start), Select: analyze.SelectSalvage, Text: text})
		}
	}
	return append(documentLoss(w.NodeName(), tables), out...)
}
