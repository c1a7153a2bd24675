package command

import (
	"cmp"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
)

// A givenFlag is one occurrence of a flag on the command line.
type givenFlag struct{ name, value string }

// request returns the command line from which all suggested commands are built.
func (o *inputOptions) request(paths []string) recovery.Request {
	return recovery.Request{
		Paths:      paths,
		InputFlags: o.inputFlags(),
		PlanFlags:  flagText(o.givenFlags(inPlanHints)),
		LiveOK:     o.LiveOK,
		Redact:     o.redactFlag,

		IsOfThisHost: o.isOfThisHost,
		NeedsSudo:    o.needsSudo,
		IsRestore:    o.isRestore,
		RestoreFlags: o.sshFlags,
	}
}

// inputFlags returns the flags that decide which directories are nodes, for a shell.
func (o *inputOptions) inputFlags() string {
	roles := map[backups.Role]string{backups.AsBackups: " --backup", backups.AsMembers: " --backup=false"}
	typed := o.only(inAllHints)
	typed.System = cmp.Or(o.product, o.System)
	return flagText(typed.givenFlags(inAllHints)) + roles[o.Copies]
}

// givenFlags returns the flags of the command line that have a use.
func (o *inputOptions) givenFlags(use flagUse) []givenFlag {
	return analyze.Gather(o.flagRules(use), flagRule.given)
}

// flagText returns the flags that have a value for a shell, each after a space.
func flagText(flags []givenFlag) (text string) {
	for _, f := range flags {
		if f.value != "" {
			text += recovery.Line(" --%s %s", f.name, f.value)
		}
	}
	return text
}

// ticketFlags returns the flags of the line that selects a plan of a strict report on the real files.
func (a *analysis) ticketFlags() string {
	o := a.options.only(inPlanHints)
	o.Until = a.until()

	var flags []givenFlag
	for _, rule := range o.flagRules(inPlanHints) {
		for _, f := range rule.given() {
			flags = append(flags, givenFlag{f.name, cmp.Or(rule.placeholder, f.value)})
		}
	}
	return a.options.inputFlags() + flagText(flags)
}

// request returns the command line of the analysis.
func (a *analysis) request() recovery.Request {
	return a.options.request(lists.Map(a.args, argument.String))
}

// analyzeLine returns the command line that prints the report behind a refusal.
func (a *analysis) analyzeLine() string {
	o := *a.options

	// analyze would refuse that choice too, and print nothing.
	plans := analyze.Gather(a.result.Clusters, func(c analyze.Cluster) []analyze.Plan { return c.Plans })
	if !slices.ContainsFunc(plans, func(p analyze.Plan) bool { return p.Base == o.Choose }) {
		o.Choose = ""
	}

	return o.request(lists.Map(a.args, argument.String)).Line("analyze") + flagText([]givenFlag{{"cluster", o.Cluster}})
}
