package command

import (
	"bytes"
	"context"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/feature/handback"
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

func (a *analysis) extractListing(ctx context.Context, env Env, o *extractOptions, node, notIn *analyze.Node) error {
	if o.From+o.To != "" {
		return usage("--from and --to are for Galera; %s", describeProduct(node))
	}
	var l *handback.Listing
	var summary bytes.Buffer
	err := a.writeExtracted(ctx, o.Out, func(dir string) (err error) {
		if l, err = listingWriters[node.System](ctx, dir, node, notIn); err != nil {
			return &exit{ExitIncomplete, err}
		}
		for _, text := range l.Summary {
			printer{&summary}.para(0, "%s", text)
		}
		for _, line := range l.Commands {
			printer{&summary}.line("%s", line)
		}
		return writeSummary(dir, &listingManifest{"lastwrite.listing/1", reportTool(), report.Complete(l)}, summary.Bytes())
	})
	if err != nil {
		return err
	}
	_, _ = summary.WriteTo(env.Stdout) // Main checks standard output
	printer{env.Stdout}.line("written to %s", filepath.Clean(o.Out))
	return a.extracted(l.Complete)
}
