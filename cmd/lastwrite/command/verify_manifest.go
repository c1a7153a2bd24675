package command

import (
	"bytes"
	"context"
	"os"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
)

// useManifests compares the only path with --manifest, and writes --write-manifest.
func (o *verifyOptions) useManifests(ctx context.Context, a *invocation.Analysis, v *verify.Result) error {
	if !o.Digests {
		return nil
	}
	if len(a.List.Inputs) == 0 {
		return invocation.Usage("%s cannot be opened, so no manifest applies to it", a.Args[0].Path)
	}
	files, err := a.List.Inputs[0].HashAll(ctx)
	if err != nil {
		return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
	}
	if o.Manifest != "" {
		f, err := os.Open(o.Manifest)
		if err != nil {
			return &invocation.Exit{Status: invocation.ExitUsage, Err: err}
		}
		defer f.Close()
		if err := v.CompareManifest(f, files); err != nil {
			return invocation.Usage("%s: %w", o.Manifest, err)
		}
	}
	if o.Write != "" {
		var b bytes.Buffer
		if err := files.WriteHashdeep(&b); err != nil {
			return err
		}
		if err := invocation.WriteNew(o.Write, b.Bytes()); err != nil {
			return err
		}
	}
	return nil
}
