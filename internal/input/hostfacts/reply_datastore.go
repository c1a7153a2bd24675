package hostfacts

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// probeKey is outside /registry, so the answer has no object of Kubernetes.
const probeKey = "/lastwrite/probe"

// askDatastore reads one key from k8s-dqlite, which needs a leader (canonical/k8s-dqlite pkg/limited/get.go).
// Its health service would not do: that always says SERVING (pkg/endpoint/endpoint.go registerServer).
func (r *reader) askDatastore(ctx context.Context, unixSockets []string, tcpSockets []tcpSocket) {
	if len(unixSockets) == 0 {
		// It opens its socket only once it has reached a leader (pkg/server/server.go Start). Its Raft port shows that we can see its sockets.
		hasSocketOption := func(pid int) bool { return strings.Contains(r.procFile(pid, "cmdline"), "unix:///") }
		if len(tcpSockets) > 0 && slices.ContainsFunc(r.PIDs, hasSocketOption) {
			r.facts.Reply = &nodestate.Reply{Stalled: true}
		}
		return
	}

	conn, err := dialSocket(ctx, unixSockets[0])
	if r.failed(statusFact, err) {
		return
	}
	defer conn.Close()
	if _, err := conn.Write(rangeRequest(probeKey)); r.failed(statusFact, err) {
		return
	}

	switch hasResult, err := awaitResult(conn); {
	case hasResult:
		r.facts.Reply = &nodestate.Reply{State: nodestate.Serving}
	case err == nil, errors.Is(err, os.ErrDeadlineExceeded):
		r.facts.Reply = &nodestate.Reply{Stalled: true}
	default:
		r.failed(statusFact, err)
	}
}

// The part of HTTP/2 that one gRPC call needs: RFC 9113, sections 3.4, 4.1 and 6.
const (
	clientPreface   = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	frameHeaderSize = 9
	maxFrameSize    = 1 << 14
	callStream      = 1

	dataFrame     = 0
	headersFrame  = 1
	resetFrame    = 3
	settingsFrame = 4
	goAwayFrame   = 7

	endStream  = 1
	endHeaders = 4
)

var errNoCall = errors.New("the server did not accept a gRPC call")

func frame(kind, flags byte, stream uint32, payload []byte) []byte {
	header := binary.BigEndian.AppendUint32(nil, uint32(len(payload))<<8|uint32(kind))
	header = binary.BigEndian.AppendUint32(append(header, flags), stream)
	return append(header, payload...)
}

// rangeRequest returns all that a client sends to read a key of less than 100 bytes.
func rangeRequest(key string) []byte {
	withLength := func(text string) []byte { return append([]byte{byte(len(text))}, text...) }

	var headers []byte
	for _, field := range [][2]string{
		{":method", "POST"}, {":scheme", "http"}, {":path", "/etcdserverpb.KV/Range"}, {":authority", "localhost"},
		{"content-type", "application/grpc"}, {"te", "trailers"},
	} {
		headers = slices.Concat(headers, []byte{0}, withLength(field[0]), withLength(field[1])) // a literal: RFC 7541, section 6.2.2
	}

	const keyTag, uncompressed = 1<<3 | 2, 0
	message := append([]byte{keyTag}, withLength(key)...)
	body := append(binary.BigEndian.AppendUint32([]byte{uncompressed}, uint32(len(message))), message...)

	return slices.Concat([]byte(clientPreface), frame(settingsFrame, 0, 0, nil),
		frame(headersFrame, endHeaders, callStream, headers), frame(dataFrame, endStream, callStream, body))
}

// awaitResult reports whether the call returns a message, which it does not read. A call that fails has only headers.
func awaitResult(server io.Reader) (bool, error) {
	for {
		var header [frameHeaderSize]byte
		if _, err := io.ReadFull(server, header[:]); err != nil {
			return false, err
		}
		size, kind, flags := binary.BigEndian.Uint32(header[:])>>8, header[3], header[4]
		isOfCall := binary.BigEndian.Uint32(header[5:]) == callStream

		switch {
		case size > maxFrameSize, kind == resetFrame, kind == goAwayFrame:
			return false, errNoCall
		case isOfCall && kind == dataFrame && size > 0:
			return true, nil
		case isOfCall && kind == headersFrame && flags&endStream != 0:
			return false, nil
		}

		if _, err := io.CopyN(io.Discard, server, int64(size)); err != nil {
			return false, err
		}
	}
}
