package script

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A setting is a variable that the engine reads.
type setting struct{ name, value, comment string }

func writeSettings(b *bytes.Buffer, heading string, settings []setting) {
	fmt.Fprintf(b, "\n# %s\n", heading)
	for _, s := range settings {
		if strings.ContainsAny(s.value, "$`") {
			b.WriteString("# shellcheck disable=SC2016 # it is not expanded here\n")
		}
		fmt.Fprintf(b, "%s=%s%s\n", s.name, recovery.Quote(s.value), prose.If(s.comment != "", " # %s", s.comment))
	}
}

func yesNo(isTrue bool) string { return prose.Either(isTrue, "yes", "no") }

// numbersWhere returns the script's numbers of some members.
func numbersWhere(members []analyze.Site, has func(analyze.Site) bool) string {
	var numbers []string
	for i, s := range members {
		if has(s) {
			numbers = append(numbers, strconv.Itoa(i+1))
		}
	}
	return strings.Join(numbers, " ")
}

func isStop(c analyze.Command) bool      { return c.Server() == analyze.Stops }
func isStart(c analyze.Command) bool     { return c.Server() >= analyze.Starts }
func isBootstrap(c analyze.Command) bool { return c.Server() == analyze.Forms }
func isRecovery(c analyze.Command) bool  { return c.Spec.Effect.Has(step.Recovers) }
func isAdvice(c analyze.Command) bool    { return c.Spec.Traits.Has(step.IsAdvice) }

func (r *Recovery) has(is func(analyze.Command) bool) bool {
	return slices.ContainsFunc(r.Plan.Commands, is)
}

// limitsMembers reports whether one more member than planned would be a lost host.
func (r *Recovery) limitsMembers() bool { return r.LostWarning != "" && r.has(isBootstrap) }

func (r *Recovery) planSettings(members []analyze.Site) []setting {
	return []setting{
		{"loses", yesNo(r.Plan.DestroysData()), ""},
		{"forms", yesNo(r.has(isBootstrap)), ""},
		{"starts_base_alone", yesNo(r.has(func(c analyze.Command) bool { return isBootstrap(c) && len(c.Spec.Reach.Starts) == 0 })), ""},
		{"is_untested", yesNo(r.has(func(c analyze.Command) bool { return c.Spec.Traits.Has(step.IsUntested) })), "on the real system"},
		{"recovers", yesNo(r.has(isRecovery)), ""},
		{"replays", yesNo(r.Plan.Replay != nil), ""},
		{"compares_rows", yesNo(speaksGalera(members)), ""},
		{"most_members", prose.If(r.limitsMembers(), "%d", len(members)), "one more would be a lost host"},
	}
}

func (r *Recovery) closingSettings() []setting {
	return []setting{
		{name: "recollect", value: cmp.Or(r.Replan.Collect, "lastwrite collect --ssh HOST,...")},
		{name: "collection", value: cmp.Or(r.Replan.Directory, "incident")},
		{name: "planned_here", value: yesNo(r.Replan.IsOfThisHost)},
		{name: "decisions", value: r.Replan.Decisions},
		{name: "lost_warning", value: r.text(r.LostWarning)},
		{name: "superseded", value: r.text(strings.Join(analyze.SupersededScripts(r.Cluster.Nodes), " "))},
	}
}

// contextAdvice says how to see which Kubernetes cluster the steps use. The current context is irrelevant if they name one.
func (r *Recovery) contextAdvice() string {
	for _, n := range r.Cluster.Nodes {
		if name := recovery.ParseHostOptions(n.Host).Context; name != "" {
			return r.text("The steps use the context " + name + ".")
		}
	}
	return "Check: kubectl config current-context"
}
