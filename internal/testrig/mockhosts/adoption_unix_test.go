//go:build unix

package mockhosts

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures"
)

const joinsByHand = `rm -rf "$HOST/systemd"; start`

// pauseAfterBootstrap ends a run with a serving base, by a full disk on the joiners.
func (s sshSite) pauseAfterBootstrap() {
	s.program("df", `[ "${HOST##*/}" = node1 ] || FREE=100; `+hostPrograms()["df"])
	s.runBeside(1, "--yes")
	s.assertServing("node1")
	s.program("df", hostPrograms()["df"])
}

// In that bootstrap, node3 has yet to run its crash recovery.
func TestAJoinerThatHasJoinedIsDone(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		status, out := s.converse(func(prompt string) {
			if strings.Contains(prompt, "systemctl start") {
				s.host("node3").do(joinsByHand)
			}
		}, "--bootstrap", "node1")

		assert.Zero(t, status, out)
		assert.Equal(t, strings.Repeat(stopped, 3)+"bootstrap\nstart\n", s.calls())
		s.assertServing(allNodes)
	})
}

func TestAJoinerOutsideTheClusterIsNotAdopted(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
		s.pauseAfterBootstrap()
		calls := s.calls()
		s.do(`sed -i 's/looks -lt 30/looks -lt 1/' "$DIR/recover.sh"`)
		reportSizes := func(base, joiner string) {
			s.program("mariadb", "SIZE="+base+`; [ "${HOST##*/}" = node1 ] || SIZE=`+joiner+"\n"+hostPrograms()["mariadb"])
		}

		s.host("node3").do(restarts)
		s.runBeside(1, "--yes")

		s.host("node3").do(`rm "$HOST/unit"; ` + joinsByHand)
		for _, sizes := range [][2]string{{"1", "1"}, {"2", "1"}, {"1", "2"}} {
			reportSizes(sizes[0], sizes[1])
			assert.NotContains(t, s.runBeside(4, "--yes"), "NEVER start", sizes)
		}
		assert.Equal(t, calls, s.calls())
	})
}

func TestAnUnplannedSSTIsRefusedAfterAnAdoption(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
		s.pauseAfterBootstrap()
		s.host("node2").do(joinsByHand)
		s.env = append(s.env, "CACHED_FROM=5000", "REACHES=6000")

		assert.Contains(t, s.runBeside(1, "--yes"), "A new plan sets those files aside first")
		s.assertServing("node1 node2")
	})
}

func TestAJoinerWithDiscardedDataIsNotAdopted(t *testing.T) {
	t.Parallel()
	withSite(t, "node-voted-out-inconsistent", "continue-from-node1", func(s sshSite) {
		status, out := s.converse(func(string) {
			if strings.Contains(s.calls(), "bootstrap") {
				s.host("node3").do(`cp "$HOST/../node1/innodb" "$HOST"; ` + joinsByHand)
			}
		})

		assert.Equal(t, 4, status, out)
		assert.Contains(t, out, "before its files were prepared")
	})
}

func TestASingleHostAsksWhetherItHasJoined(t *testing.T) {
	t.Parallel()
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		three := host("node3")
		three.run(5, "--yes", "--after", "1")
		host("node2").serveAt(700)
		three.do(joinsByHand)

		three.run(4, "--yes")
		three.run(5, "--yes", "--after", "4")

		three.answers = "yes\n\n"
		three.run(0, "--after", "4")
		assert.Equal(t, stopped, three.calls())
	})
}
