//go:build trials

package life

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func (g *cutGalera) addArbitrator() {
	g.server.addArbitrator()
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
