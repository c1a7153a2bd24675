package command

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// completionTime is how long a look into the nodes may take before the shell
// goes on without it.
var completionTime = 2 * time.Second

// maxCompletedArchive is the size up to which a bundle or an archive is read for a completion.
const maxCompletedArchive = 4 << 20

// outputFormats are the values of -o, by command.
var outputFormats = map[string][]string{
	"analyze": {"text", "json", "markdown", "html"},
	"diff":    {"text", "json"},
	"verify":  {"text", "json"},
}

var formatPurposes = map[string]string{"text": "for the terminal", "json": "for scripts", "markdown": "for a ticket", "html": "a self-contained web page"}

// complete tells the shell what can be after each flag and each command.
func complete(env invocation.Env, root *cobra.Command) {
	values := map[string][]cobra.Completion{
		"color":   invocation.Colors(),
		"fail-on": {"error\tfindings that prevent a start or lose data", "warning\talso findings that need attention", "never\tignore all findings"},
		"host":    recovery.Kinds(),
		"redact":  {"none\tnothing is hidden", "values\tpasswords, keys and tokens", "strict\tthe names of hosts and data too"},
		"server":  invocation.Servers(),
		"system":  invocation.FamilyCompletions(),
	}
	reads := map[string]func(*pipeline.Result) []cobra.Completion{
		"choose": nodeNames, "node": nodeNames, "not-in": nodeNames, "running": nodeNames,
		"cluster": clusterIDs, "lost": missingMembers, "plan": planIDs,
	}
	for _, cmd := range root.Commands() {
		register := func(flag string, f cobra.CompletionFunc) {
			if cmd.Flags().Lookup(flag) != nil {
				_ = cmd.RegisterFlagCompletionFunc(flag, f) // the flag is there, and has none yet
			}
		}
		for flag, list := range values {
			register(flag, cobra.FixedCompletions(list, cobra.ShellCompDirectiveNoFileComp))
		}
		for flag, names := range reads {
			register(flag, completeFromNodes(env, names))
		}
		if list := outputFormats[cmd.Name()]; list != nil {
			register("output", completeFormat(list))
		}
		switch cmd.Name() {
		case "analyze", "rank", "plan", "verify", "bundle", "diff", "extract", "dump", "restore", "undo", "transactions":
			cmd.ValidArgsFunction = completePath
		case "repair":
			cmd.ValidArgsFunction = completeRepair
		case "version", "man", "collect":
			cmd.ValidArgsFunction = cobra.NoFileCompletions
		}
	}
}

// strictCompletion makes the command that prints the scripts refuse a shell
// that it does not know.
func strictCompletion(root *cobra.Command) {
	cmd, _, err := root.Find([]string{"completion"})
	if err != nil || cmd == root {
		return
	}
	shells := lists.Map(cmd.Commands(), (*cobra.Command).Name)
	cmd.Args = nil
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 0 {
			return cmd.Help()
		}
		return invocation.Usage("no completion for %q; supported shells: %s", args[0], invocation.OneOf(shells))
	}
}

// completePath offers directories and archives. What is after NAME= is
// left to the shell.
func completePath(_ *cobra.Command, _ []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if strings.Contains(word, "=") {
		return nil, cobra.ShellCompDirectiveDefault
	}
	return []cobra.Completion{"tar", "tar.gz", "tgz", "tar.zst", "tzst", "tar.xz", "txz", "tar.bz2", "zip"}, cobra.ShellCompDirectiveFilterFileExt
}

// completeRepair offers the plan first, then paths.
func completeRepair(cmd *cobra.Command, given []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
	if len(given) == 0 {
		return []cobra.Completion{"json"}, cobra.ShellCompDirectiveFilterFileExt
	}
	return completePath(cmd, given, word)
}

// completeFormat offers the formats, and files after "FORMAT=".
func completeFormat(names []string) cobra.CompletionFunc {
	formats := lists.Map(names, func(name string) string { return cobra.CompletionWithDesc(name, formatPurposes[name]) })
	return func(_ *cobra.Command, _ []string, word string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if strings.Contains(word, "=") {
			return nil, cobra.ShellCompDirectiveDefault
		}
		return formats, cobra.ShellCompDirectiveNoFileComp
	}
}

// completeFromNodes offers names that are in the nodes of the paths on
// the command line. Large archives are left out: to unpack them takes too long.
func completeFromNodes(env invocation.Env, names func(*pipeline.Result) []cobra.Completion) cobra.CompletionFunc {
	return func(cmd *cobra.Command, given []string, _ string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if cmd.Name() == "repair" && len(given) > 0 {
			given = given[1:] // the plan file
		}
		paths := lists.Where(invocation.Arguments(given), func(a invocation.Argument) bool {
			info, err := os.Stat(a.Path)
			return err == nil && (info.IsDir() || info.Mode().IsRegular() && info.Size() <= maxCompletedArchive)
		})
		if len(paths) == 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		ctx, cancel := context.WithTimeout(cmd.Context(), completionTime)
		defer cancel()
		o := &invocation.InputOptions{Quiet: true, LiveOK: true, Texts: true}
		o.Lost, _ = cmd.Flags().GetStringSlice("lost") // the plans depend on these flags, which not every command has
		o.Running, _ = cmd.Flags().GetStringSlice("running")
		o.Cluster, _ = cmd.Flags().GetString("cluster")
		o.RowUse = invocation.MemberRows
		a, err := invocation.Analyse(ctx, env, paths, o)
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		defer a.Close()
		return lists.Map(names(a.Result), printableCompletion), cobra.ShellCompDirectiveNoFileComp
	}
}

// printableCompletion escapes control characters, which names from the files may contain.
func printableCompletion(c cobra.Completion) cobra.Completion {
	return strings.Join(lists.Map(strings.SplitN(c, "\t", 2), escape.Text), "\t")
}

func planIDs(r *pipeline.Result) []cobra.Completion {
	plans := analyze.Gather(r.Clusters, func(c analyze.Cluster) []analyze.Plan { return c.Plans })
	return lists.Distinct(plans, func(p analyze.Plan) string { return cobra.CompletionWithDesc(p.ID, p.Title) })
}

// nodeNames offers each node once, also one of several clusters. Who is most
// recent is not said: that takes more than a quick look.
func nodeNames(r *pipeline.Result) []cobra.Completion {
	nodes := analyze.Gather(r.Clusters, func(c analyze.Cluster) []*analyze.Node { return c.Nodes })
	return lists.Distinct(nodes, func(n *analyze.Node) string { return cobra.CompletionWithDesc(n.Name, n.System+", "+n.Path) })
}

func clusterIDs(r *pipeline.Result) []cobra.Completion {
	return lists.Map(r.Clusters, func(c analyze.Cluster) string {
		return cobra.CompletionWithDesc(c.ID, fmt.Sprintf("%s, %d nodes", strings.TrimSpace(c.Product+" "+c.Name), len(c.Nodes)))
	})
}

func missingMembers(r *pipeline.Result) []cobra.Completion {
	return analyze.Gather(r.Clusters, func(c analyze.Cluster) []string { return c.Verdict.Missing })
}
