//go:build trials

package life

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// TestTicket: bundles go out, steps come back, and new bundles confirm the recovery. lastwrite itself reaches no host.
func TestTicket(t *testing.T) {
	r := newAimedRun(t)
	r.aim(t, "crash", site{debianUnit}, crashInOneView.run, func(g *galera, expected expectation) {
		before := g.sendBundles("before", g.members)
		steps := g.analyze(before).Answer.Now
		require.False(g, slices.ContainsFunc(steps, func(c analyze.Command) bool { return c.IsBackup }), "the plan puts no data at risk")

		for i, follow := range []func(string, []*host) error{g.typeSteps, g.runScriptOnEachHost, g.takeWayOut} {
			name := []string{"typed", "script", "way-out"}[i]
			try := func(clones []*host) (string, error) {
				if err := follow(before, clones); err != nil {
					return "", err
				}
				if err := g.compare(clones, expected); err != nil {
					return "", err
				}

				page, status := g.desk.Shell(g.ctx, "lastwrite analyze "+g.sendBundles("after-"+name, clones)+" --previous "+before)
				if status != 0 || !strings.Contains(page, "recovery is confirmed") {
					return "", fmt.Errorf("status %d:\n%s", status, page)
				}
				return recovered, nil
			}
			g.attempt(name, func() (string, error) { return g.onClones(try) })
		}
	})
	r.running.Wait()
}

// sendBundles makes a bundle on each host, as docs/hosts.md says, and puts them into a new folder of the desk.
func (g *galera) sendBundles(folder string, hosts []*host) string {
	program, err := os.ReadFile(filepath.Join(g.desk.Dir, ".bin", "lastwrite"))
	require.NoError(g, err)
	require.NoError(g, os.Mkdir(filepath.Join(g.desk.Dir, folder), 0o700))

	for _, h := range hosts {
		require.NoError(g, os.WriteFile(h.Path("/root/lastwrite"), program, 0o700))
		g.on(h, fmt.Sprintf("cd /root && ./lastwrite bundle %s=/var/lib/mysql --live-ok -o %s.tar.zst && rm lastwrite", h.Name, folder))
		bundle, err := os.ReadFile(h.Path("/root/" + folder + ".tar.zst"))
		require.NoError(g, err)
		require.NoError(g, os.WriteFile(filepath.Join(g.desk.Dir, folder, h.Name+".tar.zst"), bundle, 0o600))
	}
	return folder
}

// takeWayOut leaves one member out of a joint start, and then does what the procedure says about that.
func (g *galera) takeWayOut(before string, clones []*host) error {
	joint := g.analyze(before)
	flag := regexp.MustCompile(`--plan [\w-]+`).FindString(joint.Plans[0].Procedure.WayOut)
	start := slices.IndexFunc(joint.Answer.Now, func(c analyze.Command) bool { return c.Does == "start the service" })
	if flag == "" || start < 0 {
		return errors.New("the plan is no joint start: " + joint.Answer.Headline)
	}
	if err := g.desk.TypeSteps(g.ctx, joint.Answer.Now[:start]); err != nil {
		return err
	}

	for _, h := range clones[1:] {
		g.on(h, "systemctl start --no-block mariadb")
	}
	for _, h := range clones[1:] {
		require.NoError(g, testhost.Retry(g.ctx, time.Minute, func(ctx context.Context) error { return h.Run(ctx, "ss -ltn | grep -q :4567") }))
	}
	time.Sleep(10 * time.Second)
	return g.typeSteps(g.sendBundles("hanging", clones)+" "+flag, clones)
}
