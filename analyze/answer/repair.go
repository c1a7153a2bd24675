package answer

import (
	"regexp"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Repair words the command that carries out the plan of a file: on the host of
// node for it alone, or here for all nodes if node is "". dirs are arguments.
func Repair(node, plan string, dirs []string, out, why string) analyze.Command {
	run := recovery.Line("lastwrite repair %s ", plan)
	if node != "" {
		run += recovery.Line("--node %s ", node)
	}
	return analyze.Command{Node: node, Run: run + recovery.Words(dirs) + recovery.Line(" --out %s", out), Why: why, Repairs: true}
}

// RepairNewNode returns the command that writes the directory of a new member on this machine. The plan file has
// all of its content.
func RepairNewNode(node, plan string, paths []string, out string) analyze.Command {
	c := Repair(node, plan, paths, out, "then copy "+out+" to the host of "+node)
	c.Node = ""
	return c
}

// WritePlan is the step that writes a plan to PLAN.json, for a repair on other machines.
func WritePlan(p *analyze.Plan) analyze.Command {
	return analyze.Command{Run: p.Export, Does: "write the repair plan to PLAN.json"}
}

// SendPlan asks for the plan to be on the hosts whose commands follow.
func SendPlan() analyze.Command {
	return analyze.Command{Run: analyze.Task("Copy PLAN.json to the hosts of the next steps.")}
}

// CopyRunning returns the step that copies the data of servers which keep running, for a repair on this machine.
// fetch is the command line that collects it, or "" if the nodes were not collected.
func CopyRunning(nodes []string, fetch string) analyze.Command {
	if fetch != "" {
		return analyze.Command{Run: fetch, Does: "collect again, with the data", Why: "the files of " + prose.Join(nodes) + " keep changing"}
	}
	return analyze.Command{Run: analyze.Task("The files of " + prose.Join(nodes) + " keep changing, so bundles are not enough to write OUT. " +
		"Copy all data directories to this machine. Analyze them with --running for each node that serves, and continue with those steps.")}
}

// hostWithPort matches HOST:PORT and [ADDRESS]:PORT.
var hostWithPort = regexp.MustCompile(`^(?:([^:]+)|\[(.+)\]):\d+$`)

// SendCopyTo is a command line that copies the repaired directory of a node into a directory of a host that only root may write to.
func SendCopyTo(host, out, node, target string) string {
	host = hostWithPort.ReplaceAllString(host, "$1$2") // the port is that of the database
	unpack := recovery.Line("sudo mkdir -p %s && sudo tar -C %s -xf -", target, target)
	return recovery.Line("tar -C %s -cf - -- %s | ssh -- %s %s", out, node, host, unpack)
}

// WithOutputPath replaces OUT in a command by its real path. A path that needs quotes would break those of the command: OUT stays then.
func WithOutputPath(run, out string) string {
	if recovery.Quote(out) != out {
		return run
	}
	return analyze.ReplaceOutput(run, out)
}

// ReadNotes shows what repair wrote about the copies beside the file.
func ReadNotes(file string) analyze.Command {
	return analyze.Command{Run: recovery.Line("less %s", file), Why: "read the commands for each host, in order"}
}

// ScriptWithout returns the commands that write recover.sh if members are lost.
// fetch is the command that collects missing data files, if any. flags are quoted, and begin with a space.
func ScriptWithout(r recovery.Request, lost []string, fetch, flags string) []analyze.Command {
	line := r.Line("plan")
	for _, member := range lost {
		line += recovery.Line(" --lost %s", member)
	}
	line += flags + r.ScriptOutput()

	if fetch == "" {
		return []analyze.Command{{Run: line, Why: "in that case, this writes the script and states its loss"}}
	}
	return []analyze.Command{
		{Run: fetch, Why: "in that case, a script needs the data files"},
		{Run: line, Why: "then this writes the script and states its loss"},
	}
}
