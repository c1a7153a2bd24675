package state

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// What was committed, and what the files prove about it.
//
// A client is told of success once a majority of the voters has stored its entry
// (cowsql/raft src/replication.c replicationQuorum). Nothing on disk says how far
// that went, but some entries can only be there because others were committed
// before them:
//
//   - A snapshot holds committed entries alone (src/raft.c, TakeSnapshot in
//     src/replication.c).
//   - A leader takes a change of the members only once the one before is committed
//     (src/membership.c membershipCanChangeConfiguration).
//   - A lone voter commits what it has stored, at the latest when it starts again
//     (src/convert.c convertToLeader).
//   - A database takes one transaction at a time: from the moment at which its
//     leader writes the entry until that is committed, the write lock is held
//     (cowsql/cowsql src/vfs.c VfsPoll, VfsApply; canonical/dqlite likewise). So of
//     two transactions of one database in one term the first was committed. What a
//     leader without followers can add is one transaction a database and barriers.
//
// As long as nobody touches the directories, raft keeps committed entries: a
// majority has them, and nobody is elected without a vote of that majority
// (src/election.c electionVote). Directories that were put back from a backup can
// break that. Two traces show it even where no committed entry is missing:
//
//   - Whoever leads a term was elected by a majority, and each of these voters
//     wrote the term into its metadata before it answered; the candidate did so
//     before it asked (src/election.c electionStart). Voters that know only older
//     terms are older than their votes.
//   - A vote names a candidate that must know the term of the vote.
//
// All of this counts in src/ of cowsql/raft; canonical/dqlite has the same code in
// src/raft.

// Committed returns an index up to which the member's own log proves that every
// entry was committed when it was written; 0 if it proves none.
func (m *Member) Committed() uint64 {
	out := max(inTurn(m.Log), m.storedAlone())
	for _, s := range m.Pairs {
		if s.Meta.Meta.Stop == cowsql.MetaGood {
			out = max(out, s.Index)
		}
	}
	changes := lists.Where(m.Log.Configurations(), func(c ondisk.ConfigurationAt) bool { return !m.Log.MadeBy(c.Index) })
	if n := len(changes); n > 1 {
		out = max(out, changes[n-2].Index)
	}
	return out
}

// storedAlone returns the last entry that the member stored as the only voter.
func (m *Member) storedAlone() uint64 {
	out := uint64(0)
	list := m.Log.Configurations()
	for i, c := range list {
		last := m.Log.End
		if i+1 < len(list) {
			last = min(last, list[i+1].Index-1)
		}
		if last > c.Index && c.Damage == nil && onlyVoter(&c.Configuration, m.ID) {
			out = last
		}
	}
	return out
}

// onlyVoter reports whether a server votes, and no other does.
func onlyVoter(c *cowsql.Configuration, id uint64) bool {
	return c.Voters() == 1 && slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.ID == id && IsVoter(s) })
}

// leastPage is the size of the smallest page that SQLite has, in bytes: a command
// that is smaller writes none.
const leastPage = 512

// inTurn returns the last index up to which the order of the transactions proves
// that they were committed. Runs know the names of their databases, and not which
// transaction is of which: among more transactions than databases two are of one.
func inTurn(h *ondisk.History) uint64 {
	databases := map[string]bool{}
	term, transactions := uint64(0), 0
	for _, s := range slices.Backward(h.Stretches) {
		if s.Run.Partial > 0 { // several entries make a transaction
			return 0
		}
		for name := range s.Run.Commands {
			databases[name] = true
		}
		for index := min(s.Last(), h.End); index >= s.First; index-- {
			e := s.At(index)
			if e.Term != term {
				term, transactions = e.Term, 0
			}
			if e.Type != cowsql.Command || e.Size < leastPage {
				continue
			}
			if transactions++; transactions > len(databases) {
				return index
			}
		}
	}
	return 0
}

// RolledBack says what proves, by terms and votes, that voters are older than they
// were when w got its last entries; "" if nothing does.
func (g *Register) RolledBack(w *Member) string {
	term := w.Log.EndTerm
	c := w.electorate(term)
	if c == nil {
		return ""
	}
	var old []*Member
	for _, s := range c.Servers {
		if m := g.Owner(s); m != nil && IsVoter(s) && m.knownTerm() < term {
			old = append(old, m)
		}
	}
	if len(old) > 0 && c.Voters()-len(old) <= c.Voters()/2 {
		return fmt.Sprintf("%s has entries of term %d, so a majority voted in that term, but %s %s "+
			"an older term", w.Name(), term, prose.Join(Names(old)), prose.Verb(len(old), "has only", "have only"))
	}
	for _, m := range g.Members {
		l := m.Load
		if l.Metadata == "" || l.Vote == 0 || m.Copy != "" {
			continue
		}
		if o := g.Owner(cowsql.Server{ID: l.Vote}); o != nil && o != m && o.knownTerm() < l.Term {
			return fmt.Sprintf("%s voted for %s in term %d, but %s has only an older term", m.Name(), o.Name(), l.Term, o.Name())
		}
	}
	return ""
}

// knownTerm is the highest term that the member's files tell; all terms if its
// metadata is not there or may not be the newest.
func (m *Member) knownTerm() uint64 {
	if m.Load.Metadata == "" || m.MetadataDoubtful() {
		return MostTerms
	}
	return max(m.Load.Term, m.Log.LastTerm)
}

// electorate is the configuration whose voters elected the leader of a term, as
// the member's log has it; nil if that does not tell.
func (m *Member) electorate(term uint64) *cowsql.Configuration {
	begin := begins(m.Log, term)
	if begin == 0 {
		return nil
	}
	var out *cowsql.Configuration
	if s := m.NewestSnapshot(); s != nil && s.Meta.Meta.ConfigurationIndex < begin {
		out = &s.Meta.Meta.Configuration
	}
	for _, c := range m.Log.Configurations() {
		if c.Damage == nil && c.Index < begin {
			out = &c.Configuration
		}
	}
	return out
}

// begins returns the index of the first entry of a term, 0 if the log has none.
func begins(h *ondisk.History, term uint64) uint64 {
	first := uint64(0)
	for _, s := range slices.Backward(h.Stretches) {
		for index := s.Last(); index >= s.First; index-- {
			switch t := s.At(index).Term; {
			case t == term:
				first = index
			case t < term:
				return first
			}
		}
	}
	return first
}

// VotesIn is the configuration at the end of the member's log if it is a voter
// there, nil if it is not.
func (m *Member) VotesIn() *cowsql.Configuration {
	if _, c := m.Configuration(); c != nil && slices.ContainsFunc(c.Servers, func(s cowsql.Server) bool { return s.ID == m.ID && IsVoter(s) }) {
		return c
	}
	return nil
}

// MayHaveRunAlone reports whether the last configuration of a member is that of a recovery, or lets it commit without others.
func (m *Member) MayHaveRunAlone() bool {
	index, c := m.Configuration()
	return c != nil && (m.Log.MadeBy(index) && index < m.Log.End || onlyVoter(c, m.ID))
}
