//go:build trials

package loopback

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
)

// A ledger records the writes that a server acknowledged. Each is one transaction that
// inserts its ID into app.ledger.
type ledger struct {
	mu           sync.Mutex
	last         int64
	acknowledged []int64
}

// write runs the statements and a new ledger entry as one transaction.
func (l *ledger) write(s *realserver.Session, statements ...string) error {
	l.mu.Lock()
	l.last++
	id := l.last
	l.mu.Unlock()
	for _, statement := range slices.Concat([]string{"BEGIN"}, statements, []string{fmt.Sprintf("INSERT INTO app.ledger VALUES (%d)", id), "COMMIT"}) {
		if err := s.Exec(statement); errors.Is(err, realserver.ErrDisconnected) {
			return err
		} else if err != nil {
			return errors.Join(err, s.Exec("ROLLBACK"))
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.acknowledged = append(l.acknowledged, id)
	return nil
}

// missingFrom returns the acknowledged writes that a list of IDs lacks.
func (l *ledger) missingFrom(ids string) []int64 {
	present := map[string]bool{}
	for id := range strings.FieldsSeq(ids) {
		present[id] = true
	}
	return slices.DeleteFunc(slices.Clone(l.acknowledged), func(id int64) bool { return present[strconv.FormatInt(id, 10)] })
}

// A workload is one client on each node. The clients work only on request, so that an
// idle trial costs no processor time.
type workload struct {
	requests chan struct{}
	retire   map[*realserver.Node]context.CancelFunc // ends the client of a node
	clients  sync.WaitGroup
	trial    *trial
}

func (tr *trial) startWorkload() *workload {
	w := &workload{requests: make(chan struct{}), retire: map[*realserver.Node]context.CancelFunc{}, trial: tr}
	for _, n := range tr.cluster.Nodes {
		w.addClient(n)
	}
	return w
}

func (w *workload) addClient(n *realserver.Node) {
	ctx, cancel := context.WithCancel(w.trial.Context())
	w.retire[n] = cancel
	random := rand.New(rand.NewPCG(w.trial.random.Uint64(), 0))
	w.clients.Go(func() {
		for ctx.Err() == nil {
			w.serve(ctx, n, random)
		}
	})
}

// serve answers requests with one connection, until that is lost.
func (w *workload) serve(ctx context.Context, n *realserver.Node, random *rand.Rand) {
	var session *realserver.Session
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.requests:
		}
		if session == nil {
			var err error
			if session, err = n.Connect(ctx); err != nil {
				return
			}
			defer session.Close()
		}
		if errors.Is(w.trial.operate(session, random), realserver.ErrDisconnected) {
			return
		}
	}
}

// advance starts n operations, and returns at a random time while the last ones run.
func (w *workload) advance(n int) {
	for range n {
		select {
		case w.requests <- struct{}{}:
		case <-time.After(3 * time.Minute):
			require.FailNow(w.trial, "no client is ready for another operation")
		}
	}
	<-time.After(time.Duration(w.trial.random.ExpFloat64() * float64(15*time.Millisecond)))
}

func (w *workload) stop() {
	for _, retire := range w.retire {
		retire()
	}
	w.clients.Wait()
}

// operate runs one transaction or one schema change. Conflicts are part of the workload.
func (tr *trial) operate(s *realserver.Session, random *rand.Rand) error {
	if len(tr.schema) == 0 {
		return tr.ledger.write(s)
	}
	f := pick(random, tr.schema...)
	table := pick(random, slices.Sorted(maps.Keys(f.tables))...)
	insert := func(table string, rows int) string {
		return fmt.Sprintf("INSERT INTO %s (n, body) SELECT seq, REPEAT('word%d ', %d) FROM app.seq_1_to_%d", table, random.IntN(90), random.IntN(25), rows)
	}
	switch n := random.IntN(100); {
	case n < 8:
		for statement := range strings.SplitSeq(pick(random, f.changes...), ";") {
			if err := s.Exec(statement); err != nil {
				return err
			}
		}
		return nil
	case f.name == "engines": // these are not transactional, and not replicated
		return s.Exec(insert(table, 2))
	case n < 9 && tr.options.Settings["innodb_undo_log_truncate"] == "ON": // more than innodb_max_undo_log_size
		rewrite := []string{"UPDATE app.bulk SET pad = REPEAT('a', 1500) WHERE n < 0", "UPDATE app.bulk SET pad = REPEAT('b', 1500) WHERE n < 0"}
		return tr.ledger.write(s, slices.Concat([]string{"INSERT INTO app.bulk (n) SELECT -1 FROM app.seq_1_to_400"},
			slices.Repeat(rewrite, 10), []string{"DELETE FROM app.bulk WHERE n < 0"})...)
	case n < 14:
		return tr.ledger.write(s, insert("app.bulk", 300), "DELETE FROM app.bulk LIMIT 250")
	case n < 35:
		return tr.ledger.write(s, fmt.Sprintf("UPDATE %s SET n = n + 1 ORDER BY id DESC LIMIT 2", table))
	}
	return tr.ledger.write(s, insert(table, 1+random.IntN(4)))
}
