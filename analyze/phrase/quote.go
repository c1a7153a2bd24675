package phrase

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Quotes returns the quoted lines of a cluster, those of one source together. Unless all are wanted, it returns only
// the first few that matter. Of lines in a row with the same meaning, only the last has it.
func Quotes(c *analyze.Cluster, all bool) []analyze.QuotedLine {
	const most = 6
	chosen := c.Quotes
	if !all {
		chosen = lists.Where(chosen, func(q analyze.QuotedLine) bool { return !q.Minor })
		chosen = chosen[:min(len(chosen), most)]
	}

	var quotes []analyze.QuotedLine
	for _, source := range lists.Distinct(chosen, func(q analyze.QuotedLine) string { return q.Source }) {
		quotes = append(quotes, lists.Where(chosen, func(q analyze.QuotedLine) bool { return q.Source == source })...)
	}

	for i := 1; i < len(quotes); i++ {
		if quotes[i].Meaning == quotes[i-1].Meaning {
			quotes[i-1].Meaning = ""
		}
	}
	return quotes
}

// Origin returns where and when a line was written, with a colon; "" if the text shows neither.
func Origin(q analyze.QuotedLine) string {
	origin := strings.Trim(q.Source+", "+Clock(q.Time), ", ")
	if origin == "" {
		return ""
	}
	return origin + ":"
}
