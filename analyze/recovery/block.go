package recovery

import (
	"cmp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/shell"
)

// Blocks splits the commands of one step into those that are pasted together.
func Blocks(commands []analyze.Command) (groups [][]analyze.Command) {
	variables := map[string]string{} // of the last group
	for i, c := range commands {
		if i == 0 || !continues(c.Block, commands[i-1].Block, variables) {
			groups = append(groups, nil)
			clear(variables)
		}
		groups[len(groups)-1] = append(groups[len(groups)-1], c)
		if c.Block != nil {
			for _, assignment := range c.Block.Variables {
				name, value, _ := strings.Cut(assignment, "=")
				variables[name] = value
			}
		}
	}
	return groups
}

func continues(b, last *analyze.Block, variables map[string]string) bool {
	bothMerge := b != nil && last != nil && b.Merges && last.Merges
	if !bothMerge || b.Within != last.Within || b.Directory != last.Directory {
		return false
	}
	return !slices.ContainsFunc(b.Variables, func(assignment string) bool {
		name, value, _ := strings.Cut(assignment, "=")
		return cmp.Or(variables[name], value) != value
	})
}

// Pasted returns what a person pastes for one group of Blocks. It changes the directory once, tests
// each guard once, and stops at the first failure.
func Pasted(group ...analyze.Command) string {
	first := group[0].Block
	if first == nil || group[0].Task() != "" {
		return group[0].Run
	}
	blocks := lists.Map(group, func(c analyze.Command) *analyze.Block { return c.Block })
	text := strings.Join(blockLines(blocks), " &&\n")
	failure, hasState := "", first.Directory != ""
	for _, b := range blocks {
		failure = cmp.Or(failure, b.Failure)
		hasState = hasState || len(b.Variables) > 0 || len(b.SetsAside) > 0
	}
	if hasState || failure != "" {
		text = orStop(shell.Subshell(shell.Layouts("...", text)), failure).Block()
	}
	if first.Within == "" {
		return text
	}
	// The block is an argument, because standard input may carry files.
	return first.Within + " sh -c \"$(cat <<'END'\n" + text + "\nEND\n)\""
}

// blockLines returns the commands of neighbouring blocks, without repetitions.
func blockLines(blocks []*analyze.Block) (lines []string) {
	var aside []string // files whose renames are not in lines yet
	add := func(texts ...string) {
		if len(texts) > 0 {
			lines = append(append(lines, renames(aside)...), texts...)
			aside = nil
		}
	}
	seen := map[string]bool{"": true}
	addOnce := func(texts ...string) {
		for _, text := range texts {
			if !seen[text] {
				seen[text] = true
				add(text)
			}
		}
	}
	for _, b := range blocks {
		addOnce(b.Variables...)
	}
	addOnce(prose.If(blocks[0].Directory != "", "cd %s", blocks[0].Directory))
	addOnce(blocks[0].Guards...)
	addOnce(pendingTest(blocks))
	for _, b := range blocks {
		addOnce(b.Guards...)
		addOnce(lists.Map(b.Backups, func(file string) string { return backedUp(file).Block() })...)
		aside = append(aside, b.SetsAside...)
		add(b.Actions...)
		add(b.Checks...)
	}
	return append(lines, renames(aside)...)
}

// pendingTest returns the test that makes a second paste of guarded blocks fail, "" if none is needed.
func pendingTest(blocks []*analyze.Block) string {
	if !slices.ContainsFunc(blocks, func(b *analyze.Block) bool { return len(b.Guards) > 0 }) {
		return ""
	}
	var tests []string
	for i, b := range blocks {
		switch {
		case b.Pending == "":
		case len(b.SetsAside) > 0 && i == 0: // the rename itself fails
			return ""
		case len(b.SetsAside) > 0, slices.Contains(blocks[0].Guards, b.Pending):
			return b.Pending
		default: // the file may have had its new content from the start
			tests = append(tests, b.Pending)
		}
	}
	if len(tests) > 1 {
		return "{ " + shell.Hang(strings.Join(tests, " ||\n")) + "\n}"
	}
	return strings.Join(tests, "")
}

// renames returns the command that sets files aside.
func renames(files []string) []string {
	if len(files) < 2 {
		return lists.Map(files, func(file string) string { return setAside(file).Block() })
	}
	return []string{shell.Loop(shell.Cmd("for f in").With(files...), shell.Or(setAside(`"$f"`), shell.Cmd("exit"))).Block()}
}
