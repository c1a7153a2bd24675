package phrase

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Notices returns what has to be read before the steps of a procedure: its warnings, a guessed path, and what to do if a start hangs.
func Notices(p *analyze.Procedure) []string {
	return lists.Where(slices.Concat(p.Warnings, p.Advice, []string{p.Guess, p.WayOut}), func(text string) bool { return text != "" })
}

// AnswerNotices returns the StepNotices that belong on the first screen.
func AnswerNotices(c *analyze.Cluster) []string {
	return lists.Where(StepNotices(c), func(text string) bool { return text != c.Plans[0].Followed().Guess })
}

// StepNotices returns the notices of the procedure that an answer follows, except those that are among its caveats.
func StepNotices(c *analyze.Cluster) []string {
	if len(c.Plans) == 0 || !IsAnswered(c, &c.Plans[0]) {
		return nil
	}

	return lists.Where(Notices(c.Plans[0].Followed()), func(text string) bool {
		return !slices.ContainsFunc(c.Caveats, func(caveat analyze.Caveat) bool { return caveat.Text == text })
	})
}

// BackupNotices returns one sentence that stands for the backups among commands, or none.
func BackupNotices(commands []analyze.Command) []string {
	var nodes []string
	for _, c := range commands {
		if c.IsBackup {
			nodes = append(nodes, c.Nodes()...)
		}
	}

	if len(nodes) == 0 {
		return nil
	}
	return []string{"Back up the data of " + prose.Join(nodes) + " where the steps say so."}
}
