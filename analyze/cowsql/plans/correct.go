package plans

import (
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/checks"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A correction is a small file with which the application refuses to start, as
// the log has it.
type correction struct {
	File  string     // relative to the node's root
	Text  string     // the whole file, or a line of it
	Value string     // what comes at At, if Text is a line
	At    parse.Span // the old value in that line
	Why   prose.Text
	For   string // the file that the application refuses, which differs from File if the two disagree

	Lost bool          // no log has it, and another member has the same file
	From *state.Member // that has it, nil if nobody was given
}

// corrections are the lists of members that m needs before its application starts.
func corrections(g *state.Group, m *state.Member) []correction {
	refused := append(lists.Map(m.Problems.With(checks.NeedsRewrite), func(p check.Problem) string { return p.Evidence[0].File }), wrongIdentity(m)...)
	if g.Reference == nil || len(refused) == 0 {
		return nil
	}
	next := membership{Servers: g.Reference.Servers, Targets: lists.Map(g.Members, func(o *state.Member) target { return target{member: o} })}
	nodes := next.nodes()
	own := slices.IndexFunc(nodes, func(n hostlayout.Node) bool { return n.ID.V == m.ID })
	if own < 0 {
		return nil
	}
	address := nodes[own].Address.V
	var out []correction
	for _, file := range refused {
		c := correction{File: file, For: file, Why: "the new content comes from the Raft log", Text: memberList(file, nodes, m.ID)}
		if l := m.Layout; path.Base(file) == "info.yaml" && l.Info != nil && l.Info.Address.V == address && l.Daemon != nil {
			c.File, c.At, c.Value = l.Daemon.At.File, l.Daemon.Address.At, string(hostlayout.EncodeAddress(address))
			if c.Text = "address: " + c.Value; c.At.Length == 0 { // no place to edit
				c.Text = string(hostlayout.EncodeDaemon(l.Daemon.Name.V, address))
			}
			c.Why = recovery.Line("if the host has really moved, create a plan with --address %s instead", m.Name()+"="+l.Daemon.Address.V)
		}
		if name := m.NameOf(m.ID); path.Base(file) == "daemon.yaml" && name != "" {
			c.Text = string(hostlayout.EncodeDaemon(name, address))
		}
		if trusts(m, file) {
			c.Lost, c.From, c.Text = true, trusting(g, m, file), ""
		}
		if (c.Text != "" || c.Lost) && !slices.ContainsFunc(out, func(x correction) bool { return x.File == c.File }) {
			out = append(out, c)
		}
	}
	return out
}

// trusts reports whether a file is a record of the trust store of microcluster, which has
// the certificate of one member. All members have the same ones.
func trusts(m *state.Member, file string) bool {
	return slices.ContainsFunc(m.Layout.TrustStore, func(n hostlayout.Node) bool { return n.At.File == file })
}

// trusting returns a member from which another one can take such a record, nil if there
// is none.
func trusting(g *state.Group, m *state.Member, file string) *state.Member {
	return lists.First(g.Members, func(o *state.Member) bool {
		if o == m || o.Copy != "" || o.Layout.Stale || !trusts(o, file) {
			return false
		}
		return !slices.ContainsFunc(o.Problems.With(checks.NeedsRewrite), func(p check.Problem) bool { return p.Evidence[0].File == file })
	})
}

// wrongIdentity are the files that take the member for another one, or place it where
// the others do not look for it.
func wrongIdentity(m *state.Member) []string {
	if m.Server == nil {
		return nil
	}
	var out []string
	if i := m.Layout.Info; i != nil && i.At.File != "" && (i.ID.V != m.ID || i.Address.V != m.Server.Address) {
		out = append(out, i.At.File)
	}
	if id := m.Layout.NodeID; id.At.File != "" && id.V != m.ID {
		out = append(out, id.At.File)
	}
	return out
}

// memberList is the text of one of the files in which the application keeps the
// members, for the one with that id; "" for other files.
func memberList(file string, nodes []hostlayout.Node, id uint64) string {
	own := lists.First(nodes, func(n hostlayout.Node) bool { return n.ID.V == id })
	var text []byte
	switch name := path.Base(file); {
	case name == "cluster.yaml":
		text = hostlayout.EncodeCluster(nodes)
	case name == "node-store":
		text, _ = hostlayout.EncodeNodeStore(nodes)
	case !own.ID.Set:
	case name == "info.yaml":
		text = hostlayout.EncodeInfo(own)
	case name == "node-id":
		text = strconv.AppendUint(nil, id, 10)
	case name == "server-info":
		text, _ = hostlayout.EncodeServerInfo(own)
	}
	return string(text)
}

// step writes the file into the copy of m that a plan makes.
func (c correction) step(m *state.Member) analyze.Step {
	if c.Lost {
		s := analyze.Step{Op: analyze.LeaveOut, Node: m.Name(), File: c.File, Because: "the application refuses to start with it, and no other analyzed " +
			"member has a copy"}
		if c.From != nil {
			s.Op, s.Because = analyze.Assemble, "the application refuses to start with the file of "+m.Name()
			s.Parts = []analyze.Part{{Node: c.From.Name(), File: c.File, Length: -1}}
		}
		return s
	}
	s := analyze.Step{
		Op: analyze.Write, Node: m.Name(), File: c.File, Because: "the application refuses to start with it", Parts: []analyze.Part{{Data: []byte(c.Text)}},
	}
	if at := c.At; at.Length > 0 {
		s.Op, s.Parts = analyze.Assemble, []analyze.Part{
			{Node: m.Name(), File: c.File, Length: at.Offset},
			{Data: []byte(c.Value)},
			{Node: m.Name(), File: c.File, Offset: at.Offset + at.Length, Length: -1},
		}
	}
	return s
}

// actions change the file on the host.
func (c correction) actions(m *state.Member, h *recovery.Host) []recovery.Action {
	if c.Lost {
		from := "another member"
		if c.From != nil {
			from = c.From.Name()
		}
		return []recovery.Action{do.Run{Why: "an unreadable record in the trust store stops the application",
			Text: analyze.Task(fmt.Sprintf("Copy %s of %s to %s.", c.File, from, m.Live(h, c.File)))}.With(step.Edits).On(h)}
	}

	file, lines := m.Live(h, c.File), strings.Split(strings.TrimSuffix(c.Text, "\n"), "\n")
	write := do.Write{Path: file, Lines: lines, Why: c.Why}.On(h)
	switch {
	case c.At.Length > 0:
		return []recovery.Action{do.Edit{Path: file, Lines: lines, Why: c.Why}.On(h)}
	case m.Has(c.File):
		return []recovery.Action{do.Keep{Path: file}.On(h), write}
	}
	return []recovery.Action{write}
}
