package command

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/previous"
	"github.com/lastwrite/lastwrite/internal/input/collect"
	"github.com/lastwrite/lastwrite/report/json"
)

// openPrevious reads the report of --previous. A collection is analyzed for it, with the same options.
func (o *analyzeOptions) openPrevious(ctx context.Context, env Env) error {
	manifest, err := collect.Open(o.Previous)
	if err != nil {
		return usage("--previous: %w", err)
	}
	if manifest == nil {
		o.previous, err = readPrevious(o.Previous)
		return err
	}
	options := inputOptions{System: o.System, Server: o.Server, Host: o.Host, Namespace: o.Namespace, Lost: slices.Clone(o.Lost), Quiet: true}
	outage, err := analyse(ctx, env, []argument{{path: o.Previous}}, &options)
	if err != nil {
		return fmt.Errorf("--previous %s: %w", o.Previous, err)
	}
	var text bytes.Buffer
	_ = json.Render(&text, outage.document) // strings and numbers always encode
	if o.previous, err = previous.Read(&text); err != nil {
		outage.close()
		return usage("--previous: the report on %s %w", o.Previous, err)
	}
	o.outage = outage
	return nil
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
