package hostfacts

import (
	"context"
	"net/netip"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures"
)

func TestOnlyAnIsolatedDaemonGetsLessTime(t *testing.T) {
	const failure = "failed to create cowsql connection: no available cowsql leader server found"
	own := netip.MustParseAddrPort("10.0.0.1:8443")
	dialing := tcpSocket{state: tcpSynSent, local: own, remote: netip.MustParseAddrPort("10.0.0.2:8443")}
	accepted := tcpSocket{state: tcpEstablished, local: own, remote: netip.MustParseAddrPort("10.0.0.3:40000")}
	unanswered := tcpSocket{state: tcpEstablished, local: own, remote: dialing.remote, hasRetransmitted: true}

	for name, test := range map[string]struct {
		sockets []tcpSocket
		log     string
		want    time.Duration
	}{
		"isolated":            {[]tcpSocket{dialing}, failure, isolatedWait},
		"a peer has no power": {[]tcpSocket{unanswered}, failure, isolatedWait},
		"a sole voter":        {[]tcpSocket{dialing}, "", replyWait},
		"a peer has returned": {[]tcpSocket{dialing, accepted}, failure, replyWait},
		"a single server":     {nil, failure, replyWait},
	} {
		r := &reader{product: products["incus"]}
		r.Run = func(context.Context, ...string) ([]byte, error) { return []byte(test.log), nil }
		assert.Equal(t, test.want, r.replyLimit(t.Context(), 81, test.sockets), name)
	}
}

func TestTheListOfVotersIsASecondWitness(t *testing.T) {
	own := netip.MustParseAddrPort("10.0.0.1:8443")
	dialing := []tcpSocket{{state: tcpSynSent, local: own, remote: netip.MustParseAddrPort("10.0.0.2:8443")}}

	// A recovery has made the first node the only voter. The second still lists three.
	nodes := fixtures.Field(t, "cowsql", "incus-recovered-on-one").Nodes
	for i, want := range []time.Duration{replyWait, isolatedWait} {
		r := &reader{product: products["incus"]}
		r.Root, r.Dir = os.DirFS(nodes[i].Path), "/database/global"
		r.Run = func(context.Context, ...string) ([]byte, error) { return nil, nil }
		assert.Equal(t, want, r.replyLimit(t.Context(), 81, dialing), nodes[i].Name)
	}
}
