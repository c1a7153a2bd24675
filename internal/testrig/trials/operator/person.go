package operator

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// A Person runs recover.sh on each host, and does there what the script says and nothing else.
type Person struct {
	*testing.T
	On     func(host, command string) (status int, said string)
	mu     sync.Mutex
	Next   map[string]string // what to run on a host, as the script there says; "" where it is done
	needs  map[string][]part // what it waits for
	did    map[string]int    // the step up to which a host has done its part
	Failed int
}

// NewPerson returns a person with nothing to run yet.
func NewPerson(t *testing.T, on func(host, command string) (int, string)) *Person {
	return &Person{T: t, On: on, Next: map[string]string{}, needs: map[string][]part{}, did: map[string]int{}}
}

// A part is what other hosts have to do first.
type part struct {
	step  int
	hosts []string
}

var (
	waitsBefore = regexp.MustCompile(`(?m)^Before step (\d+), on the other hosts:\n((?:  step .*\n)+)`)
	otherPart   = regexp.MustCompile(`(?m)^  step (\d+) on ([^:]+): `)
	runThen     = regexp.MustCompile(`run here:  (.+)`)
)

const allSteps = 1 << 20

// Round runs the script on every host that can go on, and reports whether there is
// more to do.
func (p *Person) Round() bool {
	var ready []string
	for host, command := range p.Next {
		if command != "" && !slices.ContainsFunc(p.needs[host], func(w part) bool {
			return slices.ContainsFunc(w.hosts, func(other string) bool { return p.did[other] < w.step })
		}) {
			ready = append(ready, host)
		}
	}
	if len(ready) == 0 {
		for host, command := range p.Next {
			assert.Empty(p, command, "%s waits for what nobody does", host)
		}
		return false
	}
	var wg sync.WaitGroup
	for _, host := range ready {
		wg.Go(func() { p.at(host) })
	}
	wg.Wait()
	return p.Failed == 0
}

// at runs the script on a host once.
func (p *Person) at(host string) {
	command := p.Next[host]
	begin := time.Now()
	status, out := p.On(host, command)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Logf("%s: %s (status %d, %s)\n%s", host, command, status, time.Since(begin).Round(time.Second), out)
	p.Next[host], p.needs[host] = "", nil
	waits, then := waitsBefore.FindStringSubmatch(out), runThen.FindStringSubmatch(out)
	switch {
	case status == 0:
		p.did[host] = allSteps
	case status == 5 && waits != nil && then != nil:
		before, _ := strconv.Atoi(waits[1])
		p.did[host], p.Next[host] = before-1, then[1]
		for _, m := range otherPart.FindAllStringSubmatch(waits[2], -1) {
			step, _ := strconv.Atoi(m[1])
			p.needs[host] = append(p.needs[host], part{step, strings.Split(m[2], ", ")})
		}
	default:
		p.Failed++
		assert.Fail(p, "the script stopped", "on %s", host)
	}
}
