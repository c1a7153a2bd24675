package cowsql

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

// checkMissingMembers reports the members that were not provided and may be ahead.
func checkMissingMembers(g *group) check.Problems {
	if g.reference == nil || len(g.missing) == 0 {
		return nil
	}
	names := lists.Map(g.missing, func(s cowsql.Server) string { return fmt.Sprintf("%s (id %d, %s)", s.Address, s.ID, s.Role) })
	list := fmt.Sprintf("The configuration at index %s", prose.Number(g.refIndex))
	if g.refIndex == 0 {
		list = "The application's member list"
	}
	given := prose.Verb(len(names), "its directory was", "their directories were") + " not provided"
	if g.unnamed > 0 {
		unknown := lists.Map(g.unidentified(), (*member).name)
		given = fmt.Sprintf(
			"it is unknown which of them %s %s. If you know, specify it with --id NODE=MEMBER", prose.Join(unknown), prose.Verb(len(unknown), "is", "are"))
	}
	return check.Problems{check.New("LWC048", "", g.referenceEvidence(),
		"%s lists %s, and %s. A missing member may be ahead of all analyzed nodes. "+
			"Analyze again with its data directory. If the member is permanently lost, use --lost.",
		list, prose.Join(names), given)}
}

// checkMissingStandbys reports the standbys that may have the only copy of committed entries.
func checkMissingStandbys(g *group) check.Problems {
	n := len(g.standbys)
	if n == 0 {
		return nil
	}
	return check.Problems{check.New("LWC089", "", g.referenceEvidence(),
		"A majority of the voters is missing or damaged, and %s %s every entry. %s may have acknowledged writes that no analyzed node has. "+
			"Copy %s first: starting after a recovery from an older node destroys those writes.",
		prose.Verb(n, "the standby ", "the standbys ")+prose.Join(lists.Map(g.standbys, func(s cowsql.Server) string { return s.Address })),
		prose.Verb(n, "receives", "receive"), prose.Verb(n, "It", "They"), prose.Verb(n, "its directory", "their directories"))}
}

// checkQuorum reports that the provided members cannot elect a leader.
func checkQuorum(g *group) (found check.Problems) {
	if g.reference == nil || g.rebuildsAllMembers() {
		return nil
	}
	given := lists.Where(g.members, func(m *member) bool { return m.Server != nil && isVoter(*m.Server) && m.Copy == "" })
	voters := g.reference.Voters()
	present := min(voters, len(given)+len(g.unidentified()))
	if need := voters/2 + 1; present < need {
		found = append(found, check.New("LWC049", "", g.referenceEvidence(),
			"%s. The analyzed nodes cannot elect a leader without the missing voters or a new configuration (see the plan).",
			prose.Either(voters == 1, "The cluster's only voter was not provided",
				fmt.Sprintf("A quorum needs %d of the %d voters, but you provided %d", need, voters, present))))
	}
	m := g.members[0]
	withoutPeers := len(g.members) == 1 && len(g.missing) > 0
	withoutVote := m.Server != nil && !isVoter(*m.Server)
	if withoutPeers && withoutVote && m.Best != nil {
		found = append(found, check.New("LWC060", m.name(), g.referenceEvidence(),
			"%s is a %s in its own configuration, so it can never become leader. A new configuration must make it a voter (see the plan).",
			m.name(), m.Server.Role).With(needsMembership))
	}
	return found
}

func (g *group) referenceEvidence() []analyze.Evidence {
	if e := g.refNode.entryAt(g.refIndex); len(e) > 0 {
		return e
	}
	if s := g.refNode.newestSnapshot(); s != nil {
		return g.refNode.at(s.Meta.Name.File, cowsql.MetaHeaderSize, int64(s.Meta.Meta.Length), "configuration", "")
	}
	return nil
}
