package command

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
)

// TestLabelsOfThePage has cases whose page once misled its reader.
func TestLabelsOfThePage(t *testing.T) {
	fixtures.FullTier(t)
	pages := map[string]struct{ has, lacks string }{
		"galera/database-behind-a-symbolic-link":            {"db1 check that its other disks are mounted", "db1 check the result"},
		"galera/two-nodes-and-an-arbitrator-from-a-package": {"east, west recover", " all recover"},
		"galera/recovered-stack-after-a-power-cut":          {"same position as", "most advanced will be emptied"},
		"galera/dump-ibdata1-deleted":                       {"belongs to no cluster", "no cluster position"},
		"galera/stale-backup-copy":                          {"stale copy stopped will be emptied", "not a member"},
		"galera/socket-directory-missing":                   {"as its owner. Then analyze again: lastwrite analyze", "once the cluster is up"},
		"manticore/closed-node-restarted-after-a-power-cut": {"nothing to recover", "after the recovery"},
	}

	for _, stored := range fixtures.Stored(t, "corpus", "solved") {
		if want, ok := pages[stored.Name]; ok {
			t.Run(stored.Name, func(t *testing.T) {
				page := words(rendered(t, analyseTest(t, []invocation.Argument{{Path: stored.Archive}}).Document, "text", true))
				assert.Contains(t, page, want.has)
				assert.NotContains(t, page, want.lacks)
			})
		}
	}
}
