package invocation

import (
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// listOptions adds a command line for each source that the resolver could not choose from.
func listOptions(env Env, r *backups.Refusal) error {
	const shown = 8
	lines := []string{r.Reason}
	for _, o := range r.Options[:min(len(r.Options), shown)] {
		line := env.LineWith("--choose", o.Backup)
		if o.Until != "" {
			line = env.LineWith("--until", o.Until)
		}
		lines = append(lines, "for "+o.Text+":", "  "+line)
	}
	if len(r.Options) > shown {
		lines = append(lines, "and "+prose.Count(len(r.Options)-shown, "more backup")+", which lastwrite verify lists")
	}
	return &Exit{ExitIncomplete, &UndecidedError{lines}}
}

// An UndecidedError lists the sources that fit.
type UndecidedError struct{ Lines []string }

func (e *UndecidedError) Error() string { return strings.Join(e.Lines, "\n") }

var flagName = regexp.MustCompile(`^--?[a-z][a-z-]*$`)

// LineWith returns the user's command line, with a flag in place of all its occurrences.
func (env Env) LineWith(flag string, values ...string) string {
	line := "lastwrite"
	for i, word := range env.Args {
		if word != flag && !strings.HasPrefix(word, flag+"=") && (i == 0 || env.Args[i-1] != flag) {
			line += " " + prose.Either(flagName.MatchString(word), word, recovery.Words([]string{word}))
		}
	}
	return line + RepeatFlag(flag, values)
}

func RepeatFlag(flag string, values []string) (text string) {
	for _, value := range values {
		text += " " + flag + " " + recovery.Words([]string{value})
	}
	return text
}
