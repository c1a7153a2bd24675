package command

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// flagMistake is what the flag parser refuses, with what to do instead.
func flagMistake(cmd *cobra.Command, err error) error {
	var unknown *pflag.NotExistError
	var value *pflag.InvalidValueError
	switch {
	case errors.As(err, &unknown) && unknown.GetSpecifiedShortnames() == "":
		var names []string
		cmd.Flags().VisitAll(func(f *pflag.Flag) { names = append(names, f.Name) })
		if near := nearest(names, unknown.GetSpecifiedName()); near != "" {
			return usage("%w. Did you mean --%s?\nsee: %s --help", err, near, cmd.CommandPath())
		}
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

// commandMistake is the answer to a word that is no command.
func commandMistake(root *cobra.Command, word string) error {
	if near := nearest(lists.Map(root.Commands(), (*cobra.Command).Name), word); near != "" {
		return usage("unknown command %q. Did you mean %q?\nsee: lastwrite help", word, near)
	}
	return usage("unknown command %q, and no such file or directory; see: lastwrite help", word)
}

// nearest returns the name that a word was meant to be, "" if it is like none.
func nearest(names []string, word string) string {
	const most = 2 // characters that may be wrong
	if len(names) == 0 {
		return ""
	}
	name := slices.MinFunc(names, func(a, b string) int { return cmp.Compare(distance(a, word), distance(b, word)) })
	if distance(name, word) > most || len(word) <= most {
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
