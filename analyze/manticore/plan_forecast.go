package manticore

import (
	"bytes"
	"fmt"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// forecast is the host that the directory's steps make: what is known of the
// files that are copied, and what the parsers say of those that are written.
func (d *directory) forecast() *host {
	h := d.host
	out := &host{Name: h.Name, FS: h.FS, Data: h.Data, files: Files{}, Tree: analyze.Tree{Sizes: map[string]int64{}, Dirs: map[string]bool{".": true}}}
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
			f := h.files[s.File]
			if f != nil && f.Conf != nil {
				f = &File{Conf: corrected(f.Conf, h.DataDir)}
			}
			if f != nil {
				out.files[s.File] = f
			}
		case analyze.Cut:
			out.files[s.File] = &File{Log: upTo(h.files[s.File].Log)}
		case analyze.Write:
			b := s.Parts[0].Data
			if f, err := parseFile(manticore.KindOf(s.File), s.File, bytes.NewReader(b), bytes.NewReader(b), int64(len(b))); err == nil {
				out.files[s.File] = &f
			}
		}
	}
	if d.configured != nil {
		out.files[d.configured.File] = &File{Config: d.configured}
	}
	if out.IsPlain = h.IsPlain; h.IsPlain && h.Conf != nil {
		out.files[h.Conf.File] = h.files[h.Conf.File]
	}
	maps.Copy(out.files, d.repaired)
	out.build()
	out.settle(d.groups[0].options)
	for _, t := range out.Tables {
		t.Rewind = nil // it was repaired, or a stop or a transfer replaces the table
	}
	out.replay()
	out.Node = out.node(analyze.Candidate{Product: h.Node.Product, Data: h.Data})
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
func (b begin) write(hosts []*host, groups []*group, baseRuns bool) (dirs []*directory, refused map[*host]string) {
	unproven := map[claim]bool{}
	for {
		dirs, refused = nil, map[*host]string{}
		for _, h := range hosts {
			if h.inNone() {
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
		gs := results(dirs, groups[0].options)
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
func results(dirs []*directory, o analyze.Options) []*group {
	var hosts []*host
	for _, d := range dirs {
		if len(d.promise) > 0 {
			hosts = append(hosts, d.result)
		}
	}
	clusters, _ := rosters(hosts, o)
	return lists.Map(clusters, (*roster).judge)
}

// keeps reports whether a written directory is what is promised of it: it
// starts, serves the tables of the cluster, and holds what its grastate.dat
// says.
func keeps(gs []*group, p analyze.Promise) bool {
	g, m := promisee(gs, p)
	return m != nil && m.Start.Outcome == analyze.Clean && p.Kept(g.position(m)) && len(m.Host.unserved(m.Tables)) == 0
}

// promisee is whom a promise is about, and in which cluster; nil if nobody is.
func promisee(groups []*group, p analyze.Promise) (*group, *member) {
	for _, g := range groups {
		if m := g.member(p.Node); g.name == p.Cluster && m != nil {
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
		i := slices.IndexFunc(r.Parts, func(p *part) bool { return p.Name == g.name })
		switch w := d.begin[g]; {
		case w == nil:
		case w.Host == d.host && i < 0:
			return fmt.Sprintf("its manticore.json would not list cluster %s", g.name)
		case w.Host == d.host:
			if text := r.clusterStart(r.Parts[i], r.Server.Version); text != "" {
				return fmt.Sprintf("it would not bootstrap cluster %s: %s", g.name, text)
			}
		case i >= 0 && r.Parts[i].bootstraps(r.Server.Version):
			return fmt.Sprintf("it would bootstrap cluster %s a second time", g.name)
		}
	}
	return ""
}

// short lists what the directory of a member does not serve of its tables.
func (d *directory) short(w *member) (out []analyze.Loss) {
	var tables []string
	for _, name := range w.Tables {
		have, ok := w.tid(name)
		t := d.result.Tables[name]
		if text := d.tableLoss(w, name); text != "" {
			tables = append(tables, text)
		} else if ok && t != nil && t.Start < have {
			text = fmt.Sprintf("%s of table %s, missing from every replayable binlog", prose.Range("transaction", t.Start+1, have), name)
			out = append(out, analyze.Loss{Node: w.name(), Entries: uint64(have - t.Start), Select: analyze.SelectSalvage, Text: text})
		}
	}
	return append(documentLoss(w.name(), tables), out...)
}
