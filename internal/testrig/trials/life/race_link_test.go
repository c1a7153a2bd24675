//go:build trials

package life

import (
	"flag"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

var (
	hasSlowLink  = flag.Bool("slow-link", false, "race: give the operator's link 50 ms and 10 Mbit/s")
	isInstalled  = flag.Bool("installed", false, "race: install the program on the hosts")
	isUploadTest = flag.Bool("upload", false, "time collect on the slow link, beside a plain copy of the program")
)

// slowLink is a VPN from home.
var slowLink = testhost.Link{RoundTrip: 50 * time.Millisecond, BitsPerSecond: 10e6}

// raceSetting names the link and the installation. Results of different settings do not add up.
func raceSetting() string {
	var parts []string
	if *hasSlowLink {
		parts = append(parts, "slow link")
	}
	if *isInstalled {
		parts = append(parts, "installed")
	}
	return strings.Join(parts, ", ")
}

func (l *life) needSSH() {
	l.cluster.Root.Packages = append(l.cluster.Root.Packages, operator.SSHPackages...)
	require.NoError(l, l.cluster.Root.Ensure(l.ctx))
}

// connectOverSSH gives the members an account and sshd. The operator has not logged in yet.
func (l *life) connectOverSSH(isSlow bool) (disconnect func()) {
	var link testhost.Link
	if isSlow {
		link = slowLink
	}

	end, err := l.desk.ConnectOverSSH(l.ctx, l.members, link)
	if err != nil {
		assert.NoError(l, end())
	}
	require.NoError(l, err)
	return func() { assert.NoError(l, end()) }
}

const installedProgram = "/usr/local/bin/lastwrite"

func (l *life) installProgram() {
	program, err := os.ReadFile(l.program)
	require.NoError(l, err)
	for _, h := range l.members {
		require.NoError(l, os.WriteFile(h.Path(installedProgram), program, 0o755))
	}
}

// TestUpload compares the seconds of collect with those of a plain copy of the program to the same hosts.
func TestUpload(t *testing.T) {
	if !*isUploadTest {
		t.Skip("the upload is timed only with -upload")
	}
	l := newLife(t, newRun(t), "galera", *firstSeed, manualSite)
	l.needSSH()
	l.moveToClones(l.snapshotIn(snapshotDir(t)), "clones", nil)
	defer l.connectOverSSH(true)()

	seconds := func(line string) float64 {
		began := time.Now()
		require.NoError(l, l.desk.Run(l.ctx, line))
		return time.Since(began).Seconds()
	}
	collect := "lastwrite collect --ssh " + strings.Join(names(l.members), ",") + " --out "

	plain := seconds("for host in " + strings.Join(names(l.members), " ") + "; do ssh -- $host 'cat >copy' <.bin/lastwrite & done; wait")
	sent := seconds(collect + "sent")
	l.installProgram()
	installed := seconds(collect + "installed")

	t.Logf("a plain copy: %.1f s; collect: %.1f s (%.2f); with an installed program: %.1f s (%.3f)", plain, sent, sent/plain, installed, installed/plain)
	assert.Less(t, sent/plain, 0.45, "gzip leaves 0.39 of the program, and the probe and the collection add 0.03")
	assert.Less(t, installed/plain, 0.05)
	for _, h := range l.members {
		l.on(h, "cmp ~ops/copy "+installedProgram+" && ! ls -d /tmp/lastwrite.* /var/tmp/lastwrite.* 2>/dev/null | grep .")
	}
}
