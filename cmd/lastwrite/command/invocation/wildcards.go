package invocation

import (
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"
)

// ShellExpandsWildcards is false where cmd.exe and PowerShell leave that to the program.
const ShellExpandsWildcards = runtime.GOOS != "windows"

// hasWildcard ignores the question mark of a long path, \\?\C:\.
func hasWildcard(path string) bool {
	return strings.ContainsAny(path[len(filepath.VolumeName(path)):], "*?")
}

// ExpandPathArguments makes a command expand wildcards in its arguments. The values of flags, such as --table, keep theirs.
func ExpandPathArguments(cmd *cobra.Command) {
	if cmd.Name() == "explain" || cmd.Args == nil || cmd.RunE == nil { // explain takes the words of a message
		return
	}
	expanding := func(next func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
		return func(cmd *cobra.Command, args []string) error {
			paths, err := expandWildcards(args)
			if err != nil {
				return err
			}
			return next(cmd, paths)
		}
	}
	cmd.Args = expanding(cmd.Args)
	cmd.RunE = expanding(cmd.RunE)
}

func expandWildcards(args []string) (expanded []string, err error) {
	for _, arg := range Arguments(args) {
		paths := []string{arg.Path}
		if hasWildcard(arg.Path) {
			paths, err = filepath.Glob(strings.ReplaceAll(filepath.Clean(arg.Path), "[", "[[]")) // a bracket is an ordinary character there
		}
		if err != nil || len(paths) == 0 {
			return nil, Usage("%s: no file matches", arg.Path)
		}
		for _, path := range paths {
			expanded = append(expanded, Argument{arg.Name, path}.String())
		}
	}
	return expanded, nil
}
