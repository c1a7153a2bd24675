//go:build trials

package life

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// The phases of lastwrite's route before the first write.
const (
	collecting   = "collect"
	planning     = "plan"
	checking     = "checks"        // the script, until its first step
	earlierSteps = "earlier steps" // such as stops, crash recoveries and repairs
	lastStep     = "last step"     // the one during which a member accepts a write
)

var phases = []string{collecting, planning, checking, earlierSteps, lastStep}

// A mark is the moment at which a phase begins.
type mark struct {
	phase string
	at    float64
}

// anyStep matches the first line of a step of recover.sh, and a typed one.
var anyStep = regexp.MustCompile(`^(?:\d+  [^:]+: |\S+# )`)

// phaseBegunBy returns the phase that a line of a transcript begins, or "".
func phaseBegunBy(line string) string {
	switch {
	case strings.HasPrefix(line, "$ lastwrite collect "):
		return collecting
	case strings.HasPrefix(line, "$ lastwrite plan "):
		return planning
	case strings.HasPrefix(line, "$ ") && strings.Contains(line, "sh recover.sh"):
		return checking
	case anyStep.MatchString(line):
		return earlierSteps
	}
	return ""
}

// phaseSeconds divides the time until a write among the phases.
func phaseSeconds(marks []mark, write float64) map[string]float64 {
	marks = lists.Where(marks, func(m mark) bool { return m.at <= write })
	seconds := map[string]float64{}
	for i, m := range marks {
		switch {
		case i+1 < len(marks):
			seconds[m.phase] += marks[i+1].at - m.at
		case m.phase == earlierSteps:
			seconds[lastStep] += write - m.at
		default:
			seconds[m.phase] += write - m.at
		}
	}
	return seconds
}

func phaseTable(results []raceResult) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, group := range lists.Distinct(results, raceResult.group) {
		fmt.Fprintf(w, "\n%s (seconds to the first write)\t%s\tlastwrite\tguide\n", group, strings.Join(phases, "\t"))
		rows := inGroup(results, group)
		for _, r := range rows {
			fmt.Fprint(w, r.Outage)
			for _, phase := range phases {
				fmt.Fprintf(w, "\t%.1f", r.Lastwrite.Phases[phase])
			}
			fmt.Fprintf(w, "\t%.1f\t%.1f\n", r.Lastwrite.FirstWrite, r.Guide.FirstWrite)
		}

		fmt.Fprint(w, "median")
		for _, phase := range phases {
			ours, _ := medians(rows, func(r routeResult) float64 { return r.Phases[phase] })
			fmt.Fprintf(w, "\t%.1f", ours)
		}
		ours, guides := medians(rows, firstWrite)
		fmt.Fprintf(w, "\t%.1f\t%.1f\n", ours, guides)
	}
	_ = w.Flush() // into memory
	return text.String()
}

func TestPhasesAddUpToTheFirstWrite(t *testing.T) {
	var marks []mark
	for second, line := range []string{
		"$ lastwrite collect --ssh a --out incident", "a: collected /var/lib/mysql", "$ lastwrite plan incident -o recover.sh",
		"$ exec sh recover.sh --yes", "1  a, b: stop the service", "2  a: recover the seqno", "   a: done", "3  a: bootstrap", "4  b: start the service",
	} {
		if phase := phaseBegunBy(line); phase != "" {
			marks = append(marks, mark{phase, float64(second)})
		}
	}

	assert.Equal(t, map[string]float64{collecting: 2, planning: 1, checking: 1, earlierSteps: 3, lastStep: 0.5}, phaseSeconds(marks, 7.5))
	assert.Empty(t, phaseSeconds(marks, never))
}
