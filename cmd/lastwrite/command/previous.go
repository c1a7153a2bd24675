package command

import (
	"bytes"
	"context"
	"fmt"

	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/report/json"
)

// openPrevious reads the report of --previous. Any other input is analyzed for it, as the command's own paths are.
func (o *analyzeOptions) openPrevious(ctx context.Context, env invocation.Env) (err error) {
	if o.Previous == "" || invocation.IsMeantAsReport(o.Previous) {
		o.Earlier, err = invocation.ReadPrevious(o.Previous)
		return err
	}

	options := o.Only(invocation.InPrevious)
	options.Quiet, options.Checksums, options.SkipsUsage = true, true, true
	options.SkipsPages = invocation.AllTablespaces
	outage, err := invocation.Analyse(ctx, env, []invocation.Argument{{Path: o.Previous}}, options)
	if err != nil {
		return fmt.Errorf("--previous: %w", err)
	}
	if len(outage.Result.Clusters) == 0 {
		outage.Close()
		return invocation.Usage("--previous: %s has no node; pass the collection, the bundles, the copies or the JSON report of the outage", o.Previous)
	}
	outage.LogProblems(env)

	var text bytes.Buffer
	_ = json.Render(&text, outage.Document) // strings and numbers always encode
	if o.Earlier, err = previous.Read(&text); err != nil {
		outage.Close()
		return invocation.Usage("--previous: the report on %s %w", o.Previous, err)
	}
	o.Outage = outage
	return nil
}
