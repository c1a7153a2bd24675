//go:build unix

package hostfacts

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestAskDatastore(t *testing.T) {
	for name, x := range map[string]struct {
		handler http.HandlerFunc
		wait    time.Duration
		want    nodestate.Reply
	}{
		"answers": {func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			if r.URL.Path == "/etcdserverpb.KV/Range" && bytes.HasSuffix(body, []byte(probeKey)) {
				w.Write(make([]byte, 5))
			}
		}, time.Minute, nodestate.Reply{State: nodestate.Serving}},
		"fails": {func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Grpc-Status", "2") }, time.Minute, nodestate.Reply{Stalled: true}},
		"hangs": {func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() }, time.Second, nodestate.Reply{Stalled: true}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir()) // the path of a socket must be short
			listener, err := net.Listen("unix", "kine.sock")
			require.NoError(t, err)
			server := &http.Server{Handler: x.handler, Protocols: &http.Protocols{}}
			server.Protocols.SetUnencryptedHTTP2(true)
			go server.Serve(listener)
			defer server.Close()

			ctx, cancel := context.WithTimeout(t.Context(), x.wait)
			defer cancel()
			r := &reader{}
			r.askDatastore(ctx, []string{"kine.sock"}, nil)
			assert.Equal(t, &x.want, r.facts.Reply, r.facts.Unknown)
		})
	}
}

func FuzzAwaitResult(f *testing.F) {
	f.Add(append(frame(settingsFrame, 0, 0, nil), frame(dataFrame, 0, callStream, []byte{0})...))
	f.Add([]byte("HTTP/1.1 400 Bad Request"))
	f.Fuzz(func(t *testing.T, data []byte) {
		hasResult, err := awaitResult(bytes.NewReader(data))
		assert.False(t, hasResult && err != nil)
	})
}
