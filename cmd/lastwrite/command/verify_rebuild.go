package command

import (
	"context"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/repair/repaired"
	"github.com/lastwrite/lastwrite/report"
)

// verifyRebuilds checks what repair wrote for servers that make their data
// directories themselves: there is nothing to start in it, and its own manifest
// says whether it is whole. Such a directory is no gap in the answer.
func verifyRebuilds(a *invocation.Analysis, ctx context.Context, v *verify.Result) (err error) {
	for _, in := range a.Inputs {
		if in.Stored != nil || !slices.Contains(a.Result.Empty, in.Path()) {
			continue
		}
		plan := repaired.RebuildPlan(in.FS())
		if plan == nil {
			continue
		}
		files, err := in.HashAll(ctx)
		if err != nil {
			return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
		}
		f, err := in.FS().Open(repaired.ManifestName)
		if err != nil {
			return &invocation.Exit{Status: invocation.ExitIncomplete, Err: err}
		}
		v.Notes = append(v.Notes, report.Note{Severity: "info", Path: in.Path(), Text: "there is no data directory, as planned: " + plan.Plan.Title})
		err = v.CompareManifest(f, files)
		f.Close()
		if err != nil {
			return invocation.Usage("%s: %w", path.Join(in.Path(), repaired.ManifestName), err)
		}
		a.Result.Empty = slices.DeleteFunc(a.Result.Empty, func(p string) bool { return p == in.Path() })
	}
	return nil
}
