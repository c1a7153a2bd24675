//go:build trials

package life

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// rejectedSegment matches the name of a segment in the error of a failed start.
var rejectedSegment = regexp.MustCompile(`\d{16}-\d{16}|open-\d+`)

// resume waits for three voters: a member that stops cleanly hands its role over.
func (c *incus) resume() {
	require.NoError(c, c.enterOnAll(c.members, "systemctl start incus.service"))
	if !c.site.has(standalone) {
		require.NoError(c, c.awaitService(c.members))
		require.NoError(c, c.awaitVoters())
	}
}

// startEnabled starts the unit that the package enables, which then activates the daemon of a server with an address.
func (c *incus) startEnabled(h *host) error {
	return h.Run(c.ctx, "systemctl start --no-block incus-startup.service")
}

// awaitSettled has no sign to wait for. The unit stays in its start for ten minutes, whether the daemon waits or has ended.
func (c *incus) awaitSettled(h *host) {
	c.await(arrivalTime, func() bool { return c.daemons.IsStarted(h) })
	c.await(5*time.Second, func() bool { return c.isUp(h) })
}

func (c *incus) restarts(h *host) int {
	return c.numberFrom(h, "systemctl show --value --property NRestarts incus.service")
}

func (c *incus) isServing(ctx context.Context, h *host) bool {
	if !isListening(h) { // a request would start the daemon
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	return c.daemons.Request(ctx, h, http.MethodGet, "/1.0/projects", nil, nil) == nil
}

func (c *incus) writeOnce(ctx context.Context, h *host) error { return c.daemons.CreateProfile(ctx, h) }

func (c *incus) storedWrites(ctx context.Context, h *host) (ids []string, err error) {
	err = testhost.Retry(ctx, 10*time.Second, func(ctx context.Context) (err error) { // roles change for a while after a start
		ids, err = c.daemons.Profiles(ctx, h)
		return err
	})
	return ids, err
}

// followGuide follows lxc/incus doc/howto/cluster_recover.md.
func (c *incus) followGuide(known inventory) error {
	switch {
	case len(known.lost) >= len(c.members):
		return c.recoverQuorumByGuide()
	case len(known.addresses) > 0:
		return c.editAddressesByGuide(known.addresses)
	}
	return testhost.Each(c.members, c.startByGuide)
}

func (c *incus) stopByGuide(hosts ...*host) error {
	return c.stopOrKill(hosts, "incus.service", "incus.socket")
}

const startIncusUnits = "systemctl start incus.socket incus.service"

// recoverQuorumByGuide leaves the lost members in the list. The guide's removal of them is optional.
func (c *incus) recoverQuorumByGuide() error {
	if err := c.enterOnAll(c.members, "incus admin cluster list-database"); err != nil {
		return err
	}
	if err := c.stopByGuide(c.members...); err != nil {
		return err
	}
	return c.enterOnAll(c.members, c.daemons.RecoverFromQuorumLoss(), startIncusUnits)
}

func (c *incus) editAddressesByGuide(addresses map[string]string) error {
	if err := c.stopByGuide(c.members...); err != nil {
		return err
	}

	edits := ""
	for _, h := range c.members {
		edits += fmt.Sprintf("s/ %s:/ %s:/;", h.Address, addresses[h.Name])
	}
	if err := c.enterOnAll(c.members, c.daemons.EditMembers(edits)); err != nil {
		return err
	}
	return c.enterOnAll(c.members, startIncusUnits)
}

// startByGuide removes each segment that prevents the start, as in C.1.1 of cowsql/go-cowsql docs/restore-db.md.
func (c *incus) startByGuide(h *host) error {
	const lastError = "journalctl --output cat --invocation 0 --unit incus.service | grep -E -m 1 '^Error:|^SIG|Assertion'"
	for range 10 {
		if _, err := c.enter(h, startIncus); err != nil {
			return err
		}
		hasEnded := func() bool { return !isListening(h) && c.daemons.IsStarted(h) && h.Run(c.ctx, lastError) == nil }
		c.await(time.Minute, func() bool { return c.isServing(c.ctx, h) || hasEnded() })
		if c.isServing(c.ctx, h) {
			return nil
		}

		message, _ := c.enter(h, lastError) // without a message, the guide has no step
		segment := rejectedSegment.FindString(message)
		if segment == "" {
			return errors.New("the daemon does not start: " + message)
		}
		if err := c.stopByGuide(h); err != nil {
			return err
		}
		if _, err := c.enter(h, "rm "+c.dataDir()+"/global/"+segment); err != nil {
			return err
		}
	}
	return errors.New("the daemon keeps rejecting segments")
}
