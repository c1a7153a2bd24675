package command

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/pflag"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
	"github.com/lastwrite/lastwrite/internal/input/activity"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// pointForms are the values that --until, --from, --to and undo --at share.
const pointForms = "a time ('2026-03-14 09:30:00Z' or 09:30Z), a seqno, a GTID, LOG:OFFSET"

func (o *inputOptions) addUntilFlag(f *pflag.FlagSet) {
	f.StringVar(&o.Until, "until", "", "restore backups and archived binary logs only up to this `POINT`: "+pointForms+", or end")
}

func (o *inputOptions) addBackupFlag(f *pflag.FlagSet) {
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

// allTablespaces is inputOptions.skipsPages for a command that reads no rows.
func allTablespaces(string) bool { return true }

// listInputs lists the entries of the paths.
func (o *inputOptions) listInputs(ctx context.Context, env Env, args []argument) (*pathlist.List, error) {
	if o.opened != nil {
		return &pathlist.List{Inputs: o.opened}, nil
	}
	isUsed := map[string]bool{}
	for _, arg := range args {
		if arg.path == "" {
			return nil, usage("an argument has no path; use PATH or NAME=PATH")
		} else if arg.name != "" && isUsed[arg.name] {
			return nil, usage("the name %q is used twice; each node needs a unique name", arg.name)
		}
		isUsed[arg.name] = true
	}
	options := pathlist.Options{
		Source: source.Options{
			TempDir: env.TempDir, LiveOK: o.LiveOK, Processes: env.processes, Progress: env.meter.Phase("unpacking"), SkipPages: o.skipsPages,
			Meter: env.meter,
		},
		Progress: func(number int) source.Progress { return o.readingProgress(env, number, len(args)) },
		Stdin:    env.Stdin, KeepsPipedPages: o.printsSteps || o.Texts, // these commands compare nodes, which may need their rows
		Root: env.Root, AdmitsMissingData: o.admitsMissingData, OnHost: o.onHost, Container: o.container,
	}
	if o.rows == comparedRows || o.rows == bundledRows {
		options.Source.SpareBytes = analyze.MaxComparedBytes
	}
	if o.Digests || o.Custody {
		options.Digests = pathlist.AllDigests
		options.Source.SkipPages = nil
	} else if o.noDigests {
		options.Digests = pathlist.NoDigests
	} else if o.checksums {
		options.Digests = pathlist.OnlyChecksums
	}
	paths := lists.Map(args, func(a argument) pathlist.Path { return pathlist.Path{Name: a.name, Path: a.path} })
	options.StandIns = o.substituteSetAsideData(env, paths)
	return pathlist.Open(ctx, paths, options)
}

// openInputs lists the paths, and applies the command's choice.
func (a *analysis) openInputs(ctx context.Context, env Env, o *inputOptions) error {
	target, err := o.target(ctx, env, a.args)
	if err != nil {
		return err
	}
	request := choice.Request{
		Options: backups.Options{
			System: o.System, Copies: o.Copies, Target: target, Exclude: o.Exclude, Latest: o.Latest, Baseline: o.baseline, MaxAge: o.maxAge,
			Names: lists.Where(append(slices.Clip(o.names), o.Choose), func(name string) bool { return name != "" }),
		},
		Texts: o.Texts, Check: analyze.Options{Deep: o.checksBackups},
	}
	if start := time.Now(); env.Root != "" {
		request.IsBeingWritten = func(path string) bool { return activity.IsBeingWritten(ctx, path, start, env.processes) }
	}
	choose := o.choose
	if choose == nil {
		choose = choice.Newest
	}
	if a.list, err = o.listInputs(ctx, env, a.args); err == nil {
		a.choice, err = choose(ctx, a.list, request)
	}
	switch refusal, isRefusal := errors.AsType[*backups.Refusal](err); {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case isRefusal:
		return listOptions(env, refusal)
	case source.IsDiskFull(err):
		return &exit{ExitIncomplete, err}
	case err != nil:
		return &exit{ExitUsage, err}
	}

	if refusal := a.choice.Undecided; refusal != nil {
		a.undecided = listOptions(env, refusal)
	}
	a.inputs = a.choice.Inputs
	for _, in := range a.inputs {
		in.ForecastsSweep = o.isLastReading
	}
	return a.requireOneKey()
}

// requireUnchanged returns an error if an input changed while it was read.
func requireUnchanged(ctx context.Context, in *pathlist.Input) error {
	d, err := in.Check(ctx)
	if err == nil && !d.Unchanged {
		err = fmt.Errorf("%s changed while it was read: %s", d.Path, shortList(d.Changed))
	}
	if err != nil {
		return &exit{ExitIncomplete, err}
	}
	return nil
}
