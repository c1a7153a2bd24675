package plans

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A pod is pinned if only the stop of the serving pods could keep it stopped: it lies between them, or an operator owns the set.
// No step can edit its volume. So it joins with its files as they are, or gets a new volume.

func isPinned(g *state.Group, m *state.Model) bool {
	return !slices.Contains(g.Up, m) && !m.Host().CanStopBeside(lists.Map(g.Up, (*state.Model).Host))
}

// canJoinUnedited reports whether the edits of a node would only spare it an SST.
func (a nodeAction) canJoinUnedited() bool {
	setup, data := a.fixes(false)
	isContained := a.Kept || a.fate() == analyze.FateResynced
	mayMislead := a.Model.State != nil && (a.Model.State.SafeToBootstrap || a.Contradicted())
	return len(a.preparation()) == 0 || isContained && !mayMislead && len(setup)+len(data) == 0
}

// withNewVolumes gives up the files of the pinned pods that cannot join with them.
func withNewVolumes(g *state.Group, actions []nodeAction) []nodeAction {
	return lists.Map(actions, func(a nodeAction) nodeAction {
		if a.Idle || !isPinned(g, a.Model) || a.canJoinUnedited() {
			return a
		}

		if a.Kept {
			a = a.discarded(a.Reason)
		}
		a.GetsNewVolume = true
		return a
	})
}

// rejoinPinned returns all steps of a pinned pod.
func (a nodeAction) rejoinPinned() []recovery.Action {
	h := a.Host()
	if a.GetsNewVolume {
		renew := h.NewVolume()
		renew.Does = "replace the volume"
		return []recovery.Action{renew, do.Start{Why: "it needs an SST"}.On(h)}
	}
	return []recovery.Action{do.Restart{Why: "Kubernetes creates the pod again, and the others keep running. It may need an SST"}.On(h)}
}

// awaitManagedPods waits for the pods that an operator starts. They have no start command that would wait, and its settings must stay until they serve.
func awaitManagedPods(joiners []nodeAction) (checks []recovery.Action) {
	for _, a := range joiners {
		if h := a.Host(); h.Kind.HasPods() && h.StartsAllAtOnce() {
			checks = append(checks, awaitSynced(h, true))
		}
	}
	return checks
}

func awaitSynced(h *recovery.Host, later bool) recovery.Action {
	synced := h.Service.Joined
	synced.Slow = true
	return do.Check{Later: later, SQL: synced.Query, Expect: synced, Why: "repeat this until it prints Synced"}.On(h)
}
