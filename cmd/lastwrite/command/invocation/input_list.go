package invocation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/input/activity"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// PointForms are the values that --until, --from, --to and undo --at share.
const PointForms = "a time ('2026-03-14 09:30:00Z' or 09:30Z), a seqno, a GTID, LOG:OFFSET"

func (o *InputOptions) AddUntilFlag(f *pflag.FlagSet) {
	f.StringVar(&o.Until, "until", "", "restore backups and archived binary logs only up to this `POINT`: "+PointForms+", or end")
}

func (o *InputOptions) AddBackupFlag(f *pflag.FlagSet) {
	const help = "the copies of data directories are backups; with =false, they are the current state of their servers " +
		"(default: backups if their paths differ in a date)"
	f.BoolFunc("backup", help, func(value string) error {
		areBackups, err := strconv.ParseBool(value)
		o.Copies = backups.AsMembers
		if areBackups {
			o.Copies = backups.AsBackups
		}
		return err
	})
}

// AllTablespaces is inputOptions.skipsPages for a command that reads no rows.
func AllTablespaces(string) bool { return true }

// listInputs lists the entries of the paths.
func (o *InputOptions) listInputs(ctx context.Context, env Env, args []Argument) (*pathlist.List, error) {
	if o.Opened != nil {
		return &pathlist.List{Inputs: o.Opened}, nil
	}
	isUsed := map[string]bool{}
	for _, arg := range args {
		if arg.Path == "" {
			return nil, Usage("an argument has no path; use PATH or NAME=PATH")
		} else if arg.Name != "" && isUsed[arg.Name] {
			return nil, Usage("the name %q is used twice; each node needs a unique name", arg.Name)
		}
		isUsed[arg.Name] = true
	}
	options := pathlist.Options{
		Source: source.Options{
			TempDir: env.TempDir, LiveOK: o.LiveOK, Processes: env.Processes, Progress: env.Meter.Phase("unpacking"), SkipPages: o.SkipsPages,
			Meter: env.Meter,
		},
		Progress: func(number int) source.Progress { return o.readingProgress(env, number, len(args)) },
		Stdin:    env.Stdin, KeepsPipedPages: o.PrintsSteps || o.Texts, // these commands compare nodes, which may need their rows
		Root: env.Root, AdmitsMissingData: o.AdmitsMissingData, OnHost: o.OnHost, Container: o.Container,
	}
	if o.RowUse == comparedRows || o.RowUse == BundledRows {
		options.Source.SpareBytes = analyze.MaxComparedBytes
	}
	if o.Digests || o.Custody {
		options.Digests = pathlist.AllDigests
		options.Source.SkipPages = nil
	} else if o.NoDigests {
		options.Digests = pathlist.NoDigests
	} else if o.Checksums {
		options.Digests = pathlist.OnlyChecksums
	}
	paths := lists.Map(args, func(a Argument) pathlist.Path { return pathlist.Path{Name: a.Name, Path: a.Path} })
	options.StandIns = o.substituteSetAsideData(env, paths)
	return pathlist.Open(ctx, paths, options)
}

// openInputs lists the paths, and applies the command's choice.
func (a *Analysis) openInputs(ctx context.Context, env Env, o *InputOptions) error {
	target, err := o.target(ctx, env, a.Args)
	if err != nil {
		return err
	}
	request := choice.Request{
		Options: backups.Options{
			System: o.System, Copies: o.Copies, Target: target, Exclude: o.Exclude, Latest: o.Latest, Baseline: o.BaselineOf, MaxAge: o.BackupAge,
			ComparedBytes: backups.SmallHistory,
			Names:         lists.Where(append(slices.Clip(o.Names), o.Choose), func(name string) bool { return name != "" }),
		},
		Texts: o.Texts, Check: analyze.Options{Deep: o.ChecksBackups, TempFile: source.NewTempFile},
	}
	if start := time.Now(); env.Root != "" {
		request.IsBeingWritten = func(path string) bool { return activity.IsBeingWritten(ctx, path, start, env.Processes) }
	}
	choose := o.Chooser
	if choose == nil {
		choose = choice.Newest
	}
	if a.List, err = o.listInputs(ctx, env, a.Args); err == nil {
		a.Choice, err = choose(ctx, a.List, request)
	}
	switch refusal, isRefusal := errors.AsType[*backups.Refusal](err); {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case isRefusal:
		return listOptions(env, refusal)
	case source.IsDiskFull(err):
		return &Exit{ExitIncomplete, err}
	case err != nil:
		return &Exit{ExitUsage, err}
	}

	if refusal := a.Choice.Undecided; refusal != nil {
		a.Undecided = listOptions(env, refusal)
	}
	a.Inputs = a.Choice.Inputs
	for _, in := range a.Inputs {
		in.ForecastsSweep = o.IsLastReading
	}
	return nil
}

// RequireUnchanged returns an error if an input changed while it was read.
func RequireUnchanged(ctx context.Context, in *pathlist.Input) error {
	d, err := in.Check(ctx)
	if err == nil && !d.Unchanged {
		err = fmt.Errorf("%s changed while it was read: %s", d.Path, ShortList(d.Changed))
	}
	if err != nil {
		return &Exit{ExitIncomplete, err}
	}
	return nil
}

// ShortList joins names, and counts those after the first few.
func ShortList(names []string) string { return prose.JoinFirst(names, 5) }
