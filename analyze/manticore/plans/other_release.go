package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/internal/plan"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// askForReleaseOfLogs is for the most advanced members, if their last writes are in binlogs that the server would refuse. They are intact, so
// the recovery needs neither a backup nor a node that is behind.
func askForReleaseOfLogs(ahead ...*state.Member) (plan.Draft, bool) {
	isReplayable := func(m *state.Member) bool { return !m.Problems.Has(state.NeedsOtherRelease) }
	if len(ahead) == 0 || slices.ContainsFunc(ahead, isReplayable) {
		return plan.Draft{}, false
	}

	const title = "Install the release that wrote the binlogs, and analyze again with --server for that release. " +
		"Recover with it, and stop each server cleanly before you change the release"
	names := prose.Join(state.Names(ahead))
	d := plan.Ask("other-release", title, "this release cannot replay the last transactions")
	return d.Because("The last transactions of " + names + " are in binlogs of another release"), true
}
