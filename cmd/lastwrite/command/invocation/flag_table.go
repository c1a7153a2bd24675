package invocation

import (
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
)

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
	Uses  flagUse
	Value any // a pointer into the options, if the flag is repeated

	// placeholder replaces the value next to a ticket code. A pseudonym in other flags selects nothing, and is refused.
	// In these it would get into the steps.
	placeholder string
}

// FlagTable returns the rules, in the order in which command lines repeat the flags. A flag without one is a command's own.
func (o *InputOptions) FlagTable() []FlagRule {
	return []FlagRule{
		{Name: "system", Uses: inAllHints | InPrevious, Value: &o.System},
		{Name: "server", Uses: inPlanHints | InReplan | InPrevious, Value: &o.Server},
		{Name: "host", Uses: inPlanHints | InPrevious, Value: &o.Host},
		{Name: "namespace", Uses: inPlanHints | InPrevious | InPlanFile, Value: &o.Namespace, placeholder: "NAME"},
		{Name: "context", Uses: inPlanHints | InPlanFile, Value: &o.Context, placeholder: "NAME"},
		{Name: "database", Uses: inPlanHints | InReplan | InPlanFile, Value: &o.Database, placeholder: "FILE"},
		{Name: "cluster-yaml", Uses: inPlanHints | InReplan | InPlanFile, Value: &o.ClusterYAML, placeholder: "FILE"},
		{Name: "choose", Uses: inPlanHints | InPlanFile, Value: &o.Choose},
		{Name: "until", Uses: inPlanHints | InPlanFile, Value: &o.Until},
		{Name: "onto", Uses: inPlanHints, Value: (*commaList)(&o.Onto), placeholder: "HOSTS"},
		{Name: "lost", Uses: inPlanHints | InReplan | InPrevious, Value: &o.Lost},
		{Name: "running", Uses: inPlanHints, Value: &o.Running},
		{Name: "id", Uses: inPlanHints | InReplan | InPlanFile, Value: &o.Members},
		{Name: "address", Uses: inPlanHints | InReplan | InPlanFile, Value: &o.Addresses, placeholder: "MEMBER=HOST:PORT"},

		// A hint adds these two with the plan that it is about.
		{Name: "plan", Uses: InPlanFile},
		{Name: "cluster", Uses: InPlanFile},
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
