package state

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A trace is what tells whose files a directory has. A node names its snapshots by its own
// clock, and ends segments at its own time (canonical/dqlite src/raft/uv_snapshot.c,
// src/raft/uv_append.c).
type trace struct {
	snapshots map[uint64]uint64 // when they were made, by index
	closed    []cowsql.Name     // segments, in their order
}

func (m *Member) trace() trace {
	t := trace{snapshots: map[uint64]uint64{}}
	for _, f := range m.Files {
		switch f.Name.Kind {
		case cowsql.KindSnapshotMeta:
			t.snapshots[f.Name.Index] = f.Name.Timestamp
		case cowsql.KindClosed:
			t.closed = append(t.closed, f.Name)
		}
	}
	slices.SortFunc(t.closed, func(a, b cowsql.Name) int { return cmp.Compare(a.First, b.First) })
	return t
}

// fits reports whether one node wrote both. Hosts that were booted together can agree in
// one snapshot by chance.
func (t trace) fits(o trace) bool {
	shared := 0
	for index, at := range t.snapshots {
		other, both := o.snapshots[index]
		if both && other != at {
			return false
		}
		if both {
			shared++
		}
	}
	if shared < 2 {
		return false
	}
	for i, j := 0, 0; i < len(t.closed) && j < len(o.closed); {
		a, b := t.closed[i], o.closed[j]
		if a.First <= b.Last && b.First <= a.Last && a.File != b.File {
			return false
		}
		if a.Last <= b.Last {
			i++
		} else {
			j++
		}
	}
	return true
}

// hostsOf numbers the hosts whose files the members have, and says how many there are.
func hostsOf(members []*Member) (host map[*Member]int, hosts int) {
	host = map[*Member]int{}
	var known []trace
	for _, m := range members {
		t := m.trace()
		i := slices.IndexFunc(known, t.fits)
		if i < 0 {
			i = len(known)
			known = append(known, t)
		}
		host[m] = i
	}
	return host, len(known)
}

// Host is where the member runs.
func (m *Member) Host() *recovery.Host {
	dir := m.Node.Path
	if m.Layout.Home == m.Data && m.Data != "." { // it was renamed
		dir = path.Join(dir, m.Home())
	}
	h := recovery.NewHost(m.Name(), m.Layout.Product, dir, m.Node.Host, "")
	h.SetLeftovers(m.leftoverDirectories())
	h.Below = m.Home()
	h.Live = m.Live(h, m.Data)
	return h
}

// Live returns where a file of the evidence, relative to the node's root, lies
// on the host; "" if nothing tells.
func (m *Member) Live(h *recovery.Host, file string) string {
	file = m.Relocated(file, m.Home())
	home := m.Layout.Home
	if home == m.Data {
		home = m.Home()
	}
	rel, ok := strings.CutPrefix(file+"/", home+"/")
	rel = strings.TrimSuffix(rel, "/")
	switch {
	case home == ".":
		rel = file
	case !ok && path.Join("/", home) == h.Data:
		return path.Join("/", file)
	case !ok:
		return ""
	}
	daemon := m.Layout.Product == hostlayout.Incus || m.Layout.Product == hostlayout.LXD
	if daemon && path.Base(path.Dir(m.Home())) != "database" && !strings.HasPrefix(rel, "database") {
		rel = path.Join("database", rel) // the copy begins there
	}
	return path.Join(h.Data, rel)
}
