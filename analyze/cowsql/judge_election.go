package cowsql

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// CheckElection returns an error if the analyzed nodes of a cluster cannot elect a leader, even with all members that were not provided.
// A voter counts unless its own files give it another ID or address than its log does.
func CheckElection(c *analyze.Cluster) error {
	var astray []string
	voters := 0
	for _, n := range c.Nodes {
		m, ok := n.Model.(*state.Model)
		if !ok || n.Position.Index == 0 {
			continue
		}
		_, config := m.Configuration()
		id, own := m.Layout.Identity()
		if config == nil || id == 0 {
			continue
		}
		voters = max(voters, config.Voters())

		// A sole voter elects itself at any address.
		s, isListed := state.ServerOf(config, id)
		isElsewhere := state.IsVoter(s) && config.Voters() > 1 && own.Address != "" && own.Address != s.Address
		if !isListed && !m.ForgotSettings() || isListed && isElsewhere {
			astray = append(astray, n.Name)
		}
	}

	if len(astray) == 0 || voters-len(astray) > voters/2 {
		return nil
	}
	return fmt.Errorf("the result cannot elect a leader: the own files and the Raft log of %s disagree on the ID or address", prose.Join(astray))
}
