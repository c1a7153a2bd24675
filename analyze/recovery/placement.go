package recovery

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/steps/shell"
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
		out[i].Guards = lists.Map(a.guardsWithPaths(), func(g Guard) Guard {
			if g.about == aboutFiles && strings.HasPrefix(path.Clean(g.file)+"/", dir+"/") {
				g.unlessEmpty = dir
				g.needsFile = false
			}
			return g
		})
		if installsCopy && a.Host.seesFiles() {
			out[i].Guards = append(out[i].Guards, copyGuards(a.Host.Node, dir, a.Replacement.From, steps, unchanged(a.Host))...)
		}
	}
	return out
}

// copyGuards returns a test that the copy of a directory has an identity of its node. There is none if repair keeps no such file.
func copyGuards(node, dir, from string, steps []analyze.Step, identities []Guard) []Guard {
	for _, identity := range lists.Where(identities, func(g Guard) bool { return isIdentity(g) && g.value != "" }) {
		name, isInside := strings.CutPrefix(path.Clean(identity.file), dir+"/")
		file := path.Join(from, name)
		step := lists.First(steps, func(s analyze.Step) bool { return path.Join(s.Node, s.File) == file && len(s.Parts) == 1 })
		if !isInside || step.Node == "" {
			continue
		}
		isUnchanged := step.Op == analyze.Copy && step.Parts[0].Node == node
		g := Guard{about: aboutNode, file: path.Join("OUT", file), refusal: "the copy of " + printable(node) + " is missing, or is that of another node"}
		pattern := identity.key + regexp.QuoteMeta(identity.value)
		switch isWritten, _ := regexp.Match(pattern, step.Parts[0].Data); {
		case identity.isDigest && isUnchanged:
			g.check, g.args = hasHash, arguments{Quote("^" + identity.value), theFile}
		case identity.isStable && (isUnchanged || isWritten):
			g.check, g.args = matches, arguments{"-qE", Quote(pattern), theFile}
		default:
			continue
		}
		return []Guard{g}
	}
	return nil
}

// hasNoData is a test that a directory has nothing but keys, certificates and option files, which no copy brings.
func hasNoData(dir string) shell.Code {
	withoutOthers := shell.Cmd(`grep -vE '^\..|^lost\+found$|\.(key|crt|pem|cnf)$' | paste -s - | grep -qxF .`)
	return shell.Or(shell.Cmd("[ ! -e "+dir+" ]"), shell.Pipe(shell.Cmd("ls -a "+dir), withoutOthers))
}
