package invocation

import (
	"context"
	"os"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/report"
)

// custody begins the chain of custody of a run.
func custody(env Env) *report.Custody {
	b := ThisBuild()
	c := &report.Custody{Program: "lastwrite " + b.Version, Started: stamp(env)}
	if b.Commit != "" {
		c.Program += ", commit " + b.Commit
	}
	if file, err := os.Executable(); err == nil {
		c.ProgramSHA256 = pathlist.FileDigest(file)
	}
	return c
}

// finishCustody reads all inputs once more and ends the chain.
func finishCustody(ctx context.Context, env Env, c *report.Custody, inputs []*pathlist.Input) error {
	for _, in := range inputs {
		if in.Stored != nil && in.Stored.Number > 0 {
			continue // another path of the same bundle
		}
		digests, err := in.Digests(ctx)
		if err != nil {
			return err
		}
		c.Inputs = append(c.Inputs, digests)
	}
	c.Finished = stamp(env)
	return nil
}

// stamp is the time as a report has it.
func stamp(env Env) string {
	return env.Now().UTC().Format(time.RFC3339)
}
