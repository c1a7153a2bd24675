package invocation

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// PathsOrThisHost returns the paths of a command line. Without any, it returns the data directories of this machine.
func (o *InputOptions) PathsOrThisHost(env Env, cmd *cobra.Command, args []string) ([]string, error) {
	if len(args) > 0 || env.Root == "" {
		return args, AtLeast(1, "a path")(cmd, args)
	}

	nodes, err := collect.FindNodes(env.Root, hostName(env.Root))
	denied, isPathError := errors.AsType[*fs.PathError](err)
	switch {
	case isPathError && errors.Is(err, fs.ErrPermission):
		return nil, Usage("%s cannot be read (permission denied)\nto examine this host, run: sudo lastwrite %s", denied.Path, recovery.Words(env.Args))
	case err != nil:
		return nil, &Exit{ExitUsage, err}
	case len(nodes) == 0:
		return nil, Usage("a path is missing, and this host has no data directory in the usual places\nusage: %s\n"+
			"for other hosts, pods or containers, see: lastwrite collect --help", cmd.UseLine())
	}

	// Reading a directory in use is safe here: a script checks again, after its stop, that the files are the analyzed ones.
	o.LiveOK = true
	o.IsOfThisHost, o.OnHost, o.AdmitsMissingData = true, true, true
	o.NeedsSudo = env.Getenv("SUDO_USER") != ""
	return lists.Map(nodes, func(n collect.Node) string { return Argument{n.Name, n.Path}.String() }), nil
}

// hostName returns the name of the machine below root, without its domain.
func hostName(root string) string {
	name, _ := os.Hostname() // any name will do
	if root != "/" {
		text, _ := os.ReadFile(filepath.Join(root, "etc", "hostname"))
		name = string(text)
	}

	name, _, _ = strings.Cut(strings.TrimSpace(name), ".")
	if name == "" || recovery.Quote(name) != name || strings.ContainsAny(name, "=/") {
		return "localhost"
	}
	return name
}

// IsOnThisHost reports whether a node was read where its server runs. Only there is it known whether the server has stopped.
func (a *Analysis) IsOnThisHost(node string) bool {
	n := a.Node(node)
	return n != nil && !n.Bundled && (n.Observed.Stopped || n.Observed.Running)
}
