package recovery

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// SetLeftovers notes the directories that earlier recoveries have left on the host, nil for none. Call it once Data is set.
func (h *Host) SetLeftovers(l *analyze.Leftovers) {
	h.leftovers = l
	if l.HasData() {
		h.Data = analyze.OriginalPath(h.Data)
		h.Live = analyze.OriginalPath(h.Live)
	}
}

// ContinuingUnfinished adapts actions that were planned for data in its usual place to the hosts on which an earlier recovery has
// renamed it. The data moves back first, unless the next action would only set it aside again.
func ContinuingUnfinished(actions []Action) (out []Action) {
	actions = analyze.Gather(actions, func(a Action) []Action { return append(a.freeingOfName(), a) })
	isDone := map[string]bool{}
	isStopped := map[string]bool{}
	for _, a := range actions {
		h := a.Host
		isStop := a.Op == Stop || a.Op == Disable
		isStopped[h.Node] = isStopped[h.Node] || isStop
		if !h.leftovers.HasData() || isStop || isDone[h.Node] {
			out = append(out, a)
			continue
		}
		isDone[h.Node] = true
		var first []Action
		if !isStopped[h.Node] {
			first = append(first, Action{Op: Stop, Why: "it must not start without its data"})
		}
		isEmptied := a.Op == Renew && path.Clean(a.Path) == path.Clean(h.Data) && h.leftovers.Suffix == Aside
		first = append(first, h.resumption(a.GuardsWithPaths(), isEmptied)...)
		for i := range first {
			first[i].Host = h
			first[i].Later = a.Later
		}
		out = append(out, first...)
		if !isEmptied {
			out = append(out, a)
		}
	}
	return out
}

// freeingOfName returns the rename of an earlier original, if the action is about to give that name to the present directory.
func (a Action) freeingOfName() []Action {
	h := a.Host
	home := path.Clean(cmp.Or(h.Live, h.Data))
	if !a.SetsAside() || h.leftovers == nil || path.Clean(a.Path) != home {
		return nil
	}
	isTaken := func(name string) bool {
		return slices.ContainsFunc(h.leftovers.Others, func(l analyze.Leftover) bool { return l.Name == path.Base(name) })
	}
	if !isTaken(home + Aside) {
		return nil
	}
	number := 2
	for isTaken(fmt.Sprint(home, Aside, "-", number)) {
		number++
	}
	return []Action{{
		Op: Rename, Host: h, Later: a.Later, Path: home + Aside, To: fmt.Sprint(home, Aside, "-", number),
		Why: "an earlier recovery has left it, and the next step needs its name",
	}}
}

// resumption returns the actions that leave the server's directory with its data, or else empty. They test the renamed
// directory with the guards of the action that follows them.
func (h *Host) resumption(guards []Guard, isEmptied bool) []Action {
	home := path.Clean(cmp.Or(h.leftovers.Home, h.Live, h.Data))
	data := home + h.leftovers.Suffix
	guards = append(lists.Map(guards, func(g Guard) Guard {
		if name, isInside := strings.CutPrefix(g.File+"/", path.Clean(cmp.Or(h.Live, h.Data))+"/"); isInside {
			g.File = path.Join(data, name)
			g.unlessEmpty = ""
		}
		return g
	}), Exists(data))
	var vacate []Action
	if h.leftovers.IsHomeOccupied {
		vacate = []Action{{Op: Rename, Path: home, To: home + Aside + "-unused", Guards: guards, Why: "a start has left files there, but no data"}}
	} else if !isEmptied {
		vacate = []Action{Action{
			Failure: "the server has made a new database there: " + analyzeAgain,
			Does:    "remove " + home + " if it is an empty directory", Text: Line("[ ! -e %s ] || rmdir %s", home, home),
		}.RunWith(step.Prepares)}
	}
	if isEmptied {
		return slices.Concat(vacate, []Action{{Op: Empty, Path: home, Guards: guards, Why: "the node will need a full state transfer (SST). " +
			"Keep " + path.Base(data) + " until the recovery is confirmed"}})
	}
	return slices.Concat(vacate, []Action{{Op: Rename, Path: data, To: home, Guards: guards, Why: "the server expects its data under this name"}})
}
