//go:build trials

package deaths

import (
	"cmp"
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

var faultSeed = flag.Uint64("fault-seed", 0, "seed of TestScriptSurprises and TestScriptFaults; 0 draws a new one")

func drawFaultSeed(t *testing.T) uint64 {
	seed := cmp.Or(*faultSeed, uint64(time.Now().Unix()))
	t.Logf("-fault-seed %d", seed)
	return seed
}

// A surprised is an operator whose recovery is disturbed, and who does only what the screens say.
type surprised struct {
	*desk
	random *rand.Rand
}

// TestScriptSurprises disturbs recover.sh on real hosts with a second actor or a silent power cut.
// The seed draws the nodes and the moment. Each run must end with all acknowledged writes on all
// nodes, without a hold, and without help, also after a reboot of all hosts.
func TestScriptSurprises(parent *testing.T) {
	if !*deaths {
		parent.Skip("clusters of real hosts die only with -deaths")
	}
	seed := drawFaultSeed(parent)
	var site *desk
	for i, surprise := range []struct {
		name string
		run  func(*surprised)
	}{
		{"joiner loses power", (*surprised).cutJoiner},
		{"donors lose power", (*surprised).cutDonors},
		{"bootstrap by hand", (*surprised).bootstrapByHand},
		{"start by hand", (*surprised).startByHand},
		{"lost host returns", (*surprised).lostHostReturns},
		{"fork by hand", (*surprised).forkByHand},
		{"healthy transfer", (*surprised).healthyTransfer},
		{"voted out", (*surprised).votedOut},
		{"full disk", (*surprised).fullDisk},
		{"released scripts", (*surprised).releasedScripts},
		{"masks", (*surprised).masks},
		{"sudo password", (*surprised).sudoPassword},
		{"dynamic program", (*surprised).dynamicProgram},
		{"wrong permissions", (*surprised).wrongPermissions},
		{"backup on a mount point", (*surprised).backupOnMountPoint},
		{"lost host returns later", (*surprised).lostHostReturnsLater},
		{"split brain", (*surprised).splitBrain},
		{"power cut in a replay", (*surprised).cutReplay},
		{"ordinary site", (*surprised).ordinarySite}, // last: the hosts keep its jump host and links
	} {
		passed := parent.Run(surprise.name, func(t *testing.T) {
			if site == nil {
				site = newDesk(parent, "dead-galera trixie", func(h hosts) { h.addSSH("tcsh"); h.boot(nil) }, 3)
				site.run("load", "2")
			}
			d := *site
			d.T = t
			defer d.logJournalsOnFailure()
			d.enter("rm -rf incident*")
			surprise.run(&surprised{desk: &d, random: rand.New(rand.NewPCG(seed, uint64(i)))})
			d.assertAllWrites()
			d.rebootAll()
			d.assertAllWrites()
		})
		if !passed && site != nil {
			site.down()
			site = nil
		}
	}
}

// others returns the hosts besides the operator's own, in a drawn order.
func (s *surprised) others() (string, string) {
	i := s.random.IntN(2)
	return s.machines[1+i], s.machines[2-i]
}

// dieInTurn ends a cluster so that the first node needs an SST, and the last one is bootstrapped.
func (s *surprised) dieInTurn(first, second, last string) {
	s.run("stop", first)
	s.run("on", last, overflowCache)
	s.run("stop", second)
	s.under(4*time.Second, func() { s.run("kill") })
	s.wake(s.machines...)
}

// runScript presses Enter at each prompt of a script, and calls disturb before the one with that number.
func (s *surprised) runScript(command string, prompt int, disturb func()) (status int, out string) {
	return s.converse(command, func(string) {
		if prompt--; prompt == 0 {
			disturb()
		}
	})
}

// converse presses Enter at each prompt of a script, after it has called atPrompt with the text since the last one.
func (d *desk) converse(command string, atPrompt func(text string)) (status int, out string) {
	line := recovery.Line("runuser -l ops -c %s", "cd "+deskDir+"; "+command+" 2>&1")
	cmd := exec.CommandContext(d.Context(), d.program[0], append(slices.Clone(d.program[1:]), "on", d.machines[0], line)...)
	status, out = operator.Converse(d.T, cmd, atPrompt)
	d.Logf("$ %s\n%s(status %d)", command, out, status)
	return status, out
}

// cutDuringTransfer cuts the power of hosts while the joiner receives its SST. Their connections stay open.
func (s *surprised) cutDuringTransfer(joiner string, victims ...string) {
	s.plan("")
	s.everywhere(slowNetwork)
	var status int
	var out string
	var script sync.WaitGroup
	script.Go(func() { status, out = s.enter("sh recover.sh --yes") })
	s.asRoot(joiner, transferRunning, 0)
	time.Sleep(time.Duration(s.random.IntN(3000)) * time.Millisecond)
	for _, host := range victims {
		s.run("on", host, "ip link set eth0 down")
	}
	s.run(append([]string{"kill"}, victims...)...)
	cut := time.Now()
	script.Wait()
	s.Logf("the script ended %s after the power cut", time.Since(cut).Round(time.Second))
	assert.Less(s, time.Since(cut), 3*time.Minute)
	s.everywhere("tc qdisc del dev eth0 root 2>/dev/null; ip neighbour flush all")
	s.powerOn(victims...)
	s.asRoot("node1", "! ls -d /var/lib/lastwrite/*/*/busy", 0) // the remote part has ended too
	require.Contains(s, []int{1, 4}, status)                    // 4 if a host that is left has seen the cluster change
	s.followScreens(status, out)
}

func (s *surprised) cutJoiner() {
	joiner, other := s.others()
	s.dieInTurn(joiner, "node1", other)
	s.cutDuringTransfer(joiner, joiner)
}

func (s *surprised) cutDonors() {
	a, b := s.others()
	s.dieInTurn("node1", a, b)
	s.cutDuringTransfer("node1", a, b)
}

func (s *surprised) bootstrapByHand() { s.followScreens(s.runBesideBootstrap(func() {})) }

// runBesideBootstrap bootstraps the node that is behind. Whoever does that also removes a hold that is in the way.
func (s *surprised) runBesideBootstrap(afterwards func()) (status int, out string) {
	s.planJointStart()
	status, out = s.runScript("sh recover.sh --step", 1+s.random.IntN(2), func() {
		s.asRoot("node3", "rm -f /etc/systemd/system/mariadb.service.d/zz-lastwrite-hold.conf && systemctl daemon-reload && "+
			"sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster", 0)
		afterwards()
	})
	require.Equal(s, 4, status)
	for _, host := range s.machines[:2] {
		s.asRoot(host, "! pgrep -x mariadbd", 0)
	}
	return status, out
}

// startByHand also removes the hold, which would otherwise refuse the start.
func (s *surprised) startByHand() {
	a, b := s.others()
	s.dieInTurn(a, "node1", b)
	s.plan("")
	s.followScreens(s.runScript("sh recover.sh --step", 1+s.random.IntN(2), func() {
		s.on(s.machines[s.random.IntN(3)], "rm -f "+holdFile+"; systemctl daemon-reload; systemctl start --no-block mariadb; sleep 15")
	}))
}

// lostHostReturns declares the newest node lost. It boots before the bootstrap.
func (s *surprised) lostHostReturns() {
	other, lost := s.others()
	s.dieInTurn(other, "node1", lost)
	s.run("kill", lost)
	s.plan("--lost " + lost)
	assert.Contains(s, s.must(0, "sed '/^line_end/q' recover.sh"), "if it returns")
	status, out := s.runScript("sh recover.sh --step", 1+s.random.IntN(2), func() {
		s.powerOn(lost)
		s.asRoot(lost, retried("ss -ltn | grep :4567"), 0)
		s.everywhere("ip neighbour flush all")
	})
	require.Equal(s, 4, status)
	s.followScreens(status, out)
}

// ordinarySite has tcsh, a small /tmp, a jump host, and damaged data behind a link and on a mount point.
func (s *surprised) ordinarySite() {
	linked, mounted := s.others()
	s.dieInTurn(linked, mounted, "node1")
	const move = "mkdir -p /srv/db && mv /var/lib/mysql /srv/db/ && truncate -s 1M /srv/db/mysql/ibdata1 && "
	s.asRoot(linked, move+"ln -s /srv/db/mysql /var/lib/mysql && chsh -s /usr/bin/tcsh ops && mount -t tmpfs -o size=10m tmpfs /tmp", 0)
	s.asRoot(mounted, move+"mkdir /var/lib/mysql && echo /srv/db/mysql /var/lib/mysql none bind >>/etc/fstab && systemctl daemon-reload && "+
		"mount /var/lib/mysql && rm /var/lib/mysql/grastate.dat", 0)
	s.must(0, fmt.Sprintf(`printf 'Host %s\nProxyJump %s\n' >>~/.ssh/config`, mounted, linked))
	s.plan("")
	s.must(0, "sh recover.sh --yes")
	s.asRoot(linked, "test -L /var/lib/mysql && ls /srv/db/mysql.before-recovery/ibdata1", 0)
	s.asRoot(mounted, "mountpoint /var/lib/mysql && ls /var/lib/mysql/lost*found/.before-recovery-*/ibdata1", 0)

	s.run("stop", linked)
	s.asRoot(linked, "find /var/lib/mysql/ -mindepth 1 -delete", 0)
	s.plan("")
	s.must(0, "sh recover.sh --yes")
}

// rebootAll shows that a recovery has left nothing that keeps a server from starting. It also gives the
// next case new servers: a MariaDB 11.8 that had been the donor of a failed SST hung in its shutdown.
func (d *desk) rebootAll() {
	d.run("kill")
	d.powerOn(d.machines...)
	d.everywhere(rejoin)
}

var (
	replanLines = regexp.MustCompile(`(?m)^ *(lastwrite collect .* --out (\S+))\n *(lastwrite plan .*)\n *(sh .*)$`)
	stopFirst   = regexp.MustCompile(`as root on (\S+):\n\s*(.*)`)
)

// followScreens types the lines that a stopped script has printed, until a script succeeds. It makes no
// decision of its own, and returns what the last plan has printed. A decision is the flags that plan then demands.
func (s *surprised) followScreens(status int, out string, decision ...string) (said string) {
	for round := 1; status != 0; round++ {
		require.LessOrEqual(s, round, 3, "the screens lead in a circle")
		lines := replanLines.FindStringSubmatch(out)
		require.NotNil(s, lines, "the script names no way on")
		if m := stopFirst.FindStringSubmatch(out); m != nil {
			s.asRoot(m[1], m[2], 0)
		}
		if stop := regexp.MustCompile(`systemctl stop --no-block .*`).FindString(out); stop != "" && round > 1 {
			s.everywhere("systemctl is-active mariadb || { " + stop + "; }; true")
		}
		s.enter(lines[1])
		if len(decision) > 0 {
			s.must(3, lines[3])
		}
		switch status, said = s.enter(lines[3] + " " + strings.Join(decision, " ")); {
		case status == 0:
			status, out = s.runScript(lines[4], 0, nil)
		case stopFirst.MatchString(said):
			out = said
		default:
			s.typeSteps(lines[2])
			return said
		}
	}
	return said
}

// typeSteps types the steps of a collection's answer, for a plan that has no script.
func (d *desk) typeSteps(collection string) {
	var analysis struct {
		Clusters []struct {
			Answer struct{ Now, Then []struct{ Node, Run string } }
		}
	}
	require.NoError(d, json.Unmarshal([]byte(d.run("on", d.machines[0], "lastwrite analyze "+deskDir+"/"+collection+" -o json 2>/dev/null; true")), &analysis))
	answer := analysis.Clusters[0].Answer

	// The steps of a restore do not know the hosts.
	roles := strings.NewReplacer("first node", d.machines[0], "every other node", strings.Join(d.machines[1:], ", "))
	for _, c := range slices.Concat(answer.Now, answer.Then) {
		if c.Node == "" {
			d.must(0, "DB_HOST="+d.machines[0]+"\n"+c.Run)
			continue
		}
		for host := range strings.SplitSeq(roles.Replace(c.Node), ", ") {
			require.NotContains(d, d.asRoot(host, c.Run, 0), "non-Primary")
		}
	}
}
