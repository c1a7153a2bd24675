package recovery

import (
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
)

// A unit of Quadlet replaces a container that the engine stops, and removes it when the unit stops. So no step may
// use the engine to stop or start it, or rely on a stopped container.

const ownedByUnits = "systemd units own the containers (Quadlet)"

func isOwnedByUnit(n *analyze.Node) bool {
	return n.Member != "no" && n.Observed.Start != nil && n.Observed.Start.Unit != ""
}

func (h *Host) owningUnit() string {
	if h.Start == nil {
		return ""
	}
	return h.Start.Unit
}

// throughUnit words the actions that differ for a container of a unit. It returns nil for all others.
func (h *Host) throughUnit(a instruction) []command {
	unit := h.owningUnit()
	if unit == "" {
		return nil
	}

	switch a.Op {
	case Stop:
		return simple(Line("systemctl stop %s", unit))
	case Disable:
		return simple(Line("systemctl mask --now %s", unit))
	case Enable:
		return simple(Line("systemctl unmask %s", unit))
	case Bootstrap, Start:
		return simple(Line("systemctl start %s", unit))
	case Restart:
		return simple(Line("systemctl restart %s", unit))
	case Recover:
		return simple(analyze.Task(printable(recoveryInWords(a, unit))))
	}
	return nil
}

func recoveryInWords(a instruction, unit string) string {
	r := a.Position
	limits := prose.If(r.AtLeast > 0, ", and a seqno of at least %d", r.AtLeast) + prose.If(r.HasCeiling, ", not above %d", r.AtMost)
	changes := append([]string{"that seqno" + prose.If(r.KeepsSaved, " (if the file has -1)")}, a.Lines...)

	return "Run the image once with podman run --rm --network none, the volumes and server options of " + unit + ", and --skip-networking --wsrep-recover. " +
		"Continue only if the line Recovered position has the UUID " + r.History + limits + "." +
		" Then set " + strings.Join(changes, " and ") + " in " + a.Path + "."
}

// requireOwnContainer refuses if the container $c would not outlast its stop: a unit or Swarm replaces it, or it was run with --rm.
// podman-compose gives every container the label of a unit, whether or not that exists.
func (e *container) requireOwnContainer() refusal {
	const owner = `"(PODMAN_SYSTEMD_UNIT|com.docker.swarm.service.name)":"[^"]+"`
	inspect := e.program + ` inspect -f '{{json .Config.Labels}} removed={{.HostConfig.AutoRemove}}' $c`
	return refusal{
		show: inspect + " | grep -oE '" + owner + "|removed=true'",
		when: negated(shell.Pipe(shell.Cmd(inspect),
			shell.Cmd(`sed 's/"podman-compose@[^"]*"/""/'`),
			shell.Cmd("grep -vE '"+owner+"'"), shell.Cmd("grep -q removed=false"))),
		message: "A systemd unit or Swarm owns this container, its stop removes it, or it cannot be inspected. This script cannot drive that. " +
			"Follow lastwrite analyze --steps by hand: stop and start each server through its manager, and run the recovery " +
			"in a container with the same image, volumes and options.",
	}
}
