//go:build trials

package life

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

const (
	never      = -1 // seconds
	unmeasured = -1 // lost writes, if no member serves
)

// A routeResult is the outcome of one route's first attempt. Its times are seconds since the first command.
type routeResult struct {
	IsFinished                  bool
	FirstWrite, AllMembers, End float64
	Phases                      map[string]float64 // the seconds of each, until the first write
	Commands                    int
	Acknowledged                int
	Lost                        int // on the serving member that lacks the most
	HasEqualRows                bool
	IntactCopies                int     // of the table that is damaged on the donor
	Load                        float64 // of the machine, at the first command
	Failure                     string
}

// A raceResult is one line of the results file.
type raceResult struct {
	Program          string // its digest
	Family, Outage   string
	Category         category
	Seed             uint64
	Lastwrite, Guide routeResult
	Announced        analyze.Losses
	Files            string
}

func (r raceResult) group() string { return groupName(r.Category, r.Family) }

func groupName(c category, family string) string { return string(c) + "/" + family }

// A resultBook is the directory in which the runs of a race add up. A repeated outage does not replace its earlier result.
type resultBook struct{ dir, program string }

func openResults(t *testing.T, program string) resultBook {
	content, err := os.ReadFile(program)
	require.NoError(t, err)
	dir := cmp.Or(*keep, filepath.Join(os.TempDir(), "lastwrite-race"))
	b := resultBook{dir, fmt.Sprintf("%.6x", sha256.Sum256(content)) + prose.If(raceSetting() != "", ", %s", raceSetting())}
	require.NoError(t, os.MkdirAll(b.dir, 0o755))
	return b
}

func (b resultBook) file() string { return filepath.Join(b.dir, "results.jsonl") }

func (b resultBook) newDir(t *testing.T, outage string) string {
	dir, err := os.MkdirTemp(b.dir, fmt.Sprintf("%s-seed-%d-", outage, *firstSeed))
	require.NoError(t, err)
	t.Logf("The transcripts are in %s", dir)
	return dir
}

func (b resultBook) add(t *testing.T, r raceResult) {
	r.Program = b.program
	f, err := os.OpenFile(b.file(), os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	require.NoError(t, err)
	require.NoError(t, errors.Join(json.NewEncoder(f).Encode(r), f.Close()))
}

// read returns the results of the book's program.
func (b resultBook) read(t *testing.T) (results []raceResult) {
	content, err := os.ReadFile(b.file())
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	require.NoError(t, err)

	for line := range bytes.Lines(content) {
		var r raceResult
		require.NoError(t, json.Unmarshal(line, &r))
		if r.Program == b.program {
			results = append(results, r)
		}
	}
	return results
}

func inGroup(results []raceResult, group string) []raceResult {
	return lists.Where(results, func(r raceResult) bool { return r.group() == group })
}

// medians covers the outages that the guide has finished, so that its failures do not count as slowness.
func medians(results []raceResult, seconds func(routeResult) float64) (ours, guides float64) {
	results = lists.Where(results, func(r raceResult) bool { return r.Guide.IsFinished })
	return median(lists.Map(results, func(r raceResult) float64 { return seconds(r.Lastwrite) })),
		median(lists.Map(results, func(r raceResult) float64 { return seconds(r.Guide) }))
}

func median(times []float64) float64 {
	if len(times) == 0 {
		return math.NaN()
	}
	for i := range times {
		if times[i] == never {
			times[i] = math.Inf(1)
		}
	}
	slices.Sort(times)
	return (times[(len(times)-1)/2] + times[len(times)/2]) / 2
}

func firstWrite(r routeResult) float64 { return r.FirstWrite }
func allMembers(r routeResult) float64 { return r.AllMembers }

func (r routeResult) cells() []string {
	seconds := func(s float64) string { return prose.Either(s == never, "-", fmt.Sprintf("%.1f", s)) }
	return []string{
		prose.Either(r.IsFinished, "yes", "NO"), seconds(r.FirstWrite), seconds(r.AllMembers), fmt.Sprint(r.Commands),
		prose.Either(r.Lost == unmeasured, "-", fmt.Sprint(r.Lost)), prose.Either(r.HasEqualRows, "yes", "NO"), fmt.Sprintf("%.1f", r.Load),
	}
}

func resultTable(results []raceResult) string {
	var text strings.Builder
	w := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	for _, group := range lists.Distinct(results, raceResult.group) {
		fmt.Fprintf(w, "\n%s (lastwrite/guide)\tseed\tfinished\tfirst write\tall members\tcommands\tlost\tequal rows\tload\tverdict\tannounced\n", group)
		rows := inGroup(results, group)
		for _, r := range rows {
			fmt.Fprintf(w, "%s\t%d\t", r.Outage, r.Seed)
			for i, ours := range r.Lastwrite.cells() {
				fmt.Fprintf(w, "%s/%s\t", ours, r.Guide.cells()[i])
			}
			copies := prose.If(r.Category == donor, ", %d/%d intact copies", r.Lastwrite.IntactCopies, r.Guide.IntactCopies)
			fmt.Fprintf(w, "%s\t%.70s\n", prose.Either(r.check() == nil, "pass", "FAIL")+copies, r.Announced.Text)
		}

		ourFirst, guidesFirst := medians(rows, firstWrite)
		ourAll, guidesAll := medians(rows, allMembers)
		fmt.Fprintf(w, "median\t\t\t%.1f/%.1f\t%.1f/%.1f\t\n", ourFirst, guidesFirst, ourAll, guidesAll)
	}
	_ = w.Flush() // into memory
	return text.String()
}
