package rows

import (
	"errors"
	"io/fs"
	"os"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/lists"
)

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
	flags := lists.Map(patterns, func(pattern string) invocation.GivenFlag { return invocation.GivenFlag{Name: "table", Value: pattern} })
	return invocation.Usage("%s: no such file or directory\nto select tables, run: %s", names[0], recovery.Line("lastwrite dump %s", args[0])+invocation.FlagText(flags))
}

var (
	sqlName    = regexp.MustCompile(`^\w+(\.\w+)?$`)
	URLPath    = regexp.MustCompile(`^[a-z][a-z0-9+]+://`)
	RemotePath = regexp.MustCompile(`^((?:[\w.-]+@)?\w[\w.-]+):(/.*)$`) // as for scp; one letter is a drive of Windows
)
