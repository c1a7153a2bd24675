package hostfacts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

const manticoreStatus = "SHOW STATUS LIKE 'cluster_%'"

// askManticore uses the MySQL client, and HTTP on a host without one. The port of the binary API, which each member
// of a cluster has, speaks HTTP too (manticoresearch src/net_action_accept.cpp MultiServe).
func (r *reader) askManticore(ctx context.Context, sockets []tcpSocket) {
	var err error
	if address, ok := listener(sockets, manticorePort); ok {
		var out []byte
		connection := []string{"--protocol=tcp", "--host=" + address.Addr().String(), fmt.Sprint("--port=", manticorePort)}
		if out, err = r.runStatement(ctx, manticoreStatus, connection); err == nil {
			r.record(manticoreReply(parsePairs(string(out), "\t")))
			return
		}
	}

	if address, ok := listener(sockets, manticoreHTTPPort, manticoreAPIPort); ok && ctx.Err() == nil {
		values, httpErr := statusOverHTTP(ctx, address)
		if httpErr == nil {
			r.record(manticoreReply(values))
			return
		}
		if err == nil || !nodestate.RefusedLogin.MatchString(err.Error()) { // a refused login tells the operator what to provide
			err = httpErr
		}
	}
	r.failed(statusFact, err)
}

// listener returns an address of this host at which the server's own process listens on one of the ports.
func listener(sockets []tcpSocket, ports ...uint16) (netip.AddrPort, bool) {
	address := lists.First(sockets, func(s tcpSocket) bool { return s.state == tcpListen && slices.Contains(ports, s.local.Port()) }).local
	if address.Addr().IsUnspecified() {
		address = netip.AddrPortFrom(netip.AddrFrom4([4]byte{127, 0, 0, 1}), address.Port())
	}
	return address, address.IsValid()
}

func statusOverHTTP(ctx context.Context, address netip.AddrPort) (map[string]string, error) {
	conn, err := (&net.Dialer{}).DialContext(ctx, "tcp", address.String())
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	deadline, _ := ctx.Deadline()
	if err := conn.SetDeadline(deadline); err != nil {
		return nil, err
	}

	if _, err := fmt.Fprintf(conn, "POST /sql?mode=raw HTTP/1.0\r\nContent-Length: %d\r\n\r\n%s", len(manticoreStatus), manticoreStatus); err != nil {
		return nil, err
	}
	const maxReply = 1 << 20
	response, err := io.ReadAll(io.LimitReader(conn, maxReply))
	if err != nil {
		return nil, err
	}

	var results []struct {
		Data  []struct{ Counter, Value string }
		Error string
	}
	_, body, _ := strings.Cut(string(response), "\r\n\r\n")
	if json.Unmarshal([]byte(body), &results) != nil || len(results) != 1 || results[0].Error != "" {
		return nil, errors.New("searchd refused the query")
	}
	values := map[string]string{}
	for _, row := range results[0].Data {
		values[row.Counter] = row.Value
	}
	return values, nil
}

func manticoreReply(values map[string]string) *nodestate.Reply {
	return &nodestate.Reply{State: nodestate.ManticoreState(values), Values: values}
}
