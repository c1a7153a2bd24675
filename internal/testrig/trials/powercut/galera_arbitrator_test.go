package powercut

import (
	"fmt"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// addArbitrator runs garbd under Debian's unit. The nodes list its address from their next start on.
func (g *galera) addArbitrator() {
	addresses := lists.Map(g.hosts, func(h *host) string { return h.Address + ":4567" })
	h := g.addAuxiliary(map[string]string{"/etc/default/garb": fmt.Sprintf("GALERA_NODES=%q\nGALERA_GROUP=real\n", strings.Join(addresses, " "))})
	for _, node := range g.hosts {
		option := "[mysqld]\nwsrep_cluster_address = gcomm://" + strings.Join(addresses, ",") + "," + h.Address + "\n"
		require.NoError(g, node.WriteFiles(map[string]string{"/etc/mysql/mariadb.conf.d/82-arbitrator.cnf": option}))
	}
	g.run(h, "systemctl start garb")
	require.NoError(g, g.awaitService(g.hosts))
	g.count("clusters with an arbitrator")
}

// arbitratorKinds are the six scenarios of TASSTA's guide, and an outage that the arbitrator survives.
func (g *galera) arbitratorKinds() []outageKind {
	lion := g.hosts[0]
	brother := g.hosts[1]
	arbitrator := g.auxiliary[0]
	scenario := func(name string, outage func()) outageKind {
		return outageKind{name: name, run: func() {
			stop := g.startLoad(g.hosts)
			outage()
			stop()
			g.recoverWithArbitrator()
		}}
	}
	return []outageKind{
		scenario("TASSTA: one node disappears", func() { g.cut(lion) }),
		scenario("TASSTA: a node and the arbitrator disappear", func() { g.cut(brother, arbitrator) }),
		scenario("TASSTA: all go down", func() { g.cut(lion, brother, arbitrator) }),
		scenario("TASSTA: one node stops, then the rest goes down", func() {
			g.stop(lion)
			g.cut(lion, brother, arbitrator)
		}),
		scenario("TASSTA: a node and the arbitrator stop", func() {
			g.stop(brother)
			g.run(arbitrator, "systemctl stop garb")
		}),
		scenario("TASSTA: all stop", func() {
			g.stop(lion, brother)
			g.run(arbitrator, "systemctl stop garb")
		}),
		scenario("only the arbitrator survives", func() { g.cut(lion, brother) }),
	}
}

func (g *galera) recoverWithArbitrator() {
	isOff := func(h *host) bool { return !h.IsOn() }
	g.boot(lists.Where(g.auxiliary, isOff)...)
	if off := lists.Where(g.hosts, isOff); len(off) == len(g.hosts) {
		g.recoverAll(truth{keepsPlainSentence: g.isDurable})
	} else {
		g.boot(off...)
		pause(g.ctx, time.Duration(len(off))*15*time.Second) // until the survivor has dropped it
		g.givenUp = append(g.givenUp, g.recover(truth{present: g.hosts, keepsPlainSentence: g.isDurable})...)
	}
	if a := g.survey().Answer; a.Kind != analyze.Fine {
		g.violatef("not healthy after the recovery", "%s", a.Headline)
	}
}
