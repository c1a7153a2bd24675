package rows

import (
	"bytes"
	"context"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/rows/handback"
	"github.com/lastwrite/lastwrite/report"
)

// listingWriters save the lost writes of the families other than Galera.
var listingWriters = map[string]func(ctx context.Context, dir string, node, notIn *analyze.Node) (*handback.Listing, error){
	"cowsql": handback.WriteRows, "wesql": handback.WriteTail, "manticore": handback.WriteDocuments,
}

// A listingManifest is the content of MANIFEST.json for them.
type listingManifest struct {
	Schema string      `json:"schema"`
	Tool   report.Tool `json:"tool"`
	*handback.Listing
}

func extractListing(a *invocation.Analysis, ctx context.Context, env invocation.Env, o *invocation.ExtractOptions, node, notIn *analyze.Node) error {
	if o.From+o.To != "" {
		return invocation.Usage("--from and --to are for Galera; %s", invocation.DescribeProduct(node))
	}
	var l *handback.Listing
	var summary bytes.Buffer
	err := writeExtracted(a, ctx, o.Out, func(dir string) (err error) {
		if l, err = listingWriters[node.System](ctx, dir, node, notIn); err != nil {
			return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
		}
		for _, text := range l.Summary {
			para(invocation.Printer{Writer: &summary}, 0, "%s", text)
		}
		for _, line := range l.Commands {
			invocation.Printer{Writer: &summary}.Line("%s", line)
		}
		return writeSummary(dir, &listingManifest{"lastwrite.listing/1", invocation.ReportTool(), report.Complete(l)}, summary.Bytes())
	})
	if err != nil {
		return err
	}
	_, _ = summary.WriteTo(env.Stdout) // Main checks standard output
	invocation.Printer{Writer: env.Stdout}.Line("written to %s", filepath.Clean(o.Out))
	return extracted(a, l.Complete)
}
