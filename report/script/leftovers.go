package script

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// leftoverRows returns a line for each temporary setting that leftovers.sh has to name if the run ends before its removal.
func (r *Recovery) leftoverRows(s *schedule) (rows []string) {
	commands := scriptedCommands(s.steps)
	for i, c := range commands {
		for _, l := range lists.Distinct(c.Spec.Leaves, func(l step.Leftover) step.Leftover { return l }) {
			owner := lists.First(c.Work.Sites, func(site analyze.Site) bool { return site.Node == l.Owner })
			if l.IsProbed || l.IsHold && isHeldByEngine(owner, c) {
				continue
			}

			// One command can run on several hosts, of which each has its own setting.
			nodes := c.Hosts()
			if owner.Node != "" {
				nodes = []string{owner.Node}
			}

			number, removal := s.earlierCommands+i+1, 0
			removes := func(later analyze.Command) bool { return slices.ContainsFunc(later.Spec.Removes, l.Is) }
			if distance := slices.IndexFunc(commands[i+1:], removes); distance >= 0 {
				removal = number + 1 + distance
			}
			rows = append(rows, fmt.Sprintf("leftover %s %d %d %s", nodeNumbers(nodes, s.members), number, removal,
				recovery.Words([]string{r.text(leftoverWarning(l)), l.Remedy})))
		}
	}
	return rows
}

// isHeldByEngine reports whether hold_notice names the hold: that of a unit or a container, or the stop of MicroK8s.
func isHeldByEngine(site analyze.Site, c analyze.Command) bool {
	p := site.Probe
	if p == nil {
		return false
	}
	return p.Units != "" || p.Engine != "" || p.Running != "" && c.Spec.Kind == step.Stop
}

func leftoverWarning(l step.Leftover) string {
	state := prose.Either(l.IsHold, "A step keeps the server of "+l.Owner+" from starting.", "A step has left "+l.Setting+" set in "+l.Owner+".")
	return strings.TrimSpace(state + " " + l.Risk)
}

func (r *Recovery) writeLeftovers(b *bytes.Buffer, s *schedule) {
	rows := r.leftoverRows(s)
	if len(rows) > 0 {
		b.WriteString("\n# The temporary settings: nodes, the commands that make and remove each, its warning, and its remedy.\n")
		fmt.Fprintf(b, "%sleftovers() {\n%s\n}\n", quotedCodeDirective, strings.Join(rows, "\n"))
	}
}
