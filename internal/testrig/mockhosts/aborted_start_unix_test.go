//go:build unix

package mockhosts

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/fixtures"
)

// abortingUnit is the unit of a host with the file "aborts". Its server joins, erases its position and aborts, and the unit
// restarts unless it is held. A start without a position gets an SST, which deletes the file "marker".
const abortingUnit = `hold=$HOST/systemd/mariadb.service.d/zz-lastwrite-hold.conf
case "$1 $3" in "show ActiveState") [ ! -f "$HOST/aborted" ] || exec echo ActiveState=failed ;; esac
if [ "$1" = start ] && [ -f "$HOST/aborts" ]; then
	[ ! -f "$hold" ] || [ -f "$HOST/run/started-by-recover.sh" ] || exit 1
	sh "$HOST/aborts"
	abort "$HOST"
	exit 1
fi
`

// abort takes the directory of the mocked host.
const abort = `abort() {
	! grep -q '^uuid: *00000000' "$DATA/grastate.dat" || rm -f "$DATA/marker"
	sed -i 's/^uuid:.*/uuid: 00000000-0000-0000-0000-000000000000/; s/^seqno:.*/seqno: -1/' "$DATA/grastate.dat"
	grep -qsx Restart=no "$1/systemd/mariadb.service.d/zz-lastwrite-hold.conf" || rm -f "$DATA/marker"
	rm -f "$1/unit"
	: >"$1/aborted"
}
`

const misspelledOption = "unknown variable 'max_conections=500'"

// abortsAfter lets the start of a node abort once a condition holds.
func (s sshSite) abortsAfter(name, condition string) *scriptHost {
	s.program("journalctl", `echo "WSREP: gcomm: connected"; [ ! -f "$HOST/aborted" ] || printf '[ERROR] %s\n' "`+misspelledOption+`" Aborting one two three`)
	s.program("systemctl", abort+abortingUnit+hostPrograms()["systemctl"])

	broken := s.host(name)
	broken.do(`: >"$DATA/marker"; echo 'until ` + condition + `; do (command -p sleep 0.1); done' >"$HOST/aborts"`)
	return broken
}

// assertSpared demands the cause on the last screen, and the node's files also after a start by hand.
func assertSpared(broken *scriptHost, out string) {
	broken.Helper()
	lines := strings.Split(out, "\n")
	assert.Contains(broken, strings.Join(lines[max(0, len(lines)-24):], "\n"), misspelledOption, out)

	assert.Error(broken, broken.sh("systemctl start mariadb"))
	assert.FileExists(broken, filepath.Join(broken.data, "marker"), out)
}

func TestAMemberThatAbortsInAJointStartKeepsItsFiles(t *testing.T) {
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		broken := s.abortsAfter("node2", `[ -e "$HOST/../node3/primary" ]`)
		assertSpared(broken, s.runBeside(4, "--yes"))
	})
}

func TestAJoinerThatAbortsIsNotStartedAgain(t *testing.T) {
	t.Parallel()
	withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
		broken := s.abortsAfter("node2", "true")
		assertSpared(broken, s.runBeside(4, "--yes"))
		s.assertServing("node1 node3")

		assertSpared(broken, s.runBeside(4, "--yes"))
	})
}

// No step stops node2 and node3. They join as soon as the first step has stopped node1.
func TestAWaitingMemberIsHeldBeforeItCanJoin(t *testing.T) {
	t.Parallel()
	text := scriptText(t, filepath.Join(fixtures.Unpack(t, "harms/galera/stop-that-forms-the-cluster"), "incident"))
	text = regexp.MustCompile(`(?m)^(node \d (\w+)) /var/lib/mysql`).ReplaceAllString(text, "$1 "+anyHost+"/$2")

	var nodes []scriptNode
	for name := range strings.FieldsSeq(allNodes) {
		nodes = append(nodes, scriptNode{name, fstest.MapFS{"grastate.dat": {Data: []byte("uuid: 1\nseqno: -1\n")}}})
	}
	withShells(t, []string{"sh"}, text, nodes, func(host func(string) *scriptHost) {
		s := sshSite{withSSH(host("node1")), host}
		for name := range strings.FieldsSeq(allNodes) {
			host(name).do(`echo activating >"$HOST/unit"`)
		}
		broken := s.abortsAfter("node3", "true")
		s.program("uname", `echo "${HOST##*/}"`)
		s.program("systemctl", abort+`[ "$1" != is-active ] || { unit; exit; }
if [ "$1.${HOST##*/}" = kill.node1 ]; then DATA=$DIR/node3 abort "$HOST/../node3"; fi
`+abortingUnit+hostPrograms()["systemctl"])

		assertSpared(broken, s.runBeside(4, append(sshTargets(), "--yes")...))
	})
}

// The inputs of this script show no instance.
func TestTheDirectoryOfAnInstanceIsLeftAlone(t *testing.T) {
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		s.host("node2").do(`mkdir -p "$HOST/systemd/multi-user.target.wants" && cd "$HOST"/systemd/*.wants && touch mariadb@a.service mysql@bootstrap.service`)
		instanceIn := func(dir string) {
			s.program("my_print_defaults", `case $1 in *=.a) echo "--datadir=`+dir+`" ;; *=*) echo "--datadir=$DATA" ;; esac; `+hostPrograms()["my_print_defaults"])
		}

		instanceIn("$DATA")
		assert.Contains(t, s.runBeside(1, "--yes"), "node2 has the instance mariadb@a")
		assert.Empty(t, s.calls())

		instanceIn("/srv/another")
		s.runBeside(0, "--yes")
	})
}
