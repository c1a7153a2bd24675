package recovery

import (
	"regexp"

	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Snap hosts run the server from a snap.
const Snap Kind = "snap"

type onSnap struct{ machine }

func (onSnap) kind() Kind { return Snap }

func (onSnap) Traits() traits { return traits{hasSnaps: true, usesSnaps: true} }

func (onSnap) HasPrograms(*Host) bool { return false } // they are inside the snap

var snapHomes = []*regexp.Regexp{regexp.MustCompile(`(?:^|/)(?:var/)?snap/([^/]+)/(?:common|current|[0-9]+)/`)}

func (onSnap) volumes() []*regexp.Regexp { return snapHomes }

func (onSnap) lines(h *Host, a Instruction, s *Session) []command { return h.snapLines(a, s) }

func (onSnap) Stopped(h *Host) Guard {
	if h.Service.Snap == "" {
		return Guard{}
	}
	return Guard{check: isSnapStopped, args: arguments{h.Service.Snap}}
}

// snap translates the states by LC_MESSAGES or LANG, and ignores LC_ALL (canonical/snapd i18n/i18n.go, localeFromEnv).
var isSnapStopped = &check{name: "is_snap_stopped", refusal: notStopped, body: func(snap ...string) shell.Code {
	areAllInactive := shell.Cmd("awk 'NR > 1 { print $3 }' | uniq | paste -s - | grep -qx inactive")
	return shell.Pipe(shell.Cmd("LC_MESSAGES=C snap services "+snap[0]), areAllInactive)
}}

// snapLines words an action for a server from a snap.
func (h *Host) snapLines(a Instruction, terminal *Session) []command {
	s := h.Service
	enable := shell.Cmd("snap start --enable " + s.Snap)
	terminal.consequences.Reach.Workloads = h.stoppedWorkloads(a.Op)

	// "microk8s stop" would also kill all containers. Otherwise these options do what it and "microk8s start" do (canonical/microk8s
	// microk8s-resources/wrappers). The containers outlive containerd, which has stop-mode: sigterm in snap/snapcraft.yaml.
	isHeld := s.Snap == "microk8s"
	switch a.Op {
	case Stop:
		if isHeld {
			terminal.leaves(h.hold(enable))
		}
		return simple("snap stop " + prose.If(isHeld, "--disable ") + s.Snap)
	case Disable:
		return simple("snap stop --disable " + s.Snap)
	case Enable:
		return only(enable)
	case Bootstrap, Start:
		if isHeld {
			terminal.removes(h.hold(enable))
			return only(enable)
		}
		return simple("snap start " + s.Snap)
	case Restart:
		return simple("snap restart " + s.Snap)
	case Settle:
		return nil
	}
	return h.onServer(a)
}

// stoppedWorkloads names what an operation ends besides the database (canonical/lxd-pkg-snap snapcraft/commands/daemon.stop).
func (h *Host) stoppedWorkloads(op Op) string {
	isSnapOfLXD := h.Traits().hasSnaps && !h.HasUnit() && h.Service.Snap == "lxd"
	return prose.If((op == Stop || op == Disable) && isSnapOfLXD, "all its instances")
}

// stopWarning returns the sentence on the reach of a stop, "" if that is only the database.
func (h *Host) stopWarning(op Op) string {
	switch {
	case h.stoppedWorkloads(op) != "":
		return "If the daemon runs, this also shuts down " + h.stoppedWorkloads(op)
	case op == Stop && h.Service.Snap == "microk8s" && h.Traits().hasSnaps:
		return "The containers keep running. The snap stays disabled until its start step, even after a boot"
	}
	return ""
}
