package command

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// repairRecommended is repair without a plan file.
func repairRecommended(ctx context.Context, env invocation.Env, args []string, o *repairOptions) error {
	if err := invocation.CheckOutput(o.Out, args); err != nil {
		return err
	}
	if len(o.SSH) > 0 && o.Node != "" {
		return invocation.Usage("--ssh applies only to recover.sh, which is not written with --node")
	}
	o.SSHNodes = invocation.NodesOfSSH(o.SSH)
	a, err := invocation.Analyse(ctx, env, invocation.Arguments(args), &o.InputOptions)
	if err != nil {
		return err
	}
	defer a.Close()
	a.PrintProblems(env)

	if nodes := a.Nodes(); len(nodes) > 0 && !slices.ContainsFunc(nodes, func(n *analyze.Node) bool { return n.Dir != "" }) {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("no copies were written: repair needs whole data directories, and the input has only "+
			"state files, listings or logs\nfor what they show, and the edits on the hosts: %s", a.AnalyzeLine())}
	}
	c, p, err := o.pick(a)
	if err != nil {
		return err
	}
	if err := o.refuseToDecide(a, c, p); err != nil {
		return err
	}
	if len(p.Steps) == 0 {
		return &invocation.Exit{Status: invocation.ExitFindings, Err: fmt.Errorf("no copies were written: this plan has only steps for the hosts. %s\nto see them: %s",
			p.Title, cmp.Or(p.See, a.AnalyzeLine()))}
	}
	if err := a.OpenFiles(ctx, env, "repair", p.Steps); err != nil {
		return err
	}
	f, err := repair.New("lastwrite "+invocation.Version(), *c, *p, func(node string, file string) (repair.Digest, error) { return identify(a, node, file) })
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	if f, err = o.part(f); err != nil {
		return err
	}
	script, err := installerOf(a, ctx, env, c, p, o)
	if err != nil {
		return err
	}

	printSubstitute(env, c, p, o.Choose)
	invocation.PrintFolded(env, "", escape.Text(p.Title))
	invocation.PrintFolded(env, "", escape.Text(lossSentence(c, p)))
	printCosts(env, c, p)
	for _, run := range p.Save {
		fmt.Fprintf(env.Stdout, "  save   %s\n", escape.Text(run))
	}
	return writeCopies(a, ctx, env, f, script, o, "\n")
}

// refuseToDecide fails where only a person may choose the plan: without a plan file, nobody has reviewed it.
func (o *repairOptions) refuseToDecide(a *invocation.Analysis, c *analyze.Cluster, p *analyze.Plan) error {
	first := &c.Plans[0]
	switch {
	case o.Plan+o.Choose != "":
	case c.Answer.Kind == analyze.Choose:
		offered := lists.Map(c.Answer.Choices, func(x analyze.Choice) string { return x.Plan })
		return invocation.Usage("no copies were written. %s\nselect a plan with --plan: %s", c.Answer.Headline, invocation.OneOf(offered))
	case c.Verdict.Provisional:
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: fmt.Errorf("no copies were written. %s\nadd what is missing, or name each lost member with --lost; "+
			"for details: %s", c.Answer.Headline, a.AnalyzeLine())}
	case first.ID != p.ID && (!reflect.DeepEqual(answer.LossesOf(c, p), answer.LossesOf(c, first)) || first.Kind == analyze.Wait):
		return invocation.Usage("no copies were written: the recommended plan has only steps for the hosts. %s\n"+
			"to write those of another plan (%s), add --plan %s", first.Title, answer.LossesOf(c, p).Text, p.ID)
	}
	return nil
}
