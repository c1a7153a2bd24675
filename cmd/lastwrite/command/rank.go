package command

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/report/escape"
	"github.com/lastwrite/lastwrite/report/text"
)

func newRank(env Env) *cobra.Command {
	o := &analyzeOptions{inputOptions: inputOptions{Texts: true, Repaired: true}}
	cmd := &cobra.Command{
		Use:   "rank [NAME=]PATH...",
		Short: "Print the answer alone, one line a node, for scripts",
		Long: `rank prints one line a node: rank (1 is the newest; - for a node that cannot be
ranked), node, position and what a start would come to, separated by tabs. With
several clusters a fifth column names the cluster. Nodes of one rank hold the
same. A rank with a question mark (1?) is one among those that were given: a
member that may be ahead was not. The last column is clean, discards, refuses,
crashes, hangs or unknown.

Then: analyze says why. Exit status 0 whatever is found; 4: incomplete, or a
member that may be ahead was not given.`,
		Example: `  lastwrite rank n1 n2 n3
  lastwrite rank /backup/today | head -n 1`,
		Args: atLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			a, err := analyse(cmd.Context(), env, arguments(args), &o.inputOptions)
			if err != nil {
				return err
			}
			defer a.close()
			if err := text.Rank(env.Stdout, a.document); err != nil {
				return err
			}
			noteLowerBounds(env.Stderr, a.document.Clusters)
			a.complain(env.Stderr, o.Quiet)
			return a.answered("never")
		},
	}
	o.inputOptions.addFlags(cmd.Flags())
	acceptQuick(cmd)
	return cmd
}

// noteLowerBounds names the inexact positions apart from the columns, which scripts parse.
func noteLowerBounds(w io.Writer, clusters []analyze.Cluster) {
	for _, c := range clusters {
		for _, n := range c.Nodes {
			if n.Position.Bound == analyze.AtLeast {
				fmt.Fprintf(w, "lastwrite: %s: the position is a lower bound; the node may have more\n", escape.Text(n.Name))
			}
		}
	}
}
