package recovery

import "regexp"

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
	tool := func(verb string) string {
		if s.Tool != "" {
			return s.Tool + " " + verb
		}
		return "snap " + verb + " " + s.Snap
	}
	switch a.Op {
	case Stop:
		return simple(tool("stop"))
	case Disable:
		return simple("snap stop --disable " + s.Snap)
	case Enable:
		return simple("snap start --enable " + s.Snap)
	case Bootstrap, Start:
		return simple(tool("start"))
	case Restart:
		return simple(tool("restart"))
	case Settle:
		return nil
	}
	return h.onServer(a)
}

// stopWarning returns the sentence on what else an operation ends, "" if it stops only the database. The sources are
// canonical/lxd-pkg-snap snapcraft/commands/daemon.stop, and canonical/microk8s microk8s-resources/wrappers/microk8s-stop.wrapper.
func (h *Host) stopWarning(op Op) string {
	switch {
	case (op == Stop || op == Disable) && h.Kind.UsesSnaps() && h.Service.Snap == "lxd":
		return "If the daemon runs, this also shuts down all its instances"
	case op == Stop && h.Service.Tool == "microk8s" && h.traits().hasSnaps:
		return "This also ends all containers of the node"
	}
	return ""
}
