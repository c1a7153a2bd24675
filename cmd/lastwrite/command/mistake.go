package command

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/rows"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// flagMistake is what the flag parser refuses, with what to do instead.
func flagMistake(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	var value *pflag.InvalidValueError
	switch {
	case !cmd.HasParent() && cmd.Flags().NArg() > 0: // the flag belongs to a word that is no command
		return commandMistake(cmd, cmd.Flags().Arg(0))
	case errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() == "":
		if hint := flagHint(cmd, unknown.GetSpecifiedName()); hint != "" {
			return invocation.Usage("%w. %s\nsee: %s --help", err, hint, cmd.CommandPath())
		}
	case errors.As(err, &unknown) && !cmd.HasParent() && strings.EqualFold(unknown.GetSpecifiedShortnames(), "v"):
		return invocation.Usage("%w. Did you mean --version?", err)
	case errors.As(err, &unknown) && slices.Contains(outputFormats[cmd.Name()], unknown.GetSpecifiedShortnames()):
		return invocation.Usage("%w. Did you mean -o %s?", err, unknown.GetSpecifiedShortnames())
	case errors.As(err, &value):
		wanted := "invalid value"
		switch value.GetFlag().Value.Type() {
		case "bool":
			wanted = "use true or false, or the flag alone"
		case "int", "uint64":
			wanted = "not an integer"
		case "stringToString":
			wanted = "not NAME=VALUE"
		}
		return invocation.Usage("--%s %s: %s\nsee: %s --help", value.GetFlag().Name, value.GetValue(), wanted, cmd.CommandPath())
	}
	return invocation.Usage("%w\nsee: %s --help", err, cmd.CommandPath())
}

// flagHint suggests a replacement for a flag that cmd does not have, or returns "".
func flagHint(cmd *cobra.Command, name string) string {
	formats := outputFormats[cmd.Name()]
	switch {
	case slices.Contains(formats, name):
		return "Did you mean -o " + name + "?"
	case name == "dry-run" && slices.Contains([]string{"analyze", "plan", "repair"}, cmd.Name()):
		return "No command changes its input. To see what repair would write, run: lastwrite analyze PATH... -v\nfor a script, run: sh recover.sh --dry-run"
	case name == "format" && formats != nil:
		return "Did you mean -o FORMAT?"
	case slices.Contains(outputFormats["analyze"], name):
		return "For a report in that format, run: lastwrite analyze PATH... -o " + name
	}
	owners := lists.Where(cmd.Root().Commands(), func(c *cobra.Command) bool {
		f := c.Flags().Lookup(name)
		return f != nil && !f.Hidden
	})
	if len(owners) > 0 {
		return "It is a flag of " + prose.Join(lists.Map(owners, (*cobra.Command).Name)) + "."
	}
	var names []string
	cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
	near := invocation.Nearest(names, name)
	return prose.If(near != "", "Did you mean --%s?", near)
}

// commandsByIntent are the command lines for words that people try as commands.
var commandsByIntent = map[string]string{
	"recover": "help recovery", "recovery": "help recovery", "bootstrap": "help recovery", "fix": "help recovery",
	"status": "collect", "diagnose": "analyze", "check": "verify", "manual": "help manual",
	"log": "transactions", "binlog": "transactions", "rollback": "undo", "flashback": "undo", "kubernetes": "help kubernetes",
	"backup": "help backups", "backups": "help backups",
}

// tasksByIntent explains the tasks that people try as commands, and that are flags of others.
var tasksByIntent = map[string]string{
	"list": "To list the backups in a folder, run: lastwrite verify PATH\n" +
		"for tables: lastwrite dump PATH --list\nfor transactions: lastwrite transactions PATH",
}

// hintAtPipedInput names the command that reads a pipe. The pipe is not read here, because a caller may never close it.
func hintAtPipedInput(env invocation.Env) {
	in := env.Stdin
	if wrapped, ok := in.(*invocation.Interruptible); ok {
		in = wrapped.From
	}

	if file, ok := in.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode()&fs.ModeCharDevice == 0 {
			fmt.Fprintln(env.Stderr, "lastwrite: standard input was not read. For a log or a listing, run: ... | lastwrite analyze -")
		}
	}
}

// commandMistake is the answer to a word that is no command.
func commandMistake(root *cobra.Command, word string) error {
	if task, ok := tasksByIntent[word]; ok {
		return invocation.Usage("unknown command %q. %s", word, task)
	}
	if _, file := invocation.SplitName(word); remoteHint(file) != "" {
		return invocation.Usage("%s", remoteHint(file))
	}
	if line, ok := commandsByIntent[word]; ok {
		return invocation.Usage("unknown command %q. Did you mean %q?\nsee: lastwrite help", word, "lastwrite "+line)
	}
	if near := invocation.Nearest(lists.Map(root.Commands(), (*cobra.Command).Name), word); near != "" {
		return invocation.Usage("unknown command %q. Did you mean %q?\nsee: lastwrite help", word, near)
	}
	return invocation.Usage("unknown command %q, and no such file or directory; see: lastwrite help", word)
}

// remoteHint says what to do about a path that names another machine, "" for any other path.
func remoteHint(path string) string {
	problem := source.Printable(path) + ": only local paths are read\n"
	if rows.URLPath.MatchString(path) {
		return problem + "download it, or pipe one archive in and pass -"
	}
	m := rows.RemotePath.FindStringSubmatch(path)
	if m == nil {
		return ""
	}
	return problem + "for a backup, run lastwrite on its host. For a data directory, run:\n" +
		recovery.Line("lastwrite collect --ssh %s --path %s --out incident", m[1], m[2])
}

// inputMistake replaces the error about a missing input that names another machine.
func inputMistake(err error) error {
	if input, ok := errors.AsType[*source.InputError](err); ok && input.Problem == source.Missing && remoteHint(input.Path) != "" {
		return invocation.Usage("%s", remoteHint(input.Path))
	}
	return err
}
