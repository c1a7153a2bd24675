package command

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
	"github.com/lastwrite/lastwrite/kit/escape"
)

// hasStepsInPlace reports whether the notes install copies that the original hosts can do without.
func hasStepsInPlace(a *invocation.Analysis, p *analyze.Plan) bool {
	// The hosts do not have the data of a backup, so it must be transferred in either case.
	hasBackup := slices.ContainsFunc(a.Nodes(), func(n *analyze.Node) bool { return n.Name == p.Base && n.BackupSet != nil })
	if hasBackup || p.Restored || p.Restore != nil {
		return false
	}

	return slices.ContainsFunc(p.Placement, analyze.UsesCopies) && !slices.ContainsFunc(p.Commands, analyze.UsesCopies)
}

// noteStepsInPlace offers the steps that need no copies.
func noteStepsInPlace(line func(string, ...any), p *analyze.Plan) {
	line("ON THE ORIGINAL HOSTS no copy is needed: if they still have the analyzed data, the plan also works in place.")

	if p.See == "" { // early plan files have no command lines
		line(`  Those steps are the "commands" in %s.`, repaired.PlanName)
	} else {
		line("  To print those steps, run this in the directory where the plan was created:")
		line("    %s", p.See)
	}
	if p.Script != "" {
		line("  Or generate a script that runs them:")
		line("    %s", p.Script)
	}

	line("  The steps below install the copies instead. Follow only one of the two procedures.")
	line("")
}

// printStepsInPlace is the short form of noteStepsInPlace for the screen.
func printStepsInPlace(env invocation.Env, p *analyze.Plan) {
	steps := cmp.Or(p.See, "see the notes")
	fmt.Fprintf(env.Stdout, "the original hosts need no copy; for the steps in place: %s\n", escape.Text(steps))
}
