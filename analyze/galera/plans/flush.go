package plans

import (
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// flushJoiners writes what the nodes have received by SST to their disks. rsync does not, and a second
// power failure would leave them with zeroed files (LWG162). later is that of their starts.
func flushJoiners(actions []nodeAction, later bool) (out []recovery.Action) {
	for _, a := range actions {
		h := a.Host()
		if a.Kept || a.Idle {
			continue
		}

		// No command of its own starts such a server, so none has waited for its transfer.
		if h.Kind.HasAgent() {
			out = append(out, awaitSynced(h, later))
		}
		out = append(out, do.Run{
			Text: h.FlushData(), Later: later, Does: "flush the received files to disk", Short: "flush to disk",
			Why: "do this once the node is Synced. Until then, a power failure can destroy them",
		}.With(step.Prepares).On(h))
	}
	return out
}
