package recovery

import (
	"regexp"

	"github.com/lastwrite/lastwrite/analyze/prose"
)

// Snap hosts run the server from a snap.
const Snap Kind = "snap"

type onSnap struct{ machine }

func (onSnap) kind() Kind { return Snap }

func (onSnap) traits() traits { return traits{hasSnaps: true, usesSnaps: true} }

func (onSnap) hasPrograms(*Host) bool { return false } // they are inside the snap

var snapHomes = []*regexp.Regexp{regexp.MustCompile(`(?:^|/)(?:var/)?snap/([^/]+)/(?:common|current|[0-9]+)/`)}

func (onSnap) volumes() []*regexp.Regexp { return snapHomes }

func (onSnap) lines(h *Host, a instruction, _ *session) []command { return h.snapLines(a) }

// snapLines words an action for a server from a snap.
func (h *Host) snapLines(a instruction) []command {
	s := h.Service

	// "microk8s stop" would also kill all containers. Otherwise these options do what it and "microk8s start" do (canonical/microk8s
	// microk8s-resources/wrappers). The containers outlive containerd, which has stop-mode: sigterm in snap/snapcraft.yaml.
	isHeld := s.Snap == "microk8s"
	switch a.Op {
	case Stop:
		return simple("snap stop " + prose.If(isHeld, "--disable ") + s.Snap)
	case Disable:
		return simple("snap stop --disable " + s.Snap)
	case Enable:
		return simple("snap start --enable " + s.Snap)
	case Bootstrap, Start:
		return simple("snap start " + prose.If(isHeld, "--enable ") + s.Snap)
	case Restart:
		return simple("snap restart " + s.Snap)
	case Settle:
		return nil
	}
	return h.onServer(a)
}

// stopWarning returns the sentence on what else an operation ends, "" if it stops only the database. The source is
// canonical/lxd-pkg-snap snapcraft/commands/daemon.stop.
func (h *Host) stopWarning(op Op) string {
	switch {
	case (op == Stop || op == Disable) && h.Kind.UsesSnaps() && h.Service.Snap == "lxd":
		return "If the daemon runs, this also shuts down all its instances"
	case op == Stop && h.Service.Snap == "microk8s" && h.traits().hasSnaps:
		return "The containers keep running. The snap stays disabled until its start step, even after a boot"
	}
	return ""
}
