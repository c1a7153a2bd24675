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

// Pasted returns what a person pastes for one group of Blocks, after the functions that it needs. It changes
// the directory once, tests each guard once, and stops at the first failure.
func Pasted(group ...analyze.Command) string {
	var s Sheet
	block := s.Block(group...)
	return strings.TrimPrefix(s.Definitions()+"\n"+block, "\n")
}

// inline returns a block that has all its code itself.
func inline(group []analyze.Command) string {
	first := group[0].Block
	if first == nil || group[0].Task() != "" {
		return group[0].Run
	}
	blocks := lists.Map(group, func(c analyze.Command) *analyze.Block { return c.Block })
	all := blockClauses(blocks)
	hasState := first.Directory != "" || firstMessage(all) != "" ||
		slices.ContainsFunc(blocks, func(b *analyze.Block) bool { return len(b.Variables) > 0 || len(b.SetsAside) > 0 })
	text := untilFailure(all, hasState).Block()
	if first.Within == "" {
		return text
	}
	// The block is an argument, because standard input may carry files.
	return first.Within + " sh -c \"$(cat <<'END'\n" + text + "\nEND\n)\""
}

// blockClauses returns the commands of neighbouring blocks, without repetitions.
func blockClauses(blocks []*analyze.Block) []clause {
	var variables []string
	for _, b := range blocks {
		variables = append(variables, b.Variables...)
	}
	variables = lists.Distinct(variables, func(assignment string) string { return assignment })
	first := blocks[0]
	all := entryClauses(lists.Map(variables, asCode), shell.Cmd(prose.If(first.Directory != "", "cd %s", first.Directory)), refusals(first))
	var aside []string // files whose renames are not among the clauses yet
	add := func(more ...clause) {
		if len(more) > 0 {
			all = slices.Concat(all, clauses("", lists.Map(renames(aside), asCode)...), more)
			aside = nil
		}
	}
	seen := map[string]bool{"": true}
	addOnce := func(text, message string, isTest bool) {
		if !seen[text] {
			seen[text] = true
			add(clause{code: asCode(text), message: message, isTest: isTest, isPrecaution: !isTest})
		}
	}
	for i, b := range blocks {
		for k, message := range refusals(b) {
			addOnce(b.Guards[k], message, true)
		}
		if i == 0 {
			addOnce(pendingTest(blocks), prose.If(len(b.Refusals) > 0, "this step is done already"), true)
		}
		for _, file := range b.Backups {
			addOnce(backedUp(file).Block(), b.Failure, false)
		}
		aside = append(aside, b.SetsAside...)
		for k, message := range failures(b) {
			add(clauses(message, asCode(b.Actions[k]))...)
		}
		for _, check := range b.Checks {
			add(clause{code: asCode(check), message: b.Failure, isPrecaution: true})
			seen[check] = true // a later block may assume it
		}
	}
	return append(all, clauses(blocks[len(blocks)-1].Failure, lists.Map(renames(aside), asCode)...)...)
}

// asCode is for a text of a Block, which has its layout and can follow &&.
func asCode(text string) shell.Code { return shell.Layouts(strings.ReplaceAll(text, "\n", " "), text) }

// refusals returns the message of each guard of a block.
func refusals(b *analyze.Block) []string {
	if len(b.Refusals) == len(b.Guards) {
		return b.Refusals
	}
	return slices.Repeat([]string{b.Failure}, len(b.Guards))
}

// failures returns the message of each action of a block.
func failures(b *analyze.Block) []string {
	if len(b.Failures) == len(b.Actions) {
		return b.Failures
	}
	return slices.Repeat([]string{b.Failure}, len(b.Actions))
}

// pendingTest returns the test that makes a second paste of guarded blocks fail, "" if none is needed.
func pendingTest(blocks []*analyze.Block) string {
	if !slices.ContainsFunc(blocks, func(b *analyze.Block) bool { return len(b.Guards) > 0 }) {
		return ""
	}
	var tests []string
	hasRenamed := false
	for i, b := range blocks {
		needsRename := hasRenamed && slices.Contains(b.Guards, b.Pending) // it does not hold at the start of the block
		hasRenamed = hasRenamed || len(b.SetsAside) > 0
		switch {
		case b.Pending == "", needsRename && !slices.Contains(blocks[0].Guards, b.Pending):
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
