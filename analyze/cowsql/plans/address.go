package plans

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// addressNow is where a server is reached from now on.
func addressNow(g *state.Group, s cowsql.Server) string {
	for _, name := range slices.Sorted(maps.Keys(g.Options.Addresses)) {
		if g.IsCalled(s, name) && strings.Contains(s.Address, ":") { // a stand-alone server has none
			_, oldPort := hostlayout.SplitAddress(s.Address)
			return hostlayout.WithPort(g.Options.Addresses[name], oldPort)
		}
	}
	return s.Address
}

// movedHosts are the addresses that the owner gave to members, beside those that the
// options name: what info.yaml and cluster.yaml, or the settings of Incus and LXD, say
// and no configuration of the log ever said. The others look for such a member at the
// address in the log, where nobody answers.
func movedHosts(g *state.Group) map[string]string {
	out := map[string]string{}
	for _, m := range g.Members {
		if m.Server == nil || m.Copy != "" || m.Layout.Stale {
			continue
		}
		now := addressOfOwner(m)
		if now != "" && now != m.Server.Address && !everHad(m, now) && !placedByOthers(g, m) {
			out[m.Server.Address] = now
		}
	}
	for _, m := range halfMoved(g) {
		maps.Copy(out, unfinishedMoves(g, m))
	}
	for _, s := range g.Reference.Servers {
		if slices.ContainsFunc(slices.Collect(maps.Keys(g.Options.Addresses)), func(name string) bool { return g.IsCalled(s, name) }) {
			delete(out, s.Address)
		}
	}
	maps.Copy(out, g.Options.Addresses)
	return out
}

// unfinishedMoves returns the new addresses, by the IDs of the servers, that a recovery has written into the log of a
// member which has not run since.
func unfinishedMoves(g *state.Group, m *state.Member) map[string]string {
	r := g.IntendedReconfiguration(m)

	// An interrupted plan may have installed the log, and not yet the application's files.
	if slices.ContainsFunc(m.Siblings, func(s *state.Model) bool { return s.IsLeftover(hostlayout.SetAside) }) {
		r = m.PendingReconfiguration()
	}
	if r == nil || !m.TakesPart() || g.HasOutlivedRecovery(m) {
		return nil
	}

	moves := map[string]string{}
	for _, s := range r.Moved() {
		// A member that was down for a while has not learned that the others have finished the move.
		current, isMember := state.ServerOf(g.Reference, s.ID)
		isFinished := current.Address == s.Address && g.ReferenceReconfiguration() == nil && m != g.RefNode
		if isMember && !isFinished {
			moves[strconv.FormatUint(s.ID, 10)] = s.Address
		}
	}
	return moves
}

// halfMoved returns the members with unfinishedMoves if the logs do not agree on them, and the operator has named no
// address.
func halfMoved(g *state.Group) []*state.Member {
	if len(g.Options.Addresses) > 0 || g.IsEquallyReconfigured() {
		return nil
	}
	return lists.Where(g.Members, func(m *state.Member) bool { return len(unfinishedMoves(g, m)) > 0 })
}

// placedByOthers reports whether another member's application has the member at the
// address in the log. Then its own files can as well be old ones.
func placedByOthers(g *state.Group, m *state.Member) bool {
	return slices.ContainsFunc(g.Members, func(o *state.Member) bool {
		return o != m && slices.ContainsFunc(o.Layout.Nodes(), func(n hostlayout.Node) bool { return n.Address.V == m.Server.Address })
	})
}

// addressOfOwner is where the application's files place the member, if more than one
// of them agree; "" if they do not.
func addressOfOwner(m *state.Member) string {
	l := m.Layout
	if l.LocalDB != nil {
		return l.LocalDB.ClusterEndpoint()
	}
	if l.Info == nil || l.Cluster == nil || l.Info.ID.V != m.ID {
		return ""
	}
	listed := slices.ContainsFunc(l.Cluster.Nodes, func(n hostlayout.Node) bool { return n.Address.V == l.Info.Address.V })
	if !listed {
		return ""
	}
	return l.Info.Address.V
}

// everHad reports whether a configuration in the member's files names an address.
func everHad(m *state.Member, address string) bool {
	return slices.ContainsFunc(m.EveryConfiguration(), func(c cowsql.Configuration) bool {
		return slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.Address == address })
	})
}

// moveHost writes the files beside the raft directory in which a member's
// program keeps addresses: the statements that it runs at its next start, and
// the lists of microcluster.
func moveHost(g *state.Group, m *state.Member, nodes []hostlayout.Node, write func(file string, parts ...analyze.Part)) {
	own := slices.IndexFunc(nodes, func(n hostlayout.Node) bool { return n.ID.V == m.ID })
	isMoved := len(g.Options.Addresses) > 0 || m.Original != nil
	if isMoved && own >= 0 && m.Layout.LocalNode != nil {
		write(m.Layout.LocalNode.File, analyze.Part{Data: hostlayout.EncodeCluster(nodes[own : own+1])})
	}
	if len(g.Options.Addresses) == 0 || m.Data == "." {
		return
	}
	if patch := hostlayout.EncodePatch(m.Layout.Product, nodes); patch != nil {
		write(path.Join(path.Dir(m.Data), "patch.global.sql"), analyze.Part{Data: patch})
	}
	records := slices.Clone(m.Layout.TrustStore)
	if m.Layout.Daemon != nil {
		records = append(records, *m.Layout.Daemon)
	}
	for _, n := range records {
		i := slices.IndexFunc(nodes, func(x hostlayout.Node) bool { return x.Name.V == n.Name.V })
		if i < 0 || !n.Address.Set || nodes[i].Address.V == n.Address.V {
			continue
		}
		if n.Address.At.Length == 0 { // the file has an encoding in which nothing can be put in its place
			if l := m.Layout; l.Daemon != nil && n.At.File == l.Daemon.At.File {
				write(n.At.File, analyze.Part{Data: hostlayout.EncodeDaemon(n.Name.V, nodes[i].Address.V)})
			}
			continue
		}
		from := n.Address.At
		write(from.File,
			analyze.Part{Node: inputName(m), File: from.File, Length: from.Offset},
			analyze.Part{Data: hostlayout.EncodeAddress(nodes[i].Address.V)},
			analyze.Part{Node: inputName(m), File: from.File, Offset: from.Offset + from.Length, Length: -1})
	}
}
