//go:build trials

package life

import (
	"context"
	"database/sql"
	"flag"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

var conflictTime = flag.Duration("conflicts", 0, "for TestAcknowledgements: how long each kind of client writes")

// TestAcknowledgements tests the trials' own client on a healthy Galera cluster, without lastwrite: the cluster has each write
// that the client records, although other nodes abort its transactions. The control sends each transaction as one query.
func TestAcknowledgements(t *testing.T) {
	if *conflictTime == 0 {
		t.Skip("it runs only with -conflicts")
	}
	g := newLife(t, newRun(t), "galera", *firstSeed, site{debianUnit, binlogInData}).family.(*galera)
	g.form()

	workloads := []workload{
		{"the trials' writes", func(id, previous int64) []string { return writeStatements(id, previous, "NULL") }},
		{"all clients update one row", func(id, previous int64) []string {
			return append(writeStatements(id, previous, "NULL"), fmt.Sprintf("UPDATE shop.products SET name = '%d' WHERE id = 1", id))
		}},
	}
	for _, w := range workloads {
		g.missingAfter(w, "one query", commitInOneQuery)
		assert.Empty(t, g.missingAfter(w, "a query for each statement", commit))
	}
}

// A workload makes the transactions of a client.
type workload struct {
	name       string
	statements func(id, previous int64) []string
}

func commitInOneQuery(ctx context.Context, conn *sql.Conn, statements []string) error {
	_, err := conn.ExecContext(ctx, "BEGIN; "+strings.Join(statements, "; ")+"; COMMIT")
	return err
}

// missingAfter runs a client on each member, without pauses. It returns the acknowledged writes that the cluster lacks.
func (g *galera) missingAfter(w workload, client string, send func(context.Context, *sql.Conn, []string) error) []string {
	require.NoError(g, g.cluster.Ledger.Reset())
	ctx, cancel := context.WithTimeout(g.ctx, *conflictTime)
	defer cancel()

	writeUntilError := func(conn *sql.Conn) error {
		for previous := int64(0); ; {
			id := time.Now().UnixNano()
			if err := send(ctx, conn, w.statements(id, previous)); err != nil {
				return err
			}
			assert.NoError(g, g.cluster.Ledger.Append(strconv.FormatInt(id, 10)))
			previous = id
		}
	}

	var clients sync.WaitGroup
	for _, h := range g.members {
		clients.Go(func() {
			for ctx.Err() == nil {
				_ = g.connect(ctx, h, writeUntilError) // a conflict ends it
			}
		})
	}
	clients.Wait()

	stored, err := g.storedWrites(g.ctx, g.members[0])
	require.NoError(g, err)
	acknowledged := g.acknowledged()
	require.NotEmpty(g, acknowledged)
	missing := clusters.Missing(acknowledged, stored)
	g.notef("%s, %s: %d of %d acknowledged writes are missing", w.name, client, len(missing), len(acknowledged))
	return missing
}
