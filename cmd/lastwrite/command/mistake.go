package command

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/agnivade/levenshtein"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/source"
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
			return usage("%w. %s\nsee: %s --help", err, hint, cmd.CommandPath())
		}
	case errors.As(err, &unknown) && !cmd.HasParent() && strings.EqualFold(unknown.GetSpecifiedShortnames(), "v"):
		return usage("%w. Did you mean --version?", err)
	case errors.As(err, &unknown) && slices.Contains(outputFormats[cmd.Name()], unknown.GetSpecifiedShortnames()):
		return usage("%w. Did you mean -o %s?", err, unknown.GetSpecifiedShortnames())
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
		return usage("--%s %s: %s\nsee: %s --help", value.GetFlag().Name, value.GetValue(), wanted, cmd.CommandPath())
	}
	return usage("%w\nsee: %s --help", err, cmd.CommandPath())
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
	near := nearest(names, name)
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

// hostNameHint follows the refusal of a flag that people take for the name of a host.
const hostNameHint = "to name hosts, use collect --ssh, plan --ssh or restore --ssh, and for the steps of a restore, --onto"

// hintAtPipedInput names the command that reads a pipe. The pipe is not read here, because a caller may never close it.
func hintAtPipedInput(env Env) {
	in := env.Stdin
	if wrapped, ok := in.(*interruptible); ok {
		in = wrapped.from
	}

	if file, ok := in.(*os.File); ok {
		if info, err := file.Stat(); err == nil && info.Mode()&fs.ModeCharDevice == 0 {
			fmt.Fprintln(env.Stderr, "lastwrite: standard input was not read. For a log or a listing, run: ... | lastwrite analyze -")
		}
	}
}

// tableMistake refuses the arguments of mysqldump, which takes a database and its tables after its options.
func tableMistake(args []string) error {
	isName := func(word string) bool {
		_, err := os.Lstat(word)
		return errors.Is(err, fs.ErrNotExist) && sqlName.MatchString(word)
	}
	names := args[1:]
	if len(names) == 0 || isName(args[0]) || len(lists.Where(names, isName)) < len(names) {
		return nil
	}

	patterns := lists.Map(names[1:], func(table string) string { return names[0] + "." + table })
	if strings.Contains(names[0], ".") {
		patterns = names
	} else if len(patterns) == 0 {
		patterns = []string{names[0] + ".*"}
	}
	flags := lists.Map(patterns, func(pattern string) givenFlag { return givenFlag{"table", pattern} })
	return usage("%s: no such file or directory\nto select tables, run: %s", names[0], recovery.Line("lastwrite dump %s", args[0])+flagText(flags))
}

// commandMistake is the answer to a word that is no command.
func commandMistake(root *cobra.Command, word string) error {
	if task, ok := tasksByIntent[word]; ok {
		return usage("unknown command %q. %s", word, task)
	}
	if _, file := splitName(word); remoteHint(file) != "" {
		return usage("%s", remoteHint(file))
	}
	if line, ok := commandsByIntent[word]; ok {
		return usage("unknown command %q. Did you mean %q?\nsee: lastwrite help", word, "lastwrite "+line)
	}
	if near := nearest(lists.Map(root.Commands(), (*cobra.Command).Name), word); near != "" {
		return usage("unknown command %q. Did you mean %q?\nsee: lastwrite help", word, near)
	}
	return usage("unknown command %q, and no such file or directory; see: lastwrite help", word)
}

var (
	sqlName    = regexp.MustCompile(`^\w+(\.\w+)?$`)
	urlPath    = regexp.MustCompile(`^[a-z][a-z0-9+]+://`)
	remotePath = regexp.MustCompile(`^((?:[\w.-]+@)?\w[\w.-]+):(/.*)$`) // as for scp; one letter is a drive of Windows
)

// remoteHint says what to do about a path that names another machine, "" for any other path.
func remoteHint(path string) string {
	problem := source.Printable(path) + ": only local paths are read\n"
	if urlPath.MatchString(path) {
		return problem + "download it, or pipe one archive in and pass -"
	}
	m := remotePath.FindStringSubmatch(path)
	if m == nil {
		return ""
	}
	return problem + "for a backup, run lastwrite on its host. For a data directory, run:\n" +
		recovery.Line("lastwrite collect --ssh %s --path %s --out incident", m[1], m[2])
}

// inputMistake replaces the error about a missing input that names another machine.
func inputMistake(err error) error {
	if input, ok := errors.AsType[*source.InputError](err); ok && input.Problem == source.Missing && remoteHint(input.Path) != "" {
		return usage("%s", remoteHint(input.Path))
	}
	return err
}

// nearest returns the name that a word was meant to be, "" if it is like none.
func nearest(names []string, word string) string {
	const most = 2 // characters that may be wrong
	if len(names) == 0 {
		return ""
	}
	name := slices.MinFunc(names, func(a, b string) int {
		return cmp.Compare(levenshtein.ComputeDistance(a, word), levenshtein.ComputeDistance(b, word))
	})
	if levenshtein.ComputeDistance(name, word) > most || len(word) <= most {
		return ""
	}
	return name
}

// checkNew refuses, before any work is done, a file or directory to write that
// is there already or has no place.
func checkNew(name string) error {
	_, err := os.Lstat(name)
	switch {
	case err == nil:
		return existsAlready(name)
	case !errors.Is(err, fs.ErrNotExist):
		return usage("%s cannot be written: %w", name, err)
	}
	if info, err := os.Stat(filepath.Dir(name)); err != nil || !info.IsDir() {
		return usage("%s cannot be written: the directory %s does not exist; create it first", name, filepath.Dir(name))
	}
	return nil
}

func existsAlready(name string) error {
	return usage("%s already exists; lastwrite does not overwrite it\nchoose another name, or move it away first", name)
}

// oneOf quotes what may be given instead.
func oneOf(list []string) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.Join(list, ", ")
}
