package command

import (
	"cmp"
	"maps"
	"slices"
	"strings"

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
		PlanFlags:  flagText(o.planFlags()),
		LiveOK:     o.LiveOK,
		Redact:     o.redactFlag,
	}
}

// inputFlags returns the flags that decide which directories are nodes, for a shell.
func (o *inputOptions) inputFlags() string {
	roles := map[backups.Role]string{backups.AsBackups: " --backup", backups.AsMembers: " --backup=false"}
	return flagText([]givenFlag{{"system", cmp.Or(o.product, o.System)}}) + roles[o.Copies]
}

// planFlags returns the flags that decide the plans. --plan and --cluster only select one, and are added with it.
func (o *inputOptions) planFlags() []givenFlag {
	flags := []givenFlag{
		{"server", o.Server}, {"host", o.Host}, {"namespace", o.Namespace},
		{"database", o.Database}, {"cluster-yaml", o.ClusterYAML},
		{"choose", o.Choose}, {"until", o.Until}, {"onto", strings.Join(o.Onto, ",")},
	}
	for _, name := range o.Lost {
		flags = append(flags, givenFlag{"lost", name})
	}
	for _, name := range o.Running {
		flags = append(flags, givenFlag{"running", name})
	}
	for _, name := range slices.Sorted(maps.Keys(o.Members)) {
		flags = append(flags, givenFlag{"id", name + "=" + o.Members[name]})
	}
	for _, name := range slices.Sorted(maps.Keys(o.Addresses)) {
		flags = append(flags, givenFlag{"address", name + "=" + o.Addresses[name]})
	}
	return lists.Where(flags, func(f givenFlag) bool { return f.value != "" })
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
func (o *inputOptions) ticketFlags() string {
	// A pseudonym in another flag selects nothing, and is refused. In these it would get into the steps.
	placeholders := map[string]string{
		"address": "MEMBER=HOST:PORT", "onto": "HOSTS", "namespace": "NAME", "database": "FILE", "cluster-yaml": "FILE",
	}

	flags := o.planFlags()
	for i, f := range flags {
		if placeholder := placeholders[f.name]; placeholder != "" {
			flags[i].value = placeholder
		}
	}
	return o.inputFlags() + flagText(flags)
}

// decisionFlags returns the flags that also apply to a new collection of the same members.
func (o *inputOptions) decisionFlags() []givenFlag {
	decisions := []string{"server", "database", "cluster-yaml", "lost", "id", "address"}
	return lists.Where(o.planFlags(), func(f givenFlag) bool { return slices.Contains(decisions, f.name) })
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
