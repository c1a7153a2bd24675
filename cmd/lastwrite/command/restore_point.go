package command

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/internal/feature/choice"
)

// until returns the point to restore: that of the command line, or the one that a bundle was made with.
func (a *analysis) until() string { return cmp.Or(a.options.Until, a.choice.BundledUntil) }

// target reads --until. It leaves the flag as later command lines have to repeat it.
func (o *inputOptions) target(ctx context.Context, env Env, args []argument) (backups.Target, error) {
	if isTimeOfDay(o.Until) {
		dated, err := o.datedUntil(ctx, env, args)
		if err != nil {
			return backups.Target{}, err
		}
		printer{env.Stderr}.line("--until %s is %s.", o.Until, dated)
		o.Until = dated
	}

	target, err := backups.ParseTarget(o.Until, time.Local)
	if err != nil {
		return target, usage("--until %s: %w", o.Until, err)
	}
	if target.IsEnd() && !o.stopsAtBackup { // the default, which also warns of logs that should exist
		o.Until = ""
		return backups.Target{}, nil
	}
	return target, nil
}

// datedUntil gives a time of day in --until its date, as for --from: it is the last such time up to the newest transaction.
func (o *inputOptions) datedUntil(ctx context.Context, env Env, args []argument) (string, error) {
	needsDate := usage("--until %s: add the date, as in '2026-03-14 %[1]s'; only binary logs in files can supply it", o.Until)
	if slices.ContainsFunc(args, func(arg argument) bool { return arg.path == "-" }) {
		return "", needsDate
	}

	var logs choice.Logs
	search := &inputOptions{LiveOK: true, Quiet: true, noDigests: true, skipsPages: allTablespaces, Copies: o.Copies, choose: logs.Choose}
	a := &analysis{args: args, options: search}
	defer a.close()
	if err := a.openInputs(ctx, env, search); err != nil {
		return "", err
	}
	newest := backups.NewestTime(ctx, logs.Found)
	if newest.IsZero() {
		return "", needsDate
	}

	at, _, err := (&extractOptions{From: o.Until}).searchBounds(newest)
	if err = cmp.Or(err, requireZone("--until", o.Until, at.Time)); err != nil {
		return "", err
	}
	return at.Time.UTC().Format(time.DateTime) + "Z", nil
}

// baseOfRestore returns the backup that --until has to select because members are beside it, "" if there are none.
// Those have the writes after the point, and would otherwise win.
func (a *analysis) baseOfRestore(clusters []analyze.Cluster) (string, error) {
	if a.until() == "" || !a.options.printsSteps {
		return "", nil
	}

	nodes := analyze.Gather(clusters, func(c analyze.Cluster) []*analyze.Node { return c.Nodes })
	bases := lists.Where(nodes, isBackupNode)
	isChosen := func(n *analyze.Node) bool { return n.Name == a.options.Choose }
	switch {
	case len(bases) == len(nodes), slices.ContainsFunc(bases, isChosen):
		return "", nil
	case len(bases) == 0:
		return "", &exit{ExitIncomplete, usage("no usable backup is known to be from before %s\nto see why, run lastwrite verify on the backups", a.until())}
	case a.options.Choose != "":
		return "", usage("--until restores a backup, but --choose %s names none", a.options.Choose)
	case len(bases) > 1:
		return "", usage("--until restores a backup: name one with --choose (%s), or pass only the backups", oneOf(lists.Map(bases, nodeName)))
	}
	return bases[0].Name, nil
}
