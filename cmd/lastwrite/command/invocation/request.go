package invocation

import (
	"cmp"
	"fmt"
	"os"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A GivenFlag is one occurrence of a flag on the command line.
type GivenFlag struct{ Name, Value string }

// Request returns the command line from which all suggested commands are built.
func (o *InputOptions) Request(paths []string) recovery.Request {
	return recovery.Request{
		Paths:      paths,
		InputFlags: o.InputFlags(),
		PlanFlags:  FlagText(o.GivenFlags(inPlanHints)),
		LiveOK:     o.LiveOK,
		Redact:     o.RedactFlag,
		ScriptName: unusedScriptName(),

		IsOfThisHost: o.IsOfThisHost,
		NeedsSudo:    o.NeedsSudo,
		IsRestore:    o.IsRestore,
		RestoreFlags: o.SSHFlags,
	}
}

// unusedScriptName avoids the scripts of earlier outages, which plan does not overwrite. It numbers as the scripts themselves do.
func unusedScriptName() string {
	name := "recover.sh"
	for number := 2; ; number++ {
		if _, err := os.Lstat(name); err != nil {
			return name
		}
		name = fmt.Sprintf("recover-%d.sh", number)
	}
}

// InputFlags returns the flags that decide which directories are nodes, for a shell.
func (o *InputOptions) InputFlags() string {
	roles := map[backups.Role]string{backups.AsBackups: " --backup", backups.AsMembers: " --backup=false"}
	typed := o.Only(inAllHints)
	typed.System = cmp.Or(o.product, o.System)
	return FlagText(typed.GivenFlags(inAllHints)) + roles[o.Copies]
}

// GivenFlags returns the flags of the command line that have a use.
func (o *InputOptions) GivenFlags(use flagUse) []GivenFlag {
	return analyze.Gather(o.FlagRules(use), FlagRule.given)
}

// FlagText returns the flags that have a value for a shell, each after a space.
func FlagText(flags []GivenFlag) (text string) {
	for _, f := range flags {
		if f.Value != "" {
			text += recovery.Line(" --%s %s", f.Name, f.Value)
		}
	}
	return text
}

// ticketFlags returns the flags of the line that selects a plan of a strict report on the real files.
func (a *Analysis) ticketFlags() string {
	o := a.Options.Only(inPlanHints)
	o.Until = a.until()

	var flags []GivenFlag
	for _, rule := range o.FlagRules(inPlanHints) {
		for _, f := range rule.given() {
			flags = append(flags, GivenFlag{f.Name, cmp.Or(rule.placeholder, f.Value)})
		}
	}
	return a.Options.InputFlags() + FlagText(flags)
}

// request returns the command line of the analysis.
func (a *Analysis) request() recovery.Request {
	return a.Options.Request(lists.Map(a.Args, Argument.String))
}

// AnalyzeLine returns the command line that prints the report behind a refusal.
func (a *Analysis) AnalyzeLine() string {
	o := *a.Options

	// analyze would refuse that choice too, and print nothing.
	plans := analyze.Gather(a.Result.Clusters, func(c analyze.Cluster) []analyze.Plan { return c.Plans })
	if !slices.ContainsFunc(plans, func(p analyze.Plan) bool { return p.Base == o.Choose }) {
		o.Choose = ""
	}

	return o.Request(lists.Map(a.Args, Argument.String)).Line("analyze") + FlagText([]GivenFlag{{"cluster", o.Cluster}})
}
