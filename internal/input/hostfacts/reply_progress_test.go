package hostfacts

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

// A mockGalera answers the queries of askGalera.
type mockGalera struct {
	state           string
	queue, progress int
	threads         string // rows of threadQuery, with "|" between the fields
}

func (g mockGalera) ask(t *testing.T) *nodestate.Reply {
	seqno := 0
	r := &reader{Machine: Machine{Run: func(_ context.Context, argv ...string) ([]byte, error) {
		if !slices.Contains(argv, "--skip-ssl") {
			return nil, errors.New("mariadb: ERROR 2026 (HY000): TLS/SSL error")
		}
		if slices.Contains(argv, "--execute="+threadQuery()) {
			return []byte(strings.ReplaceAll("1|900||wsrep aborter idle\n"+g.threads, "|", "\t")), nil
		}
		seqno += g.progress
		return fmt.Appendf(nil, "wsrep_cluster_status\tPrimary\nwsrep_local_state_comment\t%s\nwsrep_local_recv_queue\t%d\nwsrep_last_committed\t%d\n",
			g.state, g.queue, seqno), nil
	}}}
	r.askGalera(t.Context(), replyWait, nil)
	require.NotNil(t, r.facts.Reply)
	return r.facts.Reply
}

func TestAServerIsWatchedOnlyWhileSomethingWaits(t *testing.T) {
	const synced, desynced = "Synced", "Donor/Desynced"
	for name, tt := range map[string]struct {
		mockGalera
		seconds  time.Duration
		isFrozen bool
	}{
		"idle":                     {mockGalera{synced, 0, 0, "1|900||wsrep applier idle\n"}, 0, false},
		"a backlog that moves":     {mockGalera{synced, 30, 1, ""}, 1, false},
		"a backlog that stands":    {mockGalera{synced, 30, 0, ""}, 5, true},
		"a young schema change":    {mockGalera{synced, 0, 0, "0|1|ALTER TABLE|altering table\n"}, 0, false},
		"an old schema change":     {mockGalera{synced, 0, 0, "0|40|ALTER TABLE|altering table\n"}, 5, true},
		"one that holds nothing":   {mockGalera{synced, 0, 1, "0|40|ALTER TABLE|altering table\n"}, 1, false},
		"a long update":            {mockGalera{synced, 0, 0, "0|40|write|Updating\n"}, 0, false},
		"a table from a select":    {mockGalera{synced, 0, 0, "0|40|CREATE|Sending data\n"}, 0, false},
		"a dump that locks tables": {mockGalera{synced, 0, 0, "0|40|write|Waiting for table metadata lock\n"}, 0, false},
		"a young backup lock":      {mockGalera{desynced, 30, 0, "1|0||wsrep applier committed\n"}, 0, false},
		"an old backup lock":       {mockGalera{desynced, 30, 0, "1|40||wsrep applier committed\n1|0||InnoDB purge worker\n"}, 5, true},
		"clients behind a lock":    {mockGalera{desynced, 0, 0, "0|40|write|Waiting for backup lock\n"}, 5, true},
		"a donor that applies":     {mockGalera{desynced, 30, 1, ""}, 1, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			start := time.Now()
			assert.Equal(t, tt.isFrozen, tt.ask(t).Frozen, name)
			assert.Equal(t, tt.seconds*time.Second, time.Since(start), name)
		})
	}
}

func TestActivityOfThreads(t *testing.T) {
	type change = nodestate.SchemaChange
	for threads, want := range map[string]nodestate.Activity{
		"1|9|ALTER TABLE|copy to tmp table\n0|8|DROP|acquiring total order isolation\n0|7|commit|starting\n": {
			SchemaChange: &change{Kind: "ALTER TABLE", Seconds: 9, IsReplicated: true}, WaitingWrites: 2, WaitSeconds: 8,
		},
		"0|9|ALTER TABLE|Waiting for table metadata lock\n": {SchemaChange: &change{Kind: "ALTER TABLE", Seconds: 9, WaitsForLock: true}},
		"0|9|ALTER TABLE|Waiting for backup lock\n":         {WaitingWrites: 1, WaitSeconds: 9, Lock: nodestate.GlobalLock},
		"1|9||Waiting for table level lock\n":               {Lock: nodestate.TableLock},
		"0|9||Waiting for backup lock\nnot a row\n":         {},
	} {
		synctest.Test(t, func(t *testing.T) {
			assert.Equal(t, &want, mockGalera{state: "Synced", threads: threads}.ask(t).Activity, threads)
		})
	}
}

func TestOnlyTheStateOfAReplicaIsKept(t *testing.T) {
	const header = "Source_Host\tReplica_IO_Running\tReplica_SQL_Running\tLast_IO_Errno\tLast_SQL_Errno\tLast_SQL_Error\n"
	r := &reader{Machine: Machine{Run: func(_ context.Context, argv ...string) ([]byte, error) {
		if !slices.Contains(argv, "--execute=SHOW REPLICA STATUS") {
			return nil, errors.New("mysql: ERROR 1064 (42000) at line 1")
		}
		return []byte(header + "db1\tYes\tNo\t0\t1062\tDuplicate entry 'private'\ndb2\tConnecting\tYes\t0\t0\t\ndb3\tConnecting\tYes\t2003\t0\t\n"), nil
	}}}
	r.facts.Reply = &nodestate.Reply{}
	r.askReplica(t.Context(), replyWait, nil)

	want := []nodestate.Source{{IsReceiving: true, Error: 1062}, {IsReceiving: true, IsApplying: true}, {IsApplying: true, Error: 2003}}
	assert.Equal(t, want, r.facts.Reply.Sources)
	stored, err := json.Marshal(r.facts)
	require.NoError(t, err)
	assert.NotContains(t, string(stored), "private")
}
