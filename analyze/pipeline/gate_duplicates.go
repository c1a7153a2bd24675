package pipeline

import (
	"bytes"
	"context"
	"encoding/json"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
)

// maxComparedFiles limits the files whose first bytes are compared. Members differ in the first few.
const maxComparedFiles = 500

// doubtDuplicates makes the loss statement conditional if two nodes may be copies of one host. One of them then stands
// for a member that was never seen. The plan stays, because a directory that was cloned to other hosts looks the same.
func (r *run) doubtDuplicates(ctx context.Context, c *analyze.Cluster) {
	// A family that has recognized a copy does not count it as a member.
	isCounted := func(n analyze.ReadNode) bool {
		isUsed := func(p analyze.Plan) bool {
			return p.FateOf(n.Node.Name) != "" && p.FateOf(n.Node.Name) != analyze.FateUnused
		}
		hasData := n.Node.Position.Index > 0 && !n.Node.Empty
		return hasData && !n.Node.Observed.Running && slices.ContainsFunc(c.Plans, isUsed)
	}

	nodes := lists.Where(r.readNodesOf(c), isCounted)
	for len(nodes) > 1 {
		first := nodes[0]
		twins := lists.Where(nodes[1:], func(n analyze.ReadNode) bool { return r.mayBeOneHost(ctx, first, n) })
		nodes = lists.Where(nodes[1:], func(n analyze.ReadNode) bool {
			return !slices.ContainsFunc(twins, func(twin analyze.ReadNode) bool { return twin.Node == n.Node })
		})
		if len(twins) > 0 {
			reportDuplicates(c, append([]analyze.ReadNode{first}, twins...))
		}
	}
}

// readNodesOf compares names, because a Manticore host has a Node of its own in each cluster.
func (r *run) readNodesOf(c *analyze.Cluster) (nodes []analyze.ReadNode) {
	for _, n := range c.Nodes {
		read := lists.First(r.result.Read, func(read analyze.ReadNode) bool { return read.Node.Name == n.Name })
		if read.Node != nil && read.System == c.System {
			read.Node = n
			nodes = append(nodes, read)
		}
	}
	return nodes
}

func reportDuplicates(c *analyze.Cluster, nodes []analyze.ReadNode) {
	names := prose.Join(lists.Map(nodes, func(n analyze.ReadNode) string { return n.Node.Name }))
	evidence := analyze.Gather(nodes, func(n analyze.ReadNode) []analyze.Evidence {
		return analyze.Quote(n.Node.Name, parse.Span{File: n.Candidate.Data}, "the files of the same server")
	})
	sentence := names + " have the files of the same server. " +
		"If you copied one host more than once, copy the others and analyze again."
	addLead(c, "LWX018", sentence, "", evidence)

	premise := analyze.MembersPresent.Of("").Assumed(names+" were copied from different hosts", evidence...).EndedBy("copy each host again, or use lastwrite collect")
	for _, p := range plansAndFallbacks(c) {
		if len(p.Basis) > 0 {
			p.Basis = append(slices.Clip(p.Basis), premise)
		}
	}
}

// mayBeOneHost reports whether one server wrote both directories, and nothing shows that they are on different hosts.
func (r *run) mayBeOneHost(ctx context.Context, a, b analyze.ReadNode) bool {
	x, y := a.Node, b.Node
	if x.Observed.Facts != nil && y.Observed.Facts != nil {
		if !slices.Equal(x.Observed.Facts.Addresses, y.Observed.Facts.Addresses) {
			return false
		}
	}

	// A clone that has run as a member of its own may keep the UUID, but has another address.
	haveOtherAddresses := x.Identity.Address != "" && y.Identity.Address != "" && x.Identity.Address != y.Identity.Address
	if x.Identity.UUID != "" && x.Identity.UUID == y.Identity.UUID && !haveOtherAddresses {
		return true
	}

	// Members that have joined together can have identical data directories, and keep their IDs next to those.
	isFromFile := func(i analyze.Identity) bool { return i.ID != "" && i.Source != "" && i.Source != "--id" }
	if isFromFile(x.Identity) && isFromFile(y.Identity) && x.Identity.ID != y.Identity.ID && haveOtherAddresses {
		return false
	}

	// Members that hold the same data still differ in the files that each writes for itself.
	isLevel := x.Position.History == y.Position.History && x.Position.Index == y.Position.Index
	return isLevel && x.Observed.Fingerprint == y.Observed.Fingerprint && r.haveSameFiles(ctx, a, b)
}

// haveSameFiles compares the names and sizes in two data directories, and then their content as far as it is known.
func (r *run) haveSameFiles(ctx context.Context, a, b analyze.ReadNode) bool {
	first, firstSizes := r.listData(ctx, a)
	second, secondSizes := r.listData(ctx, b)
	if len(firstSizes) == 0 || !maps.Equal(firstSizes, secondSizes) {
		return false
	}
	if a.Node.Bundled || b.Node.Bundled {
		return haveSameEvidence(a.Reading, b.Reading)
	}

	// The files that identify a server are at the top, and may sort after thousands of tables.
	names := slices.Sorted(maps.Keys(firstSizes))
	isAtTop := func(name string) bool { return path.Dir(name) == "." }
	names = append(lists.Where(names, isAtTop), lists.Where(names, func(name string) bool { return !isAtTop(name) })...)

	return !slices.ContainsFunc(names[:min(len(names), maxComparedFiles)], func(name string) bool {
		_, x := analyze.Fingerprint(first, ".", []string{name})
		_, y := analyze.Fingerprint(second, ".", []string{name})
		return x != y
	})
}

// listData returns a node's data directory and the sizes of its files, none if it cannot be listed.
func (r *run) listData(ctx context.Context, n analyze.ReadNode) (fs.FS, map[string]int64) {
	dir, err := fs.Sub(r.sources[n.Node.Input].FS(), path.Join(n.Candidate.Dir, n.Candidate.Data))
	if err != nil {
		return nil, nil
	}
	tree, err := analyze.NewTree(ctx, dir)
	if err != nil {
		return nil, nil
	}
	return dir, tree.Sizes
}

func haveSameEvidence(a, b analyze.Reading) bool {
	unchanged := func(text string) string { return text }
	x, firstErr := json.Marshal(a.Evidence(unchanged))
	y, secondErr := json.Marshal(b.Evidence(unchanged))
	return firstErr == nil && secondErr == nil && bytes.Equal(x, y)
}
