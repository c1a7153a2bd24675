package hostfacts

import (
	"context"
	"testing"
	"testing/fstest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func withThread(state string) fstest.MapFS {
	return fstest.MapFS{"proc/7/task/7/stat": {Data: []byte("7 (a) R) S 1")}, "proc/7/task/8/stat": {Data: []byte("8 (worker) " + state + " 1")}}
}

func TestOnlyABusyServerGetsMoreTime(t *testing.T) {
	const delay = 8 * time.Second
	for state, isBusy := range map[string]bool{"R": true, "D": true, "S": false, "T": false} {
		synctest.Test(t, func(t *testing.T) {
			client := func(ctx context.Context, _ ...string) ([]byte, error) {
				select {
				case <-ctx.Done():
					return nil, ctx.Err()
				case <-time.After(delay):
					return []byte("wsrep_cluster_status\tPrimary\n"), nil
				}
			}
			r := &reader{Machine: Machine{withThread(state), client}, product: products["mariadb"]}
			r.askServer(t.Context(), 7, []string{"mysqld.sock"}, nil)

			assert.Equal(t, isBusy, r.hasAnswer(), state)
			assert.Equal(t, isBusy, len(r.facts.Unknown) == 0, state)
		})
	}
}

func TestSilenceOfABusyDaemonIsMarked(t *testing.T) {
	for name, tt := range map[string]struct {
		state                  string
		fails, appends, isBusy bool
	}{
		"works":                {state: "R", isBusy: true},
		"waits for its leader": {state: "S", appends: true, isBusy: true},
		"hangs":                {state: "S"},
		"returns an error":     {state: "R", fails: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			files, segment := withThread(tt.state), &fstest.MapFile{ModTime: time.Now()}
			files["db/open-1"] = segment
			r := &reader{Machine: Machine{Root: files}, Server: Server{Dir: "/db"}, product: product{protocol: incusREST}}
			r.askPatiently(7, func(limit time.Duration) {
				if tt.fails {
					limit /= 2
				}
				time.Sleep(limit)
				if tt.appends {
					segment.ModTime = time.Now()
				}
				r.facts.Reply = &nodestate.Reply{Stalled: true}
			})
			assert.Equal(t, tt.isBusy, r.facts.Reply.Busy, name)
		})
	}
}
