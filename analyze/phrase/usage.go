package phrase

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// ApplicationNotes returns the sentences in the application's terms: what the answer costs, and what fills a large database.
func ApplicationNotes(c *analyze.Cluster, isFull bool) []string {
	return append(ObjectLosses(c, isFull), DatabaseUsage(c.Usage)...)
}

// DatabaseUsage says what fills a large database.
func DatabaseUsage(u *analyze.DatabaseUsage) []string {
	if u == nil || len(u.Keys) == 0 {
		return nil
	}
	kinds := lists.Map(u.Kinds, func(s analyze.UsageShare) string { return s.Kind + "s " + prose.Size(s.Bytes) })
	keys := lists.Map(u.Keys, func(s analyze.UsageShare) string {
		return fmt.Sprintf("%s%s (%s, %s)", s.Kind, prose.If(s.Name != "", " %s", s.Name), prose.Count(s.Rows, "revision"), prose.Size(s.Bytes))
	})

	sentences := []string{
		fmt.Sprintf("The datastore has %s: %s for %s. Old revisions take %s. By kind: %s.",
			prose.Size(u.Bytes), prose.Count(u.Rows, "row"), prose.Count(u.LiveKeys, "live key"), prose.Size(u.OldBytes), prose.Join(kinds)),
		"The largest keys: " + prose.Join(keys) + ".",
	}
	if u.Keys[0].Name == "" {
		sentences[1] += " For their names, analyze the directories with --redact none."
	}
	return sentences
}
