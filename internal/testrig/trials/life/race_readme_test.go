//go:build trials

package life

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var offeredInPlace = regexp.MustCompile(`--in-place \S+( --in-place \S+)*`)

var answersPrompts = flag.Bool("prompts", false, "race: answer each prompt of recover.sh with yes, instead of passing --yes")

// The requests with which plan refuses to write a script.
var (
	demandedStop    = regexp.MustCompile(`as\s+root\s+on\s+([^:]+):\n(?:lastwrite: )?(.*)`)
	demandedCollect = regexp.MustCompile(`(?m)^(?:lastwrite: )?\s*(lastwrite collect .*--out (\S+).*)`)
)

// followReadme collects, plans and runs the script. What the screens ask for on the way is part of the first attempt.
func (c *race) followReadme(known inventory, announced *analyze.Losses) error {
	collectAll := "lastwrite collect --ssh " + strings.Join(names(c.members), ",") + " --out "
	collect, dir := collectAll+"incident", "incident"

	for round := 2; round < 12; round++ {
		c.countCommands(1)
		c.desk.ShellOnTerminal(c.ctx, collect, "y") // its status is that of the answer
		r, err := c.readAnswer(dir, known)
		if err != nil {
			return err
		}
		*announced = r.Answer.Loses

		switch {
		case len(r.Plans) == 0 || r.Plans[0].Base == "" || r.Answer.Kind == analyze.Wait:
			err = c.typeAnswer(r)
			pause(c.ctx, time.Second)
			dir = fmt.Sprint("incident-", round)
			collect = collectAll + dir
		case r.Plans[0].Script == "" && !r.CarriesFiles():
			return c.typeAnswer(r)
		default:
			c.countCommands(1)
			out, _ := c.desk.Shell(c.ctx, "lastwrite plan "+r.Arguments+" -o recover.sh") // the file tells
			if _, err := os.Stat(filepath.Join(c.desk.Dir, "recover.sh")); err == nil {
				return c.runScript()
			}
			collect, dir, err = c.obeyRefusal(out)
		}
		if err != nil {
			return err
		}
	}
	return errors.New("the answers lead to no script")
}

// readAnswer stands for reading the page that collect has printed. Neither route pays for reading.
func (c *race) readAnswer(dir string, known inventory) (r operator.Report, err error) {
	c.lap.offTheClock(func() {
		if r, err = c.desk.Analyze(c.ctx, dir); err != nil {
			return
		}
		if flags := known.flags(r.Answer); flags != "" {
			r, err = c.desk.Analyze(c.ctx, dir+flags)
		}

		// Like the guide's operator, this one does not know which side the application has used.
		if err == nil && r.Answer.Kind == analyze.Choose && len(r.Answer.Choices) > 0 {
			least := slices.MinFunc(r.Answer.Choices, func(a, b analyze.Choice) int { return cmp.Compare(a.Loses.Entries, b.Loses.Entries) })
			r, err = c.desk.Analyze(c.ctx, r.Arguments+" --plan "+least.Plan)
		}
	})
	return r, err
}

// flags names the lost members as the answer does: the files may know them only by an address or a UUID.
func (i inventory) flags(a analyze.Answer) (flags string) {
	lost := i.lost
	if len(a.WaitsFor) == len(lost) {
		lost = a.WaitsFor
	}
	for _, name := range lost {
		flags += " --lost " + name
	}
	for _, name := range slices.Sorted(maps.Keys(i.addresses)) {
		flags += " --address " + name + "=" + i.addresses[name]
	}
	return flags
}

func (c *race) typeAnswer(r operator.Report) error {
	steps := slices.Concat(r.Answer.Now, r.Answer.Then)
	for _, step := range steps {
		c.countCommands(max(1, len(step.Nodes())))
	}
	return c.desk.TypeSteps(c.ctx, steps)
}

// obeyRefusal runs the stops that plan demands, and returns the collection that it asks for.
func (c *race) obeyRefusal(out string) (collect, dir string, err error) {
	for _, stop := range demandedStop.FindAllStringSubmatch(out, -1) {
		hosts := lists.Where(c.members, func(h *host) bool { return strings.Contains(stop[1], h.Name) })
		if err := c.enterOnAll(hosts, stop[2]); err != nil {
			return "", "", err
		}
	}

	line := demandedCollect.FindStringSubmatch(out)
	if line == nil {
		return "", "", errors.New("plan has written no script:\n" + out)
	}
	return line[1], line[2], nil
}

func (c *race) runScript() (err error) {
	c.lap.offTheClock(func() { err = testhost.Each(c.members, c.awaitRestart) })
	if err != nil {
		return err
	}

	c.countCommands(1)
	if *answersPrompts {
		return c.desk.RunScript(c.ctx, "yes yes | sh recover.sh")
	}

	// Like the guide's operator, this one gives up the old files of a joiner that has no room for them.
	err = c.desk.RunScript(c.ctx, "exec sh recover.sh --yes")
	if consent := offeredInPlace.FindString(fmt.Sprint(err)); consent != "" {
		c.countCommands(1)
		return c.desk.RunScript(c.ctx, "exec sh recover.sh --yes "+consent)
	}
	return err
}

// awaitRestart lets a restarting server make another attempt, as it would while a person reads the plan.
func (c *race) awaitRestart(h *host) error {
	before := c.restarts(h)
	if before == 0 || c.isServing(c.ctx, h) {
		return nil
	}

	// A server has opened its files by the time that it listens or ends.
	c.record("RIG: waiting for another start of " + h.Name)
	hasTried := c.await(time.Minute, func() bool {
		more := c.restarts(h) - before
		return more > 1 || more == 1 && isListening(h)
	})
	if !hasTried {
		c.notef("RIG: %s no longer restarts", h.Name)
	}
	return c.ctx.Err()
}
