package shapes

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// suggested returns the ranges of the likeliest mistakes. "UNDO FIRST LAST" stands for the savepoints of an undo of those transactions.
func suggested(transactions ...string) []string {
	r := NewReader(nil)
	l := NewList(Filter{}, false, func(string) {})
	var all []*Transaction
	for i, text := range transactions {
		for statement := range strings.SplitSeq(text, "; ") {
			var first, last int
			if n, _ := fmt.Sscanf(statement, "UNDO %d %d", &first, &last); n == 0 {
				add(r, statement)
				continue
			}

			var claims Claims
			for _, t := range all[first : last+1] {
				claims.Add(t.Statements, t.XID)
			}
			for _, name := range claims.Names() {
				add(r, "SAVEPOINT `"+name+"`")
			}
		}
		all = append(all, &Transaction{Bound: fmt.Sprint(i), XID: uint64(i), Time: time.Unix(int64(i), 0), Statements: r.Take()})
		l.Add(all[i])
	}
	return lists.Map(Likeliest(l.Mistakes(), 5), func(m Mistake) string { return m.First + "-" + m.Last })
}

func TestReversedMistakesAreNotSuggested(t *testing.T) {
	const large = "ROWS 200"
	assert.Equal(t, []string{"0-0"}, suggested(large, large, "UPDATE t SET a = 1; UNDO 1 1"))
	assert.Equal(t, []string{"6-6"}, suggested(large, large, large, large, large, large+"; UNDO 0 4", large))
	assert.Equal(t, []string{"0-0"}, suggested(large, "UPDATE t SET a = 1; SAVEPOINT `"+NoClaim+"`"))
	assert.Equal(t, []string{"0-0"}, suggested(large, "UNDO 0 0"), "it has changed no row")
}

func TestOldMistakesDoNotHideTheNewest(t *testing.T) {
	var transactions []string
	for _, table := range strings.Fields("a b c d e f") {
		transactions = append(transactions, "TRUNCATE "+table)
	}
	assert.Equal(t, []string{"5-5", "4-4", "3-3", "2-2", "6-6"}, suggested(append(transactions, "DELETE FROM t WHERE a = 1")...))
}
