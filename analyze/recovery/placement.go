package recovery

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// forAnyHost adapts guarded actions that install repaired directories. A new host has none of the analyzed files, so an empty
// directory passes their tests. The copy is tested instead: steps are those of repair, and unchanged is as for Guarded.
func forAnyHost(actions []Action, steps []analyze.Step, unchanged func(*Host) []Guard) []Action {
	out := slices.Clone(actions)
	for i, a := range out {
		installsCopy := a.replacesDirectory() && a.Replacement.Source == nil
		if a.Op != Renew && !installsCopy {
			continue
		}

		dir := path.Clean(a.Path)
		out[i].Guards = lists.Map(a.GuardsWithPaths(), func(g Guard) Guard {
			if g.About == aboutFiles && strings.HasPrefix(path.Clean(g.File)+"/", dir+"/") {
				g.unlessEmpty = dir
				g.needsFile = false
			}
			return g
		})
		if installsCopy && a.Host.seesFiles() {
			out[i].Guards = append(out[i].Guards, CopyGuards(a.Host.Node, dir, a.Replacement.From, steps, unchanged(a.Host))...)
		}
	}
	return out
}

// CopyGuards returns a test that the copy of a directory has an identity of its node. There is none if repair keeps no such file.
func CopyGuards(node, dir, from string, steps []analyze.Step, identities []Guard) []Guard {
	for _, identity := range lists.Where(identities, func(g Guard) bool { return isIdentity(g) && g.Value != "" }) {
		name, isInside := strings.CutPrefix(path.Clean(identity.File), dir+"/")
		file := path.Join(from, name)
		step := lists.First(steps, func(s analyze.Step) bool { return path.Join(s.Node, s.File) == file && len(s.Parts) == 1 })
		if !isInside || step.Node == "" {
			continue
		}
		isUnchanged := step.Op == analyze.Copy && step.Parts[0].Node == node
		g := Guard{About: AboutNode, File: path.Join("OUT", file), Refusal: "the copy of " + Printable(node) + " is missing, or is that of another node"}
		pattern := identity.key + regexp.QuoteMeta(identity.Value)
		switch isWritten, _ := regexp.Match(pattern, step.Parts[0].Data); {
		case identity.IsDigest && isUnchanged:
			g.check, g.args = hasHash, arguments{Quote("^" + identity.Value), theFile}
		case identity.isStable && (isUnchanged || isWritten):
			g.check, g.args = matches, arguments{"-qE", Quote(pattern), theFile}
		default:
			continue
		}
		return []Guard{g}
	}
	return nil
}

// HasNoData is a test that a directory has nothing but keys, certificates and option files, which no copy brings.
func HasNoData(dir string) shell.Code {
	withoutOthers := shell.Cmd(`grep -vE '^\..|^lost\+found$|\.(key|crt|pem|cnf)$' | paste -s - | grep -qxF .`)
	return shell.Or(shell.Cmd("[ ! -e "+dir+" ]"), shell.Pipe(shell.Cmd("ls -a "+dir), withoutOthers))
}

// withRequiredOutput makes each SetAside depend on the next file that its host takes from the output of repair before a start.
// Otherwise a missing OUT would leave the node with neither its old files nor the new ones.
func withRequiredOutput(actions []Action) []Action {
	out, next := slices.Clone(actions), map[string]string{}
	for i, a := range slices.Backward(out) {
		switch node := a.Host.Node; {
		case a.Installs():
			next[node] = a.From
		case a.startsServer():
			delete(next, node)
		case a.Op == SetAside && a.From == "":
			out[i].From = next[node]
		}
	}
	return out
}

// needsReplacement lets a SetAside fail without its replacement. OUT is where the operator's shell is, whatever the rest runs on.
func (c command) needsReplacement(from string) command {
	test := Line("test -e %s", path.Join("OUT", from))
	c.code = shell.And(shell.Cmd(test), c.code)
	if c.block != nil && c.block.Within != "" {
		c.block.Within = test + " &&\n" + c.block.Within
	}
	return c
}
