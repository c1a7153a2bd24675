package script

import (
	"crypto/sha256"
	"fmt"
	"io"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

// id names the notes on the hosts, so a script resumes another one only if that runs the same commands on the same files.
// It covers no heading, reason, task or message: a new wording must not strand a recovery.
func (r *Recovery) id(members []analyze.Site) string {
	digest := sha256.New()

	// The files of a serving cluster can be the same in two collections, and yet the first script has finished.
	fmt.Fprintf(digest, "cluster %q %q\n", r.Cluster.System, r.Replan.Source)
	for _, s := range members {
		fmt.Fprintf(digest, "node %q %q %q %q\n", s.Node, s.Kind, s.Data, r.Files(s))
	}

	identifyPlan(digest, r.Plan)
	for _, p := range r.fallbacks() {
		identifyPlan(digest, &p)
	}
	return fmt.Sprintf("%.12x", digest.Sum(nil))
}

func identifyPlan(digest io.Writer, p *analyze.Plan) {
	fmt.Fprintf(digest, "plan %q\n", p.Base)

	for _, c := range p.Commands {
		w := c.Work
		fmt.Fprintf(digest, "command %d %q %q %q %q %q\n", c.Step, c.Hosts(), c.Spec.Code.Identity, c.Spec.Object.Files, c.Spec.Code.Waits, c.Spec.Code.Undo)
		if w.Confirms != nil {
			fmt.Fprintf(digest, "result %d %q %d\n", w.Confirms.Members, w.Confirms.History, w.Confirms.Position)
		}
	}
}

func isManual(c analyze.Command) bool { return c.Spec.Traits.Has(step.Manual) }
