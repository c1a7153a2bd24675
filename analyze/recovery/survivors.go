package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A stateful set and a resource of Pacemaker have one switch for all their servers. Next to servers that a plan leaves running,
// its stops and starts must not use that switch.

// survivorsOf returns the hosts of such managers whose servers are up, and that no action stops.
func survivorsOf(actions []Action, servers []*analyze.Node) (hosts []*Host) {
	isStopped := map[string]bool{}
	for _, a := range actions {
		isStopped[a.Host.Node] = isStopped[a.Host.Node] || a.Op == Stop || a.Op == Disable
	}

	for _, n := range servers {
		if n.Observed.IsUp() && !isStopped[n.Name] && isClusterServer(n) {
			hosts = append(hosts, HostOf(n))
		}
	}
	return lists.Where(hosts, (*Host).Together)
}

func isClusterServer(n *analyze.Node) bool { return n.Member != "no" && n.Product != "garbd" }

// ordinalsAmong returns the sorted ordinals of those hosts that are pods of the same stateful set.
func (h *Host) ordinalsAmong(hosts []*Host) []int {
	inSet := lists.Where(hosts, func(other *Host) bool { return other.Kind.HasPods() && other.claim().set == h.claim().set })
	return slices.Compact(slices.Sorted(slices.Values(lists.Map(inSet, (*Host).Ordinal))))
}

// CanStopBeside reports whether the server can be kept stopped while those of other hosts run. A stateful set runs one range
// of ordinals, and an operator resets that range.
func (h *Host) CanStopBeside(survivors []*Host) bool {
	kept := h.ordinalsAmong(survivors)
	if !h.Kind.HasPods() || len(kept) == 0 {
		return true
	}
	return (!h.Managed() || h.isOperatorSuspended()) && (h.Ordinal() < kept[0] || h.Ordinal() > kept[len(kept)-1])
}

// StopBeside narrows the stateful set to the pods that survive.
func (h *Host) StopBeside(s *Session) []command {
	if !h.CanStopBeside(s.Survivors) {
		return only(shell.Group(fail("STOP: Kubernetes cannot keep " + Printable(h.claim().pod) + " stopped while the other pods run. " +
			"Give it a new volume, or stop all pods yourself and collect again.")))
	}

	kept := h.ordinalsAmong(s.Survivors)
	first, last := kept[0], kept[len(kept)-1]
	narrow := h.patch("sts", h.claim().set, PodRange(first, last+1-first))
	h.notePodRange(s, pods{first, last + 1 - first})

	// A pod without a step would go too. It may serve, whether or not it was analyzed.
	planned := h.ordinalsAmong(lists.Map(s.All, func(a Instruction) *Host { return a.Host }))
	low, high := first, last
	for slices.Contains(planned, low-1) {
		low--
	}
	for slices.Contains(planned, high+1) {
		high++
	}
	refusals := []Refusal{{
		when:    Commandf(`[ "$first" -lt %d ] || [ "$end" -gt %d ]`, low, high+1),
		message: "STOP: this would also remove a pod that has no step. Collect all pods again.",
	}}

	if first > 0 { // a release without the field would drop it, and keep the pods from 0 on instead
		trial := shell.Pipe(narrow.With("--dry-run=server -o jsonpath='{.spec.ordinals.start}'"), Commandf("grep -qx %d", first))
		refusals = append(refusals, Refusal{
			when:    negated(trial),
			message: "STOP: this Kubernetes does not accept spec.ordinals, or kubectl has failed. The serving pods could stop.",
		})
	}

	stoppable := lists.Where(s.Alike, func(a Instruction) bool { return a.Host.CanStopBeside(s.Survivors) })
	return only(h.RetainingClaims(shell.And(h.readPodRange(), UnlessRefused(narrow, refusals...), h.gone(h.siblings(stoppable)))))
}

// StartBeside widens the stateful set to the pods of the step. It never narrows it, whatever has changed since the analysis.
func (h *Host) StartBeside(s *Session) []command {
	started := h.ordinalsAmong(lists.Map(s.Alike, func(a Instruction) *Host { return a.Host }))
	if started[0] == 0 {
		s.removes(h.firstOrdinal(s))
	}
	return only(shell.And(h.readPodRange(),
		Commandf("first=$((first < %[1]d ? first : %[1]d)) end=$((end > %[2]d ? end : %[2]d))", started[0], started[len(started)-1]+1),
		shell.Cmd(h.kubectl()+Line(" patch sts %s --type=merge -p", h.claim().set),
			`'{"spec":{"ordinals":{"start":'$first'},"replicas":'$((end - first))'}}'`)))
}

// readPodRange sets $first to the lowest ordinal of the stateful set, and $end to the one after its highest.
func (h *Host) readPodRange() shell.Code {
	query := shell.Cmd(h.kubectl()+Line(" get sts %s", h.claim().set), "-o jsonpath='{.spec.ordinals.start}+{.spec.replicas}'")
	return shell.And(shell.Capture("range", query),
		orStop(shell.Cmd(`echo "$range" | grep -qx '[0-9]*+[0-9][0-9]*'`), "the size of the stateful set is unknown"),
		shell.Cmd("first=$((${range%+*} + 0)) && end=$((first + ${range#*+}))"))
}

// PodRange is the specification of a stateful set with count pods. It always names the first: an earlier recovery may have left another.
func PodRange(first, count int) Object {
	return Object{"ordinals": Object{"start": first}, "replicas": count}
}
