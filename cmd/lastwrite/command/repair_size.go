package command

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// copiedBytes returns how much a plan takes from its inputs. A file that goes to several nodes counts for each.
func copiedBytes(f *repair.File) (total int64) {
	sizes := make(map[[2]string]int64, len(f.Inputs))
	for _, d := range f.Inputs {
		sizes[[2]string{d.Node, d.File}] = d.Size
	}

	for _, s := range f.Plan.Steps {
		for _, p := range s.Parts {
			rest := max(sizes[[2]string{p.Node, p.File}]-p.Offset, 0)
			if p.Length >= 0 {
				rest = min(rest, p.Length)
			}
			total += rest
		}
	}
	return total
}

// announceCopies says what a long repair costs, while the operator can still take the shorter way.
func announceCopies(a *invocation.Analysis, env invocation.Env, p *analyze.Plan, bytes int64, out string) {
	if bytes < longRead {
		return
	}

	fmt.Fprintf(env.Stderr, "copying %s to %s, and reading the copies again for their manifest\n", prose.Size(bytes), escape.Text(out))
	switch {
	case !hasStepsInPlace(a, p):
		fmt.Fprintln(env.Stderr, "This plan does not work in place: it needs data to be copied to the hosts.")
	case p.See == "": // early plan files have no command lines
		fmt.Fprintln(env.Stderr, "This plan also works in place on the original hosts, without copies.")
	default:
		fmt.Fprintf(env.Stderr, "This plan also works in place on the original hosts, without copies.\nFor those steps, press Ctrl-C and run:\n  %s\n",
			escape.Text(p.See))
	}
}
