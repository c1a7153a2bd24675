package hostfacts

import (
	"context"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestManticoreStateIsThatOfAllItsClusters(t *testing.T) {
	for want, values := range map[nodestate.State]map[string]string{
		nodestate.Serving:   {"cluster_a_status": "primary", "cluster_a_flow_control_status": "OFF", "cluster_a_ist_receive_status": ""},
		nodestate.NoQuorum:  {"cluster_a_status": "non-primary"},
		nodestate.Receiving: {"cluster_a_status": "primary", "cluster_a_node_state": "joining"},
		"":                  {"cluster_a_status": "primary", "cluster_b_status": "non-primary"},
	} {
		assert.Equal(t, want, manticoreReply(values).State)
	}
}

func TestManticoreIsAskedOverHTTP(t *testing.T) {
	answer := `[{"data":[{"Counter":"cluster_a_status","Value":"primary"}],"error":""}]`
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		if statement, _ := io.ReadAll(request.Body); string(statement) == manticoreStatus {
			_, _ = io.WriteString(w, answer)
		}
	}))
	defer server.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	values, err := statusOverHTTP(ctx, server.Listener.Addr().(*net.TCPAddr).AddrPort())
	require.NoError(t, err)
	assert.Equal(t, map[string]string{"cluster_a_status": "primary"}, values)
}

func TestWeSQLReplyKeepsOnlyAddresses(t *testing.T) {
	r := &reader{Machine: Machine{Run: func(_ context.Context, argv ...string) ([]byte, error) {
		if argv[0] != "mysql" {
			return nil, exec.ErrNotFound
		}
		return []byte("leader\tdb2:13306\nvoters\tdb2:13306,db3:13306\nlearners\t$(x)\nbehind\tdb3:13306\nread_only_leader\t1\n"), nil
	}}}
	reply := r.query(t.Context(), wesqlReply, wesqlStatus)
	assert.Equal(t, map[string]string{"leader": "db2:13306", "voters": "db2:13306,db3:13306", "behind": "db3:13306", "read_only_leader": "1"}, reply.Values)
}
