package command

import (
	"bytes"
	"context"
	"os"

	"github.com/lastwrite/lastwrite/internal/feature/verify"
)

// useManifests compares the only path with --manifest, and writes --write-manifest.
func (o *verifyOptions) useManifests(ctx context.Context, a *analysis, v *verify.Result) error {
	if !o.Digests {
		return nil
	}
	if len(a.list.Inputs) == 0 {
		return usage("%s cannot be opened, so no manifest applies to it", a.args[0].path)
	}
	files, err := a.list.Inputs[0].HashAll(ctx)
	if err != nil {
		return &exit{ExitIncomplete, err}
	}
	if o.Manifest != "" {
		f, err := os.Open(o.Manifest)
		if err != nil {
			return &exit{ExitUsage, err}
		}
		defer f.Close()
		if err := v.CompareManifest(f, files); err != nil {
			return usage("%s: %w", o.Manifest, err)
		}
	}
	if o.Write != "" {
		var b bytes.Buffer
		if err := files.WriteHashdeep(&b); err != nil {
			return err
		}
		if err := writeNew(o.Write, b.Bytes()); err != nil {
			return err
		}
	}
	return nil
}
