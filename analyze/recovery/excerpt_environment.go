package recovery

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/diagnosis/startlog"
)

// hintEnvironment returns the environment that --host or a path has given the host.
func (h *Host) hintEnvironment() startlog.Environment {
	if h.Remote() {
		return startlog.Kubectl
	}
	return startlog.Environment(h.traits().engine)
}

// environment returns the environment for hints. The text decides only if nothing else does.
func (r *LogReading) environment(h *Host) startlog.Environment {
	isNamed := len(r.cluster.Nodes) > 0 && r.cluster.Nodes[0].Host != ""
	if isNamed || !h.traits().isPackaged {
		return h.hintEnvironment()
	}

	for _, e := range r.excerpts {
		if program := e.ContainerProgram(r.cluster.System); program != "" {
			return startlog.Environment(program)
		}
	}
	return ""
}

// CollectRequest returns the command that collects what text does not show, in the environment that the text suggests.
func (r *LogReading) CollectRequest(h *Host) analyze.Command { return collectFrom(r.environment(h)) }

func collectFrom(environment startlog.Environment) analyze.Command {
	targets := "--" + string(environment)
	switch environment {
	case "":
		targets = "--ssh HOST,..."
	case startlog.Kubectl:
		targets = "--kubernetes NAMESPACE/STATEFULSET"
	}

	return analyze.Command{
		Run: "lastwrite collect " + targets + " --out incident",
		Why: "for a plan and its loss, collect from every server. This changes nothing",
	}
}

// Place returns where a command for h has to be typed if only the text shows a container: "pod" or "container". Otherwise it returns "".
func (r *LogReading) Place(h *Host) string {
	environment := r.environment(h)
	if environment == h.hintEnvironment() {
		return ""
	}
	return prose.Either(environment == startlog.Kubectl, "pod", "container")
}

func analyzeContainerLog(environment startlog.Environment) []analyze.Command {
	return []analyze.Command{{
		Run: environment.LogCommand() + " | lastwrite analyze -",
		Why: "analyze the complete log" + prose.If(environment == startlog.Kubectl, ". If the pod has restarted, add --previous"),
	}}
}
