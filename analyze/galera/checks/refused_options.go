package checks

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/optionfile"
)

// checkUntriedOptions reports options that the next start will refuse. checkRefusedOptions has those that a start has refused already.
func checkUntriedOptions(_ *state.Comparison, m *state.Model) (found check.Problems) {
	settings := m.Node.Observed.Settings
	if settings == nil {
		return nil
	}
	verdict := optionCheckOf(m)

	for _, name := range slices.Sorted(maps.Keys(settings.Options)) {
		if why := whyUnknown(m, name); why != "" && !isLogged(m, name) {
			found = append(found, unknownOptionProblem(m, name, why))
		}
	}

	for _, name := range lists.Where(verdict.Invalid, func(name string) bool { return !isLogged(m, name) }) {
		found = append(found, wrongValueProblem(m, name, "the server refuses the value of "+name, "Correct the value of "+name))
	}
	for _, name := range verdict.MissingFiles {
		found = append(found, wrongValueProblem(m, name, "the path in "+name+" does not exist", "Restore what "+name+" names, or correct the path"))
	}

	// The provider refuses a key that it does not know (galerautils/src/gu_config.cpp gu::Config::parse). No program checks them without a start.
	for option := range strings.SplitSeq(settings.Options["wsrep_provider_options"], ";") {
		key, _, _ := strings.Cut(strings.TrimSpace(option), "=")
		if right := optionfile.Misspelled(key); right != "" && !hasServedWithItsOptions(m) {
			found = append(found, wrongValueProblem(m, "wsrep_provider_options", key+" in wsrep_provider_options is a misspelling of "+right, "Correct "+key))
		}
	}
	return found
}

// isLogged reports whether the last start has failed on an option. The diagnosis of its log then has the fix.
func isLogged(m *state.Model, name string) bool {
	quotes := lists.Map(m.ObstaclesOf(ondisk.WrongOption), func(o ondisk.Obstacle) string { return o.Quote })
	if last := m.Node.Observed.Last; last != nil && last.Cause != nil {
		quotes = append(quotes, last.Cause.Quote)
	}
	return slices.ContainsFunc(quotes, func(quote string) bool { return strings.Contains(strings.ReplaceAll(quote, "-", "_"), name) })
}

func optionCheckOf(m *state.Model) *nodestate.OptionCheck {
	return cmp.Or(cmp.Or(m.Node.Observed.Facts, &nodestate.Facts{}).OptionCheck, &nodestate.OptionCheck{})
}

// whyUnknown says how it is known that the server has no such option, "" if it may have.
func whyUnknown(m *state.Model, name string) string {
	seen := &m.Node.Observed
	hint := ""
	if right := optionfile.Misspelled(name); right != "" {
		hint = ", a misspelling of " + right
	}

	// The program knows its own release, and what it only warns of.
	if seen.Facts != nil && seen.Facts.OptionCheck != nil {
		if !slices.Contains(seen.Facts.OptionCheck.Unknown, name) {
			return ""
		}
		return "the server does not know the option " + name + hint
	}

	switch {
	case slices.Contains(seen.Settings.Loose, name), hasServedWithItsOptions(m):
		return ""
	case hint != "":
		return "the options have " + name + hint
	case m.Node.Product == ondisk.MariaDB && optionfile.IsRefusedByMariaDB(name, m.Release()):
		return m.Server() + " has no option " + name
	}
	return ""
}

// hasServedWithItsOptions reports whether a start has succeeded since the last change of an option file or a package.
func hasServedWithItsOptions(m *state.Model) bool {
	seen := &m.Node.Observed
	served := seen.History.Served()
	if seen.Facts == nil || len(seen.Facts.Changes) == 0 || served == nil {
		return false
	}
	return served.Start.After(seen.Facts.Changes[len(seen.Facts.Changes)-1].Time)
}

// unknownOptionProblem removes the option. A correction would give the server a setting with which it has never run.
func unknownOptionProblem(m *state.Model, name, why string) check.Problem {
	// Any other name may be that of a plugin which is to be installed again.
	if optionfile.Misspelled(name) == "" && !optionfile.IsRefusedByMariaDB(name, m.Release()) {
		return wrongValueProblem(m, name, why, "Remove or correct "+name)
	}

	fix := setOption(m, placeOf(m, name), name, "remove or correct "+name+", which the server refuses")
	if len(fix) == 1 && fix[0].Op == recovery.Configure {
		fix[0].Why = "the server refuses the option " + name
	}

	task := "Remove or correct " + name + inFile(m, name) + "."
	return nextStartProblem(m, name, why, task).FixedBy(fix...)
}

// wrongValueProblem leaves the edit to a person: the default may not suit the data.
func wrongValueProblem(m *state.Model, name, why, task string) check.Problem {
	p := nextStartProblem(m, name, why, task+inFile(m, name)+".")
	p.Remedy, p.OnlyBlocksStart = p.RestartFix, true
	return p
}

func nextStartProblem(m *state.Model, name, why, task string) check.Problem {
	p := optionProblem(m, placeOf(m, name), name, fmt.Sprintf("The next start fails, because %s. %s", why, task)).EndangersRestart(task)
	p.Lead = fmt.Sprintf("The next start of %s fails, because %s.", m.Name(), why)
	return p
}

// placeOf returns the file that sets an option. Bundles before 0.44.0 do not have it.
func placeOf(m *state.Model, name string) parse.Span {
	return parse.Span{File: cmp.Or(m.Node.Observed.Settings.Files[name], "."), Field: name}
}

func inFile(m *state.Model, name string) string {
	if file := placeOf(m, name).File; strings.HasPrefix(file, "etc/") {
		return " in /" + file
	}
	return " in the option files"
}
