package phrase

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// Notices returns what has to be read before the steps of a procedure: its warnings, and what to do if a start hangs.
func Notices(p *analyze.Procedure) []string {
	if p.WayOut == "" {
		return p.Warnings
	}
	return append(slices.Clip(p.Warnings), p.WayOut)
}

// AnswerNotices returns the notices of the procedure that an answer follows, except those that are among its caveats.
func AnswerNotices(c *analyze.Cluster) []string {
	if len(c.Plans) == 0 || !IsAnswered(c, &c.Plans[0]) {
		return nil
	}

	return lists.Where(Notices(c.Plans[0].Followed()), func(text string) bool {
		return !slices.ContainsFunc(c.Caveats, func(caveat analyze.Caveat) bool { return caveat.Text == text })
	})
}
