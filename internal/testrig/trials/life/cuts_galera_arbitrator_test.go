//go:build trials

package life

import (
	"fmt"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// addArbitrator runs garbd under Debian's unit. The nodes list its address from their next start on.
func (g *cutGalera) addArbitrator() {
	addresses := lists.Map(g.members, func(h *host) string { return h.Address + ":4567" })
	h := g.addAuxiliary(map[string]string{"/etc/default/garb": fmt.Sprintf("GALERA_NODES=%q\nGALERA_GROUP=shop\n", strings.Join(addresses, " "))})
	for _, node := range g.members {
		option := "[mysqld]\nwsrep_cluster_address = gcomm://" + strings.Join(addresses, ",") + "," + h.Address + "\n"
		require.NoError(g, node.WriteFiles(map[string]string{"/etc/mysql/mariadb.conf.d/82-arbitrator.cnf": option}))
	}
	g.on(h, "systemctl start garb")
	require.NoError(g, g.awaitService(g.members))
	g.tally("clusters with an arbitrator")
}

// arbitratorKinds are the outages in which the drawn settings matter. TestGuide has those that a node survives.
func (g *cutGalera) arbitratorKinds() []outageKind {
	lion := g.members[0]
	brother := g.members[1]
	arbitrator := g.auxiliary[0]
	scenario := func(name string, outage func()) outageKind {
		return outageKind{name: name, run: func() {
			stop := g.startCutLoad(g.members)
			outage()
			stop()
			g.recoverWithArbitrator()
		}}
	}
	return []outageKind{
		scenario("both nodes and the arbitrator", func() { g.cut(lion, brother, arbitrator) }),
		scenario("only the arbitrator survives", func() { g.cut(lion, brother) }),
	}
}

func (g *cutGalera) recoverWithArbitrator() {
	g.bootAfterCut(lists.Where(g.auxiliary, func(h *host) bool { return !h.IsOn() })...)
	g.recoverAll(truth{keepsPlainSentence: g.isDurable})
	g.requireHealthy()
}

func (g *cutGalera) requireHealthy() {
	if a := g.survey().Answer; a.Kind != analyze.Fine {
		g.violatef("not healthy after the recovery", "%s", a.Headline)
	}
}
