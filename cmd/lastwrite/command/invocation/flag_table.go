package invocation

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A flagGroup is a heading in the help of a command.
type flagGroup string

const (
	OwnGroup         flagGroup = "Flags"
	transactionGroup flagGroup = "To select transactions"
	memberGroup      flagGroup = "To describe the members"
	planGroup        flagGroup = "To choose a plan"
	restoreGroup     flagGroup = "To restore a backup"
	inputGroup       flagGroup = "To control what is read"
	outputGroup      flagGroup = "To control what is printed"
)

var flagGroups = []flagGroup{OwnGroup, transactionGroup, memberGroup, planGroup, restoreGroup, inputGroup, outputGroup}

// A flagUse says where a flag of one command line is needed again.
type flagUse uint8

const (
	inAllHints  flagUse = 1 << iota // it decides which directories are nodes, and every suggested command repeats it
	inPlanHints                     // it decides the plans: suggested analyze, plan and repair repeat it, and so do ticket codes
	InReplan                        // it also applies to a new collection of the same members
	InPrevious                      // it also applies to the input of --previous
	InPlanFile                      // a plan file has its result, so repair refuses it beside one
)

// A FlagRule describes a flag beyond its own usage.
type FlagRule struct {
	Name  string
	group flagGroup
	Uses  flagUse
	Value any // a pointer into the options, if the flag is repeated

	// placeholder replaces the value next to a ticket code. A pseudonym in other flags selects nothing, and is refused.
	// In these it would get into the steps.
	placeholder string
}

// FlagTable returns the rules, in the order in which command lines repeat the flags. A flag without one is a command's own.
func (o *InputOptions) FlagTable() []FlagRule {
	return []FlagRule{
		{Name: "system", group: inputGroup, Uses: inAllHints | InPrevious, Value: &o.System},
		{Name: "server", group: memberGroup, Uses: inPlanHints | InReplan | InPrevious, Value: &o.Server},
		{Name: "host", group: memberGroup, Uses: inPlanHints | InPrevious, Value: &o.Host},
		{Name: "namespace", group: memberGroup, Uses: inPlanHints | InPrevious | InPlanFile, Value: &o.Namespace, placeholder: "NAME"},
		{Name: "context", group: memberGroup, Uses: inPlanHints | InPlanFile, Value: &o.Context, placeholder: "NAME"},
		{Name: "database", group: planGroup, Uses: inPlanHints | InReplan | InPlanFile, Value: &o.Database, placeholder: "FILE"},
		{Name: "cluster-yaml", group: planGroup, Uses: inPlanHints | InReplan | InPlanFile, Value: &o.ClusterYAML, placeholder: "FILE"},
		{Name: "choose", group: planGroup, Uses: inPlanHints | InPlanFile, Value: &o.Choose},
		{Name: "until", group: restoreGroup, Uses: inPlanHints | InPlanFile, Value: &o.Until},
		{Name: "onto", group: restoreGroup, Uses: inPlanHints, Value: (*commaList)(&o.Onto), placeholder: "HOSTS"},
		{Name: "lost", group: memberGroup, Uses: inPlanHints | InReplan | InPrevious, Value: &o.Lost},
		{Name: "running", group: memberGroup, Uses: inPlanHints, Value: &o.Running},
		{Name: "id", group: memberGroup, Uses: inPlanHints | InReplan | InPlanFile, Value: &o.Members},
		{Name: "address", group: memberGroup, Uses: inPlanHints | InReplan | InPlanFile, Value: &o.Addresses, placeholder: "MEMBER=HOST:PORT"},

		// A hint adds these two with the plan that it is about.
		{Name: "plan", group: planGroup, Uses: InPlanFile},
		{Name: "cluster", group: planGroup, Uses: InPlanFile},

		{Name: "not-in", group: transactionGroup},
		{Name: "from", group: transactionGroup},
		{Name: "to", group: transactionGroup},
		{Name: "skip", group: transactionGroup},
		{Name: "shape", group: transactionGroup},
		{Name: "min-rows", group: transactionGroup},
		{Name: "in-order", group: transactionGroup},
		{Name: "backup", group: inputGroup},
		{Name: "live-ok", group: inputGroup},
		{Name: "exclude", group: inputGroup},
		{Name: "key-file", group: inputGroup},
		{Name: "redact", group: outputGroup},
		{Name: "custody", group: outputGroup},
		{Name: "no-pager", group: outputGroup},
		{Name: "color", group: outputGroup},
		{Name: "no-progress", group: outputGroup},
		{Name: "quiet", group: outputGroup},
	}
}

// A commaList is the value of a flag that takes all its items at once.
type commaList []string

// FlagRules returns the rules of the flags that have a use.
func (o *InputOptions) FlagRules(use flagUse) []FlagRule {
	return lists.Where(o.FlagTable(), func(r FlagRule) bool { return r.Uses&use != 0 })
}

// given returns the occurrences of a flag on the command line.
func (r FlagRule) given() []GivenFlag {
	var values []string
	switch v := r.Value.(type) {
	case *string:
		values = []string{*v}
	case *commaList:
		values = []string{strings.Join(*v, ",")}
	case *[]string:
		values = *v
	case *map[string]string:
		values = lists.Map(slices.Sorted(maps.Keys(*v)), func(key string) string { return key + "=" + (*v)[key] })
	}

	values = lists.Where(values, func(value string) bool { return value != "" })
	return lists.Map(values, func(value string) GivenFlag { return GivenFlag{r.Name, value} })
}

// Only returns new options that have just the flags of a use.
func (o *InputOptions) Only(use flagUse) *InputOptions {
	kept := &InputOptions{}
	targets := kept.FlagRules(use)
	for i, r := range o.FlagRules(use) {
		switch v := r.Value.(type) {
		case *string:
			*targets[i].Value.(*string) = *v
		case *commaList:
			*targets[i].Value.(*commaList) = slices.Clone(*v)
		case *[]string:
			*targets[i].Value.(*[]string) = slices.Clone(*v)
		case *map[string]string:
			*targets[i].Value.(*map[string]string) = maps.Clone(*v)
		}
	}
	return kept
}

func groupOfFlag(name string) flagGroup {
	rule := lists.First(new(InputOptions).FlagTable(), func(r FlagRule) bool { return r.Name == name })
	return cmp.Or(rule.group, OwnGroup)
}
