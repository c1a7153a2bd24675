package invocation

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// until returns the point to restore: that of the command line, or the one that a bundle was made with.
func (a *Analysis) until() string { return cmp.Or(a.Options.Until, a.Choice.BundledUntil) }

// target reads --until. It leaves the flag as later command lines have to repeat it.
func (o *InputOptions) target(ctx context.Context, env Env, args []Argument) (logs.Target, error) {
	if IsTimeOfDay(o.Until) {
		dated, err := o.datedUntil(ctx, env, args)
		if err != nil {
			return logs.Target{}, err
		}
		Printer{env.Stderr}.Line("--until %s is %s.", o.Until, dated)
		o.Until = dated
	}

	target, err := logs.ParseTarget(o.Until, time.Local)
	if err != nil {
		return target, Usage("--until %s: %w", o.Until, err)
	}
	if target.IsEnd() && !o.StopsAtBackup { // the default, which also warns of logs that should exist
		o.Until = ""
		return logs.Target{}, nil
	}
	return target, nil
}

// datedUntil gives a time of day in --until its date, as for --from: it is the last such time up to the newest transaction.
func (o *InputOptions) datedUntil(ctx context.Context, env Env, args []Argument) (string, error) {
	needsDate := Usage("--until %s: add the date, as in '2026-03-14 %[1]s'; only binary logs in files can supply it", o.Until)
	if slices.ContainsFunc(args, func(arg Argument) bool { return arg.Path == "-" }) {
		return "", needsDate
	}

	var binlogs choice.Logs
	search := &InputOptions{LiveOK: true, Quiet: true, NoDigests: true, SkipsPages: AllTablespaces, Copies: o.Copies, Chooser: binlogs.Choose}
	a := &Analysis{Args: args, Options: search}
	defer a.Close()
	if err := a.openInputs(ctx, env, search); err != nil {
		return "", err
	}
	newest := logs.NewestTime(ctx, binlogs.Found)
	if newest.IsZero() {
		return "", needsDate
	}

	at, _, err := (&ExtractOptions{From: o.Until}).SearchBounds(newest)
	if err = cmp.Or(err, RequireZone("--until", o.Until, at.Time)); err != nil {
		return "", err
	}
	return at.Time.UTC().Format(time.DateTime) + "Z", nil
}

// baseOfRestore returns the backup that --until has to select because members are beside it, "" if there are none.
// Those have the writes after the point, and would otherwise win.
func (a *Analysis) baseOfRestore(clusters []analyze.Cluster) (string, error) {
	if a.until() == "" || !a.Options.PrintsSteps {
		return "", nil
	}

	nodes := analyze.Gather(clusters, func(c analyze.Cluster) []*analyze.Node { return c.Nodes })
	bases := lists.Where(nodes, IsBackupNode)
	isChosen := func(n *analyze.Node) bool { return n.Name == a.Options.Choose }
	switch {
	case len(bases) == len(nodes), slices.ContainsFunc(bases, isChosen):
		return "", nil
	case len(bases) == 0 && a.Choice.Loadable != nil:
		line := recovery.Request{Paths: lists.Map(a.Args, func(arg Argument) string { return arg.Path })}.Line("dump") + recovery.Line(" --until %s", a.until())
		return "", &Exit{ExitIncomplete, Usage("%s has no accounts, so it cannot replace a server\nto write its tables as of that point, run: %s > tables.sql", a.Choice.Loadable.Backup.Path, line)}
	case len(bases) == 0:
		return "", &Exit{ExitIncomplete, Usage("no usable backup is known to be from before %s\nto see why, run lastwrite verify on the backups", a.until())}
	case a.Options.Choose != "":
		return "", Usage("--until restores a backup, but --choose %s names none", a.Options.Choose)
	case len(bases) > 1:
		return "", Usage("--until restores a backup: name one with --choose (%s), or pass only the backups", OneOf(lists.Map(bases, NodeName)))
	}
	return bases[0].Name, nil
}

type ExtractOptions struct {
	InputOptions
	Out     string
	Node    string
	At      uint64
	Salvage bool

	NotIn, From, To string  // select transactions instead of databases
	Format          string  // of the replay files
	Skip            []int64 // the seqnos at which earlier replays have stopped

	List, Undo bool
	Suggests   bool // with List: print only the likeliest mistakes
	InOrder    bool
	Tables     []string
	Shapes     []string
	MinRows    int64
}

// A Printer writes lines of text from evidence. Whether standard output took
// them is asked in the end, by Main.
type Printer struct{ io.Writer }

func (p Printer) Line(format string, args ...any) {
	fmt.Fprintln(p, escape.Text(fmt.Sprintf(format, args...)))
}
