package command

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/dump"
	"github.com/lastwrite/lastwrite/internal/feature/pointintime"
	"github.com/lastwrite/lastwrite/internal/format/sqldump"
)

// listOptions adds a command line for each source that the resolver could not choose from.
func listOptions(env Env, r *backups.Refusal) error {
	const shown = 8
	lines := []string{r.Reason}
	for _, o := range r.Options[:min(len(r.Options), shown)] {
		line := env.lineWith("--choose", o.Backup)
		if o.Until != "" {
			line = env.lineWith("--until", o.Until)
		}
		lines = append(lines, "for "+o.Text+":", "  "+line)
	}
	if len(r.Options) > shown {
		lines = append(lines, "and "+prose.Count(len(r.Options)-shown, "more backup")+", which lastwrite verify lists")
	}
	return &exit{ExitIncomplete, &undecidedError{lines}}
}

// An undecidedError lists the sources that fit.
type undecidedError struct{ lines []string }

func (e *undecidedError) Error() string { return strings.Join(e.lines, "\n") }

var flagName = regexp.MustCompile(`^--?[a-z][a-z-]*$`)

// lineWith returns the user's command line, with a flag in place of all its occurrences.
func (env Env) lineWith(flag, value string) string {
	line := "lastwrite"
	for i, word := range env.args {
		if word != flag && !strings.HasPrefix(word, flag+"=") && (i == 0 || env.args[i-1] != flag) {
			line += " " + prose.Either(flagName.MatchString(word), word, recovery.Words([]string{word}))
		}
	}
	return line + repeatFlag(flag, []string{value})
}

// checkOmissions handles the tables whose rows a job has left out of the chosen dump. They are a warning, unless live rows would be
// changed after a file that the user has not named, or a table would be emptied.
func (in *dumpInput) checkOmissions(source *dump.Source, names []pointintime.Name) error {
	b, o := in.choice.Dump, in.options
	if b == nil {
		return nil
	}

	for _, omission := range []sqldump.Omission{sqldump.AllRows, sqldump.FilteredRows} {
		affected := lists.Where(names, func(n pointintime.Name) bool {
			return b.Omission(sqldump.TableName{Database: n.Database, Table: n.Object}) == omission
		})
		if len(affected) == 0 {
			continue
		}

		text := b.Name + prose.Either(omission == sqldump.AllRows, " was made without the rows of ", " was made with --where, so it has only some rows of ") +
			shortList(lists.Map(affected, pointintime.Name.String))
		switch changesLiveRows := o.Replace || o.mistake != nil; {
		case changesLiveRows && omission == sqldump.AllRows:
			return errors.New(text + "; pass a backup that has them")
		case changesLiveRows && !in.choice.IsNamed:
			return errors.New(text + "; to use it nevertheless, add " + recovery.Line("--choose %s", b.Name))
		}
		source.Header.Warnings = append(source.Header.Warnings, text)
	}
	return nil
}

// refuseNamesakes keeps --replace from changing the tables of several databases for one name without a database.
func (in *dumpInput) refuseNamesakes(plan *pointintime.Plan) error {
	if !in.options.Replace {
		return nil
	}

	for _, name := range strings.Split(strings.Join(in.options.Tables, ","), ",") {
		namesakes := lists.Where(plan.Tables(), func(n pointintime.Name) bool { return n.Object == strings.Trim(name, "` ") })
		if len(namesakes) > 1 {
			lines := lists.Map(namesakes, func(n pointintime.Name) string { return "  " + in.env.lineWith("--table", n.String()) })
			return fmt.Errorf("several databases have a table %s; name the one to replace:\n%s", name, strings.Join(lines, "\n"))
		}
	}
	return nil
}
