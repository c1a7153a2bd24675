//go:build trials

package raft

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// newRouteTrial returns Incus hosts with two closed segments of acknowledged writes, and the user ops, who may use sudo.
func newRouteTrial(t *testing.T, size int) (*pageTrial, *clusters.Incus) {
	if !*followsPages {
		t.Skip("a trial on test hosts that runs only with -pages")
	}
	desk, err := operator.NewDesk(postmortem.TempDir(t), newSeries(t).program, func(text string) { t.Log(text) })
	require.NoError(t, err)

	c := clusters.NewIncus()
	c.Root.Packages = append(c.Root.Packages, "sudo")
	c.Relocate(fmt.Sprint(c.Dir, "-", os.Getpid()))
	t.Cleanup(func() { assert.NoError(t, c.Destroy()) })
	require.NoError(t, c.Up(t.Context(), size, prose.If(size == 1, "standalone")))

	p := &pageTrial{T: t, cluster: c.Cluster, desk: desk, write: c.CreateProfile, read: c.Profiles}
	p.onAll("useradd -m ops && echo 'ops ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/ops")
	for range 2 {
		for range 20 {
			require.NoError(t, p.write(t.Context(), c.Host(1)))
		}
		p.onAll(stopUnits)
		p.onAll(startAndWait)
		p.requireServing(c.Hosts()...)
	}
	return p, c
}

func (p *pageTrial) onAll(script string) {
	p.Helper()
	require.NoError(p, testhost.Each(p.cluster.Hosts(), func(h *testhost.Host) error { return h.Run(p.Context(), script) }))
}

// asOps types a command line on a host as the user ops, and returns the screen.
func (p *pageTrial) asOps(h *testhost.Host, line string) (string, error) {
	screen, err := h.Command(p.Context(), "cd ~ops && runuser -u ops -- "+line).CombinedOutput()
	p.Logf("%s$ %s\n%s", h.Name, line, screen)
	return string(screen), err
}

// TestOwnHost takes each command from the screen before it.
func TestOwnHost(t *testing.T) {
	for name, afterDamage := range map[string]string{"before a start": "true", "after a start": "systemctl start --no-block incus.service; sleep 5"} {
		t.Run(name, func(t *testing.T) {
			p, c := newRouteTrial(t, 1)
			h := c.Host(1)
			require.NoError(t, testhost.Copy(t.Context(), newSeries(t).program, h.Path("/usr/local/bin/lastwrite")))
			p.onAll(stopUnits + " && cd " + databaseDir + "/global && truncate -s -1000 $(ls 0*-0* | tail -n 1)")
			p.onAll(afterDamage)

			refusal, err := p.asOps(h, "lastwrite analyze")
			require.Error(t, err)
			line := regexp.MustCompile(`sudo lastwrite analyze`).FindString(refusal)

			for _, next := range []string{`(?m)^sudo lastwrite plan .*`, `(?m)^  sudo sh .*`} {
				require.NotEmpty(t, line)
				screen, _ := p.asOps(h, line) // findings give status 1
				line = regexp.MustCompile(next).FindString(screen)
			}
			require.NotEmpty(t, line)
			_, err = p.asOps(h, line+" --yes")
			require.NoError(t, err)
			p.requireServing(h)
		})
	}
}

// The copies of a user keep neither owners nor, with scp, times. %[1]s is a host's directory, and %[2]s its name.
const (
	copyWithTar = `tar -C %[1]s --owner=1000 --group=1000 -cf %[2]s.tar database`
	copyWithZip = `here=$PWD && (cd %[1]s && zip -qr "$here"/%[2]s.zip database)`
	copyWithSCP = `mkdir %[2]s && scp -qr %[1]s/database %[2]s/`
)

// repairFromCopies copies hosts, repairs the copies, and runs the script as repair says.
func (p *pageTrial) repairFromCopies(hosts []*testhost.Host, copyLine, flags string) {
	for _, h := range hosts {
		require.NoError(p, p.desk.Run(p.Context(), fmt.Sprintf(copyLine, h.Path("/var/lib/incus"), h.Name)))
	}
	screen, status := p.desk.Shell(p.Context(), "lastwrite repair server* --out repaired "+flags)
	require.Zero(p, status, screen)

	if len(hosts) == 1 {
		_, run, _ := strings.Cut(regexp.MustCompile(`ssh -t HOST .*`).FindString(screen), "HOST ")
		require.NoError(p, testhost.Copy(p.Context(), filepath.Join(p.desk.Dir, "repaired/recover.sh"), hosts[0].Path("/home/ops/recover.sh")))
		_, err := p.asOps(hosts[0], run+" --yes")
		require.NoError(p, err)
	} else {
		run := regexp.MustCompile(`sh repaired/recover\.sh .*`).FindString(screen)
		p.desk.User = "ops"
		require.NoError(p, p.desk.Connect(p.Context(), hosts))
		require.NoError(p, p.desk.RunScript(p.Context(), strings.ReplaceAll(run, "HOST-OF-", "")+" --yes"))
	}
	p.requireServing(hosts...)
}

func TestCopiesGoBack(t *testing.T) {
	t.Run("past the last snapshot", func(t *testing.T) {
		p, c := newRouteTrial(t, 3)
		require.NoError(t, c.LengthenLog(t.Context(), c.Host(1), 1100)) // past the first snapshot
		p.onAll(stopUnits)
		p.onAll(startAndWait)
		p.requireServing(c.Hosts()...)
		p.onAll(stopUnits)

		require.NoError(t, c.Host(2).Run(t.Context(), "cd "+databaseDir+"/global && rm $(ls 0*-0* | sed '$d')"))
		p.repairFromCopies(c.Hosts(), copyWithTar, "")
		page, _ := p.desk.Shell(t.Context(), "lastwrite analyze server*")
		assert.Contains(t, page, "LWC011")
	})

	t.Run("lost majority", func(t *testing.T) {
		p, _ := newRouteTrial(t, 3)
		survivor := p.loseMajority()
		require.NoError(t, survivor.Run(t.Context(), killDaemon))
		p.repairFromCopies([]*testhost.Host{survivor}, copyWithZip, "--lost server1,server2")
	})

	t.Run("new addresses", func(t *testing.T) {
		p, c := newRouteTrial(t, 3)
		p.onAll(stopUnits)

		flags := ""
		for _, h := range c.Hosts() {
			flags += fmt.Sprintf(" --address %s=%s:9443", h.Name, h.Address)
		}
		p.repairFromCopies(c.Hosts(), copyWithSCP, flags)
	})
}
