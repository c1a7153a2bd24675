package command

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/parse/plain"
	"github.com/lastwrite/lastwrite/report/json"
)

// openPrevious reads the report of --previous. Any other input is analyzed for it, as the command's own paths are.
func (o *analyzeOptions) openPrevious(ctx context.Context, env Env) (err error) {
	if o.Previous == "" || isMeantAsReport(o.Previous) {
		o.previous, err = readPrevious(o.Previous)
		return err
	}

	options := o.only(inPrevious)
	options.Quiet, options.checksums, options.skipsUsage = true, true, true
	options.skipsPages = allTablespaces
	outage, err := analyse(ctx, env, []argument{{path: o.Previous}}, options)
	if err != nil {
		return fmt.Errorf("--previous: %w", err)
	}
	if len(outage.result.Clusters) == 0 {
		outage.close()
		return usage("--previous: %s has no node; pass the collection, the bundles, the copies or the JSON report of the outage", o.Previous)
	}
	outage.logProblems(env)

	var text bytes.Buffer
	_ = json.Render(&text, outage.document) // strings and numbers always encode
	if o.previous, err = previous.Read(&text); err != nil {
		outage.close()
		return usage("--previous: the report on %s %w", o.Previous, err)
	}
	o.outage = outage
	return nil
}

// isMeantAsReport reports whether a path is a JSON file or other text, even a missing or damaged one.
func isMeantAsReport(name string) bool {
	in, err := openRegular(name)
	if err != nil {
		info, err := os.Stat(name)
		return err != nil || !info.IsDir()
	}
	defer in.Close()

	head, _ := io.ReadAll(io.LimitReader(plain.Decoded(in), 512)) // readPrevious reports the error
	isBinary := slices.ContainsFunc(head, func(b byte) bool { return b < '\t' })
	return !isBinary || filepath.Ext(name) == ".json"
}

// readPrevious reads the report of --previous, nil without one.
func readPrevious(name string) (*previous.Report, error) {
	if name == "" {
		return nil, nil
	}
	in, err := openRegular(name)
	if err != nil {
		return nil, usage("--previous: %w", err)
	}
	defer in.Close()
	r, err := previous.Read(in)
	if err != nil {
		return nil, usage("--previous: %s %w", name, err)
	}
	return r, nil
}

// openRegular opens a file that is no directory, pipe or device.
func openRegular(name string) (*os.File, error) {
	info, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s: not a regular file", name)
	}
	return os.Open(name)
}

// previousInputs are the inputs as an earlier report may have them: what stands
// for a directory in a bundle is that directory.
func (a *analysis) previousInputs() []previous.Input {
	var out []previous.Input
	for i, in := range a.inputs {
		d := a.described[i]
		if in.Stored != nil {
			kept := in.Stored.From.Manifest.Inputs[in.Stored.Number]
			d.Path, d.Kind, d.ManifestSHA256 = kept.Path, kept.Kind, kept.ManifestSHA256
		}
		out = append(out, previous.Input{Path: d.Path, Kind: d.Kind, ManifestSHA256: d.ManifestSHA256})
	}
	return out
}
