package rows

import (
	"github.com/spf13/cobra"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
)

func NewTransactions(env invocation.Env) *cobra.Command {
	o := &invocation.ExtractOptions{List: true}
	cmd := &cobra.Command{
		Use:   "transactions [NAME=]PATH...",
		Short: "List what ran when, from binary logs or a Galera cache",
		Long: `transactions lists what a server has committed. It reads the cache of a Galera
node, or binary logs: files, a backup folder, or a data directory. The server
may be running. It prints no values of rows.

It marks DROP, TRUNCATE and large changes. A long list is grouped by the shape
of the statements, rare and large ones first. A line of a binary log starts with
the --until that makes restore and dump stop just before it.

A time needs a zone (Z, +01:00) unless this machine is in UTC. The exit status
is 1 if the list has a gap.`,
		Example: `  lastwrite transactions /var/lib/mysql --table shop.orders --min-rows 100
  lastwrite transactions /backup --from 14:05Z --in-order`,
		Args: invocation.AtLeast(1, "a path"),
		RunE: func(cmd *cobra.Command, args []string) error { return searchTransactions(cmd.Context(), env, args, o) },
	}
	addSearchFlags(o, cmd, "list")
	cmd.Flags().BoolVar(&o.InOrder, "in-order", false, "list every transaction, oldest first, without grouping")
	return cmd
}

// addSearchFlags adds the flags that transactions and undo share. verb is what the command does with a transaction.
func addSearchFlags(o *invocation.ExtractOptions, cmd *cobra.Command, verb string) {
	f := cmd.Flags()
	o.InputOptions.AddFlags(f)
	invocation.ListOnly(cmd) // suggested command lines repeat some of these

	f.StringVar(&o.From, "from", "", "start with the transaction at this `POINT`: "+invocation.PointForms)
	f.StringVar(&o.To, "to", "", "end with the transaction at this `POINT`")
	f.StringVar(&o.Node, "node", "", "read the Galera node with this `NAME`, if the paths contain several")
	f.StringVar(&o.Node, "choose", "", "use the backup with this `NAME`, and the logs of its server")
	f.StringArrayVar(&o.Tables, "table", nil, verb+" only the changes of this `DB.TABLE`; * and ? are wildcards (repeatable)")
	f.StringSliceVar(&o.Shapes, "shape", nil, verb+" only transactions with a statement of this `ID` from the list (repeatable)")
	f.Int64Var(&o.MinRows, "min-rows", 0, verb+" only transactions that change at least `N` rows")
}
