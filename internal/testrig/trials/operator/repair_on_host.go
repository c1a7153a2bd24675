package operator

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// requestedCopy matches the directories that the step for a repair on a host asks for: their path, their node and their place.
var requestedCopy = regexp.MustCompile(`(/\S+) of (\S+) to (copy-of-[^\s,]+)`)

// prepareRepair does by hand what precedes "lastwrite repair" on a host: it brings the program, the plan and the directories of other nodes.
func (d *Desk) prepareRepair(ctx context.Context, h *testhost.Host, c analyze.Command) error {
	script := []string{
		"ssh -- " + h.Name + " 'rm -rf OUT copy-of-*; cat >PLAN.json' <PLAN.json",
		"ssh -- " + h.Name + " 'cat >/usr/local/bin/lastwrite && chmod +x /usr/local/bin/lastwrite' <.bin/lastwrite",
	}
	for _, m := range requestedCopy.FindAllStringSubmatch(c.Why, -1) {
		script = append(script, fmt.Sprintf("ssh -- %s 'tar -C %s -cS .' | ssh -- %s 'mkdir -p %s && tar -C %[4]s -x'", m[2], m[1], h.Name, m[3]))
	}
	if out, status := d.Shell(ctx, strings.Join(script, " && ")); status != 0 {
		return fmt.Errorf("preparing the repair on %s: %s", h.Name, out)
	}
	return nil
}

// repairAndSend runs "lastwrite repair" at the desk, and copies its output to each host, as the next step asks.
func (d *Desk) repairAndSend(ctx context.Context, c analyze.Command) error {
	script := []string{"rm -rf OUT", c.Run}
	for _, h := range d.hosts {
		script = append(script, "tar -cS OUT | ssh -- "+h.Name+" 'rm -rf OUT && tar -x'")
	}
	return d.Run(ctx, strings.Join(script, " && "))
}
