package phrase

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// SaveFirst introduces the commands of Answer.Save.
const SaveFirst = "First save the transactions that would be lost. Run this where the copies are:"

// ManyTables is how many tables of a side a full report names.
const ManyTables = 20

// SideName returns the label of a side by its index: side A.
func SideName(i int) string {
	if i < 26 {
		return fmt.Sprintf("side %c", 'A'+i)
	}
	return fmt.Sprintf("side %d", i+1)
}

// Side returns the nodes of a side, how much it wrote, and when.
func Side(s *analyze.ForkSide) string {
	text := fmt.Sprintf("%s: %s, to %s", strings.Join(s.Nodes, ", "), prose.Count(s.Transactions, "transaction"), prose.Seqno(s.Last))
	if s.Since == "" {
		return text
	}
	since, until := Clock(s.Since), Clock(s.Until)
	day, clock, _ := strings.Cut(since, " ")
	if end, sameDay := strings.CutPrefix(until, day+" "); sameDay {
		since, until = clock, end
	}
	return text + ", " + since + " to " + until
}

// SideTables returns the busiest tables of a side with their transactions, "" if they are not known.
func SideTables(s *analyze.ForkSide, most int) string {
	var parts []string
	for _, t := range s.Tables[:min(most, len(s.Tables))] {
		parts = append(parts, fmt.Sprintf("%s.%s %d", t.Database, t.Table, t.Transactions))
	}
	return strings.Join(parts, ", ") + prose.If(len(s.Tables) > most, " and %s", prose.Count(len(s.Tables)-most, "more table"))
}

// Replayable says how many transactions of each of two sides can be merged into the other, "" if that is not known.
func Replayable(sides []analyze.ForkSide) string {
	if len(sides) != 2 || !sides[0].Compared || !sides[1].Compared {
		return ""
	}
	return fmt.Sprintf("Can be replayed without a conflict: %d of A on B, or %d of B on A.", sides[0].Replayable, sides[1].Replayable)
}
