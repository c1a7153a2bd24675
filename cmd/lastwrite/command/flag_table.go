package command

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/lists"
)

// A flagGroup is a heading in the help of a command.
type flagGroup string

const (
	ownGroup         flagGroup = "Flags"
	transactionGroup flagGroup = "To select transactions"
	memberGroup      flagGroup = "To describe the members"
	planGroup        flagGroup = "To choose a plan"
	restoreGroup     flagGroup = "To restore a backup"
	inputGroup       flagGroup = "To control what is read"
	outputGroup      flagGroup = "To control what is printed"
)

var flagGroups = []flagGroup{ownGroup, transactionGroup, memberGroup, planGroup, restoreGroup, inputGroup, outputGroup}

// A flagUse says where a flag of one command line is needed again.
type flagUse uint8

const (
	inAllHints  flagUse = 1 << iota // it decides which directories are nodes, and every suggested command repeats it
	inPlanHints                     // it decides the plans: suggested analyze, plan and repair repeat it, and so do ticket codes
	inReplan                        // it also applies to a new collection of the same members
	inPrevious                      // it also applies to the input of --previous
	inPlanFile                      // a plan file has its result, so repair refuses it beside one
)

// A flagRule describes a flag beyond its own usage.
type flagRule struct {
	name  string
	group flagGroup
	uses  flagUse
	value any // a pointer into the options, if the flag is repeated

	// placeholder replaces the value next to a ticket code. A pseudonym in other flags selects nothing, and is refused.
	// In these it would get into the steps.
	placeholder string
}

// flagTable returns the rules, in the order in which command lines repeat the flags. A flag without one is a command's own.
func (o *inputOptions) flagTable() []flagRule {
	return []flagRule{
		{name: "system", group: inputGroup, uses: inAllHints | inPrevious, value: &o.System},
		{name: "server", group: memberGroup, uses: inPlanHints | inReplan | inPrevious, value: &o.Server},
		{name: "host", group: memberGroup, uses: inPlanHints | inPrevious, value: &o.Host},
		{name: "namespace", group: memberGroup, uses: inPlanHints | inPrevious | inPlanFile, value: &o.Namespace, placeholder: "NAME"},
		{name: "context", group: memberGroup, uses: inPlanHints | inPlanFile, value: &o.Context, placeholder: "NAME"},
		{name: "database", group: planGroup, uses: inPlanHints | inReplan | inPlanFile, value: &o.Database, placeholder: "FILE"},
		{name: "cluster-yaml", group: planGroup, uses: inPlanHints | inReplan | inPlanFile, value: &o.ClusterYAML, placeholder: "FILE"},
		{name: "choose", group: planGroup, uses: inPlanHints | inPlanFile, value: &o.Choose},
		{name: "until", group: restoreGroup, uses: inPlanHints | inPlanFile, value: &o.Until},
		{name: "onto", group: restoreGroup, uses: inPlanHints, value: (*commaList)(&o.Onto), placeholder: "HOSTS"},
		{name: "lost", group: memberGroup, uses: inPlanHints | inReplan | inPrevious, value: &o.Lost},
		{name: "running", group: memberGroup, uses: inPlanHints, value: &o.Running},
		{name: "id", group: memberGroup, uses: inPlanHints | inReplan | inPlanFile, value: &o.Members},
		{name: "address", group: memberGroup, uses: inPlanHints | inReplan | inPlanFile, value: &o.Addresses, placeholder: "MEMBER=HOST:PORT"},

		// A hint adds these two with the plan that it is about.
		{name: "plan", group: planGroup, uses: inPlanFile},
		{name: "cluster", group: planGroup, uses: inPlanFile},

		{name: "not-in", group: transactionGroup},
		{name: "from", group: transactionGroup},
		{name: "to", group: transactionGroup},
		{name: "shape", group: transactionGroup},
		{name: "min-rows", group: transactionGroup},
		{name: "in-order", group: transactionGroup},
		{name: "backup", group: inputGroup},
		{name: "live-ok", group: inputGroup},
		{name: "exclude", group: inputGroup},
		{name: "key-file", group: inputGroup},
		{name: "redact", group: outputGroup},
		{name: "custody", group: outputGroup},
		{name: "no-pager", group: outputGroup},
		{name: "color", group: outputGroup},
		{name: "no-progress", group: outputGroup},
		{name: "quiet", group: outputGroup},
	}
}

// A commaList is the value of a flag that takes all its items at once.
type commaList []string

// flagRules returns the rules of the flags that have a use.
func (o *inputOptions) flagRules(use flagUse) []flagRule {
	return lists.Where(o.flagTable(), func(r flagRule) bool { return r.uses&use != 0 })
}

// given returns the occurrences of a flag on the command line.
func (r flagRule) given() []givenFlag {
	var values []string
	switch v := r.value.(type) {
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
	return lists.Map(values, func(value string) givenFlag { return givenFlag{r.name, value} })
}

// only returns new options that have just the flags of a use.
func (o *inputOptions) only(use flagUse) *inputOptions {
	kept := &inputOptions{}
	targets := kept.flagRules(use)
	for i, r := range o.flagRules(use) {
		switch v := r.value.(type) {
		case *string:
			*targets[i].value.(*string) = *v
		case *commaList:
			*targets[i].value.(*commaList) = slices.Clone(*v)
		case *[]string:
			*targets[i].value.(*[]string) = slices.Clone(*v)
		case *map[string]string:
			*targets[i].value.(*map[string]string) = maps.Clone(*v)
		}
	}
	return kept
}

func groupOfFlag(name string) flagGroup {
	rule := lists.First(new(inputOptions).flagTable(), func(r flagRule) bool { return r.name == name })
	return cmp.Or(rule.group, ownGroup)
}
