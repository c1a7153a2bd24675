package script

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// sharedCommands has the notations of the commands that are in several plans of a script. Each becomes a function.
type sharedCommands []string

// findSharedCommands considers only crash recoveries. The other commands are short, and easier to read in their steps.
func findSharedCommands(plans []analyze.Plan) (shared sharedCommands) {
	uses := map[string]int{}
	for _, p := range plans {
		for _, s := range phrase.Sequence(p.Commands) {
			for _, c := range lists.Where(s.Commands, isRecovery) {
				text := notation(c, s.Check)
				uses[text]++
				if uses[text] == 2 {
					shared = append(shared, text)
				}
			}
		}
	}
	return shared
}

// call returns a notation, or the call of its function if it has one.
func (shared sharedCommands) call(notation string) string {
	if i := slices.Index(shared, notation); i >= 0 {
		return fmt.Sprintf("shared_recovery_%d\n", i+1)
	}
	return notation
}

func (shared sharedCommands) define(b *bytes.Buffer) {
	if len(shared) > 0 {
		b.WriteString("\n# The crash recoveries that occur in several plans.")
	}
	for _, text := range shared {
		fmt.Fprintf(b, "\n%s%s() {\n%s}\n", quotedCodeDirective, strings.TrimSpace(shared.call(text)), text)
	}
}
