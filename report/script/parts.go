package script

import (
	"embed"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// The engine consists of parts, one in each file, whose first comment is its title. A script has
// the common parts and those that are named after one of its features. Of these it omits:
//
//   - a line that ends with "#[CONDITION]", if the condition is false: see features.satisfy
//   - the lines from "#[if CONDITION]" to "#[end]", likewise. Such blocks do not nest
//   - each function that nothing calls any more
//
//go:embed engine/*.sh
var sources embed.FS

var commonParts = []string{
	"engine", "steps", "server", "table", "waits", "files", "backups", "own_backup", "repaired", "lock", "tasks", "cleanup", "record",
	"differences", "fields", "other_runs", "leftovers", "progress",
}

var (
	lineMarker = regexp.MustCompile(` #\[([\w !|]+)\]\n`)
	// definition matches a function with the comment before it.
	definition = regexp.MustCompile(`(?m)(?:^# .*\n)*^(\w+)\(\) (?:[{(]\n(?s:.*?)^[})]\n|.*\n)`)
	comment    = regexp.MustCompile(`(?m)^\s*# .*| # [^"\n]*$`)
	identifier = regexp.MustCompile(`\w+`)
	blankLines = regexp.MustCompile(`\n{3,}`)
)

const engineIntroduction = `# From here on the script has no names or values of your cluster. Its notes in $state record what
# it attempted. Before each action and during each wait, it observes the server and follows the
# state table. All plans of one family and environment have this code. Its sections, with their numbers of lines:
`

// source returns the text of a part, "" if there is no such part.
func source(part string) string {
	text, err := sources.ReadFile("engine/" + part + ".sh")
	if err != nil {
		return ""
	}
	if part == "files" { // the typed steps share this function
		return string(text) + "\n" + step.SpaceFunction()
	}
	return string(text)
}

// assemble returns the engine for a set of features.
func assemble(uses features) string {
	parts := []string{stateTable()}
	for _, name := range slices.Concat(commonParts, slices.Sorted(maps.Keys(uses))) {
		if uses[name] || slices.Contains(commonParts, name) {
			parts = append(parts, selectLines(source(name), uses))
		}
	}
	called := calledFunctions(strings.Join(parts, ""))
	var contents, code strings.Builder
	for _, part := range parts {
		part = definition.ReplaceAllStringFunc(part, func(function string) string {
			if called[definition.FindStringSubmatch(function)[1]] {
				return function
			}
			return ""
		})
		part = blankLines.ReplaceAllString(strings.TrimSpace(part), "\n\n")
		if title, _, hasCode := strings.Cut(part, "\n"); hasCode {
			fmt.Fprintf(&contents, "# %5d %s\n", strings.Count(part, "\n")+1, strings.TrimPrefix(title, "#"))
			code.WriteString("\n" + part + "\n")
		}
	}
	return engineIntroduction + contents.String() + code.String() + "\nmain \"$@\"\n"
}

// selectLines applies the conditions in a part, and removes their markers.
func selectLines(part string, uses features) string {
	var b strings.Builder
	isSkipping := false
	for line := range strings.Lines(part) {
		condition, beginsBlock := strings.CutPrefix(line, "#[if ")
		switch m := lineMarker.FindStringSubmatch(line); {
		case beginsBlock:
			isSkipping = !uses.satisfy(strings.TrimSuffix(condition, "]\n"))
		case line == "#[end]\n":
			isSkipping = false
		case isSkipping:
		case m == nil:
			b.WriteString(line)
		case uses.satisfy(m[1]):
			b.WriteString(strings.TrimSuffix(line, m[0]) + "\n")
		}
	}
	return b.String()
}

// entryPoints are main, and the functions that the plan's tables call.
var entryPoints = []string{
	"main", "node", "step", "action", "unasked", "compared", "manual", "kind", "assumes", "shows", "repeats", "expect_backup", "run",
	"root", "leftover", "in_helper",
}

// calledFunctions returns the functions that main and the plan's tables can reach. Any mention
// outside a comment counts as a call, because functions are also passed by name.
func calledFunctions(code string) map[string]bool {
	bodies := map[string]string{}
	for _, m := range definition.FindAllStringSubmatch(code, -1) {
		bodies[m[1]] = comment.ReplaceAllString(m[0], "")
	}
	called := map[string]bool{}
	for queue := slices.Clone(entryPoints); len(queue) > 0; queue = queue[1:] {
		if name := queue[0]; bodies[name] != "" && !called[name] {
			called[name] = true
			queue = append(queue, identifier.FindAllString(bodies[name], -1)...)
		}
	}
	return called
}
