package command

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/report/text"
)

func newRank(env invocation.Env) *cobra.Command {
	o := &analyzeOptions{InputOptions: invocation.InputOptions{Texts: true, Repaired: true}}
	cmd := &cobra.Command{
		Use:   "rank [NAME=]PATH...",
		Short: "Print only the ranking, one line per node, for scripts",
		Long: `rank prints one line per node, with tab-separated columns: rank (1 is the most
advanced; - if the node cannot be ranked), node, position and start forecast.
With several clusters, a fifth column names the cluster. Nodes with equal ranks
have the same position. A question mark (1?) means that a member that may be
ahead was not provided. The forecast is clean, discards, refuses, crashes, hangs
or unknown.

Next: analyze shows the reasons. The exit status is 0 regardless of findings, or
4 if the analysis is incomplete or a member that may be ahead is missing.`,
		Example: `  lastwrite rank n1 n2 n3
  lastwrite rank /backup/today | head -n 1`,
		Args: invocation.AtLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error {
			o.NoDigests = true
			o.RowUse = invocation.MemberRows
			o.SkipsPages = invocation.AllTablespaces
			o.IsLastReading = true
			a, err := invocation.Analyse(cmd.Context(), env, invocation.Arguments(args), &o.InputOptions)
			if err != nil {
				return err
			}
			defer a.Close()
			defer a.LogProblems(env)
			if err := text.Rank(env.Stdout, a.Document); err != nil {
				return err
			}
			noteLowerBounds(env.Stderr, a.Document.Clusters)
			return a.Answered("never")
		},
	}
	o.InputOptions.AddFlags(cmd.Flags())
	invocation.ListFirst(cmd, "lost")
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
