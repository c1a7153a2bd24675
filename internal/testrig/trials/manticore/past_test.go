//go:build trials

package manticore

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/stretchr/testify/require"
)

// A past gives the cluster of a walk more than inserts: a table that is recreated, bulk imports, and a name that is encoded.
// Its ledger has what the statements must leave. It is never read from a server.
type past struct {
	ledger    map[string]map[int]int // the value of each document, by table
	goods     string                 // the table with that name
	canImport bool
	turn      int
}

func (w *walk) beginPast() {
	version, _, _ := strings.Cut(strings.TrimPrefix(w.run(w.hosts[0], "searchd --version"), "Manticore "), ".")
	major, err := strconv.Atoi(version)
	require.NoError(w, err)

	w.past = past{ledger: map[string]map[int]int{}, goods: "goods", canImport: major >= 32}
	if major >= 30 {
		w.goods = "товары"
	}
	for _, table := range []string{w.goods, "stock"} {
		w.createTable(w.hosts[0], table)
	}
}

func (w *walk) createTable(h *host, table string) {
	w.query(h, fmt.Sprintf("CREATE TABLE %s (title TEXT, amount INT); ALTER CLUSTER posts ADD %[1]s", table))
	w.ledger[table] = map[int]int{}
}

// addToPast writes to both tables. In turn, it then ends with a bulk import, or with a table whose TID has fallen.
func (w *walk) addToPast(serving []*host) {
	h := serving[0]
	w.turn++
	w.query(h, w.documentsOf("REPLACE", "stock", 1)+w.documentsOf("REPLACE", "stock", w.turn)+w.documentsOf("REPLACE", w.goods, w.turn))

	switch {
	case w.turn%3 == 0:
		w.query(h, "ALTER CLUSTER posts DROP stock")
		w.awaitSynced(serving)
		for _, member := range serving {
			w.query(member, "DROP TABLE stock")
		}
		w.createTable(h, "stock")
		w.query(h, w.documentsOf("REPLACE", "stock", w.turn))
	case w.canImport && w.turn%3 == 1:
		first := 1000 * w.turn
		w.query(h, "SET bulk_import="+w.goods+";"+w.documentsOf("INSERT", w.goods, first, first+1, first+2)+"COMMIT; SET bulk_import=0")
	}
}

// postponeRecreation keeps the next turn from dropping a table.
func (w *walk) postponeRecreation() {
	if (w.turn+1)%3 == 0 {
		w.turn++
	}
}

// documentsOf returns a statement that writes documents, and enters them in the ledger.
func (w *walk) documentsOf(verb, table string, ids ...int) string {
	var rows []string
	for _, id := range ids {
		w.ledger[table][id] = w.turn
		rows = append(rows, fmt.Sprintf("(%d, 'document', %d)", id, w.turn))
	}
	return fmt.Sprintf("%s INTO posts:%s (id, title, amount) VALUES %s;", verb, table, strings.Join(rows, ", "))
}

func (w *walk) checkPast(h *host) {
	for table, amounts := range w.ledger {
		var want strings.Builder
		for _, id := range slices.Sorted(maps.Keys(amounts)) {
			fmt.Fprintf(&want, "%d\tdocument\t%d\n", id, amounts[id])
		}
		rows, err := w.cluster.Rows(w.Context(), h, table)
		require.NoError(w, err)
		require.Equal(w, want.String(), rows, "table %s on %s", table, h.Name)
	}
}
