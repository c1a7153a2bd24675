package command

import (
	"bufio"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/analysis/conclude"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/kit/crash"
	"github.com/lastwrite/lastwrite/kit/escape"
)

// A dataOffer asks for the files of a collection while its connections are open. It also keeps the analysis on which it has decided.
type dataOffer struct {
	env     invocation.Env
	dir     string
	current *invocation.Analysis // nil if the collection has not been analyzed as it is now
}

// question returns collect.Options.WantsData, which is nil unless a person can answer.
func (o *dataOffer) question(ctx context.Context) func() bool {
	if !o.env.HasKeyboard || !o.env.IsTerminal(o.env.Stderr) {
		return nil
	}

	return func() bool {
		a, err := o.analysis(ctx)
		if err != nil || !slices.ContainsFunc(a.Result.Clusters, conclude.MayRepairRaftFiles) { // the caller meets that error again
			return false
		}
		if !o.ask(ctx) {
			return false
		}
		o.close()
		return true
	}
}

func (o *dataOffer) ask(ctx context.Context) bool {
	defer o.env.Meter.Pause()()
	fmt.Fprint(o.env.Stderr, "\nA script that repairs this cluster needs copies of its Raft files.\n"+
		"They contain the rows of the database, with any secrets in them.\n"+
		"Fetch them now? [y/N] ")

	typed := make(chan string, 1)
	go func() {
		defer crash.Exit()
		line, _ := bufio.NewReader(o.env.Stdin).ReadString('\n') // the end of the input is no consent
		typed <- strings.ToLower(strings.TrimSpace(line))
	}()

	select {
	case <-ctx.Done():
		return false
	case answer := <-typed:
		return answer == "y" || answer == "yes"
	}
}

func (o *dataOffer) printFetched(r collect.Record) {
	if r.Error != "" {
		fmt.Fprintf(o.env.Stderr, "%s: its files were NOT fetched: %s\n", escape.Text(r.Name), escape.Text(r.Error))
		return
	}
	fmt.Fprintf(o.env.Stderr, "%s: fetched its files\n", escape.Text(r.Name))
}

func (o *dataOffer) analysis(ctx context.Context) (_ *invocation.Analysis, err error) {
	if o.current == nil {
		o.current, err = invocation.Analyse(ctx, o.env, []invocation.Argument{{Path: o.dir}}, &invocation.InputOptions{Repaired: true})
	}
	return o.current, err
}

func (o *dataOffer) close() {
	if o.current != nil {
		o.current.Close()
		o.current = nil
	}
}
