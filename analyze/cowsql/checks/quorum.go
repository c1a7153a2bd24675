package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkMissingMembers reports the members that were not provided and may be ahead.
func checkMissingMembers(g *state.Group) check.Problems {
	if g.Reference == nil || len(g.Missing) == 0 {
		return nil
	}
	names := lists.Map(g.Missing, func(s cowsql.Server) string { return fmt.Sprintf("%s (id %d, %s)", s.Address, s.ID, s.Role) })
	list := fmt.Sprintf("The configuration at index %s", prose.Number(g.RefIndex))
	if g.RefIndex == 0 {
		list = "The application's member list"
	}
	given := prose.Verb(len(names), "its directory was", "their directories were") + " not provided"
	if g.Unnamed > 0 {
		unknown := lists.Map(g.Unidentified(), (*state.Member).Name)
		given = fmt.Sprintf(
			"it is unknown which of them %s %s. If you know, specify it with --id NODE=MEMBER", prose.Join(unknown), prose.Verb(len(unknown), "is", "are"))
	}
	return check.Problems{check.New("LWC048", "", ReferenceEvidence(g),
		"%s lists %s, and %s. A missing member may be ahead of all analyzed nodes. "+
			"Analyze again with its data directory. If the member is permanently lost, use --lost.",
		list, prose.Join(names), given)}
}

// checkMissingStandbys reports the standbys that may have the only copy of committed entries.
func checkMissingStandbys(g *state.Group) check.Problems {
	n := len(g.Standbys)
	if n == 0 {
		return nil
	}
	return check.Problems{check.New("LWC089", "", ReferenceEvidence(g),
		"A majority of the voters is missing or damaged, and %s %s every entry. %s may have acknowledged writes that no analyzed node has. "+
			"Copy %s first: starting after a recovery from an older node destroys those writes.",
		prose.Verb(n, "the standby ", "the standbys ")+prose.Join(lists.Map(g.Standbys, func(s cowsql.Server) string { return s.Address })),
		prose.Verb(n, "receives", "receive"), prose.Verb(n, "It", "They"), prose.Verb(n, "its directory", "their directories"))}
}

// checkQuorum reports that the provided members cannot elect a leader.
func checkQuorum(g *state.Group) (found check.Problems) {
	if g.Reference == nil || g.RebuildsAllMembers() {
		return nil
	}
	given := lists.Where(g.Members, func(m *state.Member) bool { return m.Server != nil && state.IsVoter(*m.Server) && m.Copy == "" })
	voters := g.Reference.Voters()
	present := min(voters, len(given)+len(g.Unidentified()))
	if need := voters/2 + 1; present < need {
		found = append(found, check.New("LWC049", "", ReferenceEvidence(g),
			"%s. The analyzed nodes cannot elect a leader without the missing voters or a new configuration (see the plan).",
			prose.Either(voters == 1, "The cluster's only voter was not provided",
				fmt.Sprintf("A quorum needs %d of the %d voters, but you provided %d", need, voters, present))))
	}
	m := g.Members[0]
	withoutPeers := len(g.Members) == 1 && len(g.Missing) > 0
	withoutVote := m.Server != nil && !state.IsVoter(*m.Server)
	if withoutPeers && withoutVote && m.Best != nil {
		found = append(found, check.New("LWC060", m.Name(), ReferenceEvidence(g),
			"%s is a %s in its own configuration, so it can never become leader. A new configuration must make it a voter (see the plan).",
			m.Name(), m.Server.Role).With(NeedsMembership))
	}
	return found
}

func ReferenceEvidence(g *state.Group) []analyze.Evidence {
	if e := g.RefNode.EntryAt(g.RefIndex); len(e) > 0 {
		return e
	}
	if s := g.RefNode.NewestSnapshot(); s != nil {
		return g.RefNode.At(s.Meta.Name.File, cowsql.MetaHeaderSize, int64(s.Meta.Meta.Length), "configuration", "")
	}
	return nil
}
