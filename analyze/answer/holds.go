package answer

import (
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// withReleases puts the release of each held node before the step that starts it. A node that is up
// is released last: it would not start at its next boot. A script releases them itself.
func withReleases(c *analyze.Cluster, commands []analyze.Command) []analyze.Command {
	if awaitsScript(c) {
		return commands
	}
	for _, n := range lists.Where(c.Nodes, func(n *analyze.Node) bool { return len(n.Observed.Holds()) > 0 }) {
		lines := lists.Map(n.Observed.Holds(), releaseLine)
		if n.Observed.Holds()[0].Engine == "" {
			lines = append(lines, "systemctl daemon-reload")
		}
		code := shell.And(lists.Map(lines, func(line string) shell.Code { return shell.Cmd(line) })...)
		release := recovery.WithCode(analyze.Command{Node: n.Name, Does: "release the hold on the service"}, step.Edits, code)
		starts := func(x analyze.Command) bool { return isStart(x) && x.On(n.Name) }
		if at := slices.IndexFunc(commands, starts); at >= 0 {
			release.Later = commands[at].Later
			commands = slices.Insert(commands, at, release)
		} else if n.Observed.IsUp() {
			release.Later, release.Why = true, "otherwise the server does not start at the next boot"
			commands = append(commands, release)
		}
	}
	return commands
}

// awaitsScript reports whether the answer is to let an interrupted script finish its replay. Its holds are then intended.
func awaitsScript(c *analyze.Cluster) bool {
	return len(c.Plans) > 0 && c.Plans[0].Kind == analyze.Wait && slices.ContainsFunc(c.Nodes, (*analyze.Node).AwaitsReplay)
}

func isAboutHold(c *analyze.Cluster, f analyze.Finding) bool {
	holds := analyze.Gather(c.Nodes, func(n *analyze.Node) []nodestate.Hold { return n.Observed.Holds() })
	return len(f.Evidence) > 0 && slices.ContainsFunc(holds, func(h nodestate.Hold) bool { return !h.Mask && h.File == f.Evidence[0].File })
}

// releaseLine does not take the path from the evidence, so that a bundle cannot name another file.
func releaseLine(h nodestate.Hold) string {
	switch {
	case h.Engine == recovery.OnDocker.Program, h.Engine == recovery.OnPodman.Program:
		return recovery.Line("%s update --restart=%s -- %s && rm -f %s", h.Engine, h.Policy, h.Unit, "/var/lib/lastwrite/restart-policies/"+path.Base(h.Unit))
	case !h.Mask:
		return recovery.Line("rm -f %s", "/etc/systemd/system/"+path.Base(h.Unit)+".d/zz-lastwrite-hold.conf")
	case strings.HasPrefix(h.File, "/run/"):
		return recovery.Line("systemctl unmask --runtime -- %s", h.Unit)
	}
	return recovery.Line("systemctl unmask -- %s", h.Unit)
}
