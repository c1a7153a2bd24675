//go:build trials

package deaths

import (
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	ledger "github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/oracle"
)

// The cases of TestScriptSurprises in which the history forks. They end without the writes of one branch.

// forkByHand bootstraps the node that is behind, and clients write to it.
func (s *surprised) forkByHand() {
	var newer []string
	status, out := s.runBesideBootstrap(func() { newer = s.write() })
	s.acceptAnnouncedLoss(s.followScreens(status, out, "--choose", "node3"), "node3", "node1", newer)
}

// lostHostReturnsLater recovers without the newest node. It returns after clients have written, and
// the operator follows the warning: its server stays down until it has been collected.
func (s *surprised) lostHostReturnsLater() {
	other, lost := s.others()
	s.dieInTurn(other, "node1", lost)
	s.run("kill", lost)
	s.plan("--lost " + lost)
	assert.Contains(s, s.must(0, "sh recover.sh --yes"), "if it returns ("+lost+")")
	newer := s.write()
	s.wake(lost)
	s.asRoot(lost, "systemctl disable mariadb", 0)
	s.everywhere("ip neighbour flush all")
	assert.Contains(s, s.collect(), "Your decision")
	screen := s.must(0, "lastwrite plan incident -o recover.sh --choose node1")
	assert.Contains(s, screen, "lastwrite extract")
	enable := regexp.MustCompile(`systemctl enable .*`).FindString(s.must(0, "sh recover.sh --yes"))
	require.NotEmpty(s, enable)
	s.asRoot(lost, enable, 0)
	s.acceptAnnouncedLoss(screen, "node1", lost, newer)
}

// splitBrain leaves two branches that are both down, so the operator has to choose one.
func (s *surprised) splitBrain() {
	kept, discarded := s.others()
	s.run("stop", discarded)
	s.run("load", "2")
	s.run("stop", "node1", kept)
	older := s.acknowledged()
	s.asRoot(discarded, "sed -i 's/^safe_to_bootstrap:.*/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat && galera_new_cluster", 0)
	s.run("load", "2")
	s.run("stop", discarded)
	assert.Contains(s, s.collect(), "Your decision")
	screen := s.must(0, "lastwrite plan incident -o recover.sh --choose "+kept)
	assert.Regexp(s, `Incident summary:\nCluster ".* data of `+kept+`.* min after the last node went down. Final state of `+kept+`.*:\d+\.`,
		s.must(0, "sh recover.sh --yes"))
	s.acceptAnnouncedLoss(screen, kept, discarded, older)
}

func ledgerOfForks() string { return filepath.Join(hostsFolder(), "trixie-galera/acknowledged") }

func (s *surprised) acknowledged() []string {
	text, err := os.ReadFile(ledgerOfForks())
	require.NoError(s, err)
	return strings.Fields(string(text))
}

// write runs the clients, and returns their acknowledged writes.
func (s *surprised) write() []string {
	before := s.acknowledged()
	s.run("load", "2")
	return ledger.Missing(s.acknowledged(), before)
}

// acceptAnnouncedLoss checks that the survivor has the writes of its own branch, that no more others are lost than the screen
// of plan has announced, and that the discarded node has kept its directory. Later checks no longer expect the lost writes.
func (s *surprised) acceptAnnouncedLoss(screen, survivor, discarded string, ofSurvivor []string) {
	announced := regexp.MustCompile(`\n  loses .*?(\d+) transactions`).FindStringSubmatch(screen)
	require.NotNil(s, announced, screen)
	limit, err := strconv.ParseUint(announced[1], 10, 64)
	require.NoError(s, err)
	acknowledged := s.acknowledged()
	missing := ledger.Missing(acknowledged, strings.Fields(s.run("on", survivor, "mariadb -NBe 'SELECT id FROM real_load.writes'")))
	s.Logf("%d acknowledged writes are lost, and %d transactions were announced", len(missing), limit)
	require.NoError(s, oracle.CheckLoss(analyze.Losses{Known: true, Entries: limit, Text: announced[0]}, missing, ofSurvivor))
	s.asRoot(discarded, "ls /var/lib/mysql.before-recovery/ibdata1", 0)
	require.NoError(s, os.WriteFile(ledgerOfForks(), []byte(strings.Join(ledger.Missing(acknowledged, missing), "\n")+"\n"), 0o600))
}

// cutReplay cuts the power of a node that was started for a roll-forward. No client reaches it, and the same script continues.
func (s *surprised) cutReplay() {
	base, other := s.others()
	s.run("stop", other, base)
	s.run("load", "2")
	s.run("stop", "node1")
	s.asRoot("node1", "truncate -s 1M /var/lib/mysql/ibdata1", 0)
	s.plan("")
	s.must(5, `(sed -n 's/^loses=yes/yes/p' recover.sh; printf '\n\n\nq\n') | sh recover.sh --step`)
	s.asRoot(base, "systemctl is-active mariadb && ! mariadb -e 'SELECT 1' && ! ss -ltn | grep :3306", 0)
	s.run("kill", base)
	s.wake(base)
	s.everywhere("ip neighbour flush all")
	_, screen := s.enter("lastwrite collect " + s.targets + " --out incident-2")
	assert.Contains(s, strings.Join(strings.Fields(screen), " "), "Run the same recover.sh again")
	s.must(0, "sh recover.sh --yes")
}
