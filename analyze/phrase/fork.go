package phrase

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// SaveBeforeSteps introduces the commands of Answer.Save.
const SaveBeforeSteps = "Before the steps, run this here to save the data that would be lost:"

// SideName returns the label of a side by its index: side A.
func SideName(i int) string {
	if i < 26 {
		return fmt.Sprintf("side %c", 'A'+i)
	}
	return fmt.Sprintf("side %d", i+1)
}

// Side returns the nodes of a side, how much it wrote, and when.
func Side(s *analyze.ForkSide) string {
	text := fmt.Sprintf("%s: %s up to %s", strings.Join(s.Nodes, ", "), prose.Count(s.Transactions, "transaction"), prose.Seqno(s.Last))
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
		parts = append(parts, fmt.Sprintf("%s.%s (%d)", t.Database, t.Table, t.Transactions))
	}
	return strings.Join(parts, ", ") + prose.If(len(s.Tables) > most, " and %s", prose.Count(len(s.Tables)-most, "more table"))
}

// Replayable continues the tables of one of two sides: how many of its transactions can be merged into the other.
func Replayable(sides []analyze.ForkSide, i int) string {
	s := &sides[i]
	return prose.If(s.Compared, "%s%d of the %s can be replayed on side %c", prose.If(len(s.Tables) > 0, "; "),
		s.Replayable, prose.Count(s.Transactions, "transaction"), 'B'-i)
}
