//go:build unix

package mockhosts

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
)

func TestARejectedOptionChangesNothing(t *testing.T) {
	t.Parallel()
	withSite(t, "all-killed-under-load", jointStart, func(s sshSite) {
		s.program("systemctl", `[ "$3" != ExecStart ] || exec echo "ExecStart={ path=$DIR/bin/mariadbd }"; `+hostPrograms()["systemctl"])
		s.program("mariadbd", `[ "$2" = --help ] || { `+recoveringServer+`; exit; }
printf 'Default options are read from\n%s\n' `+s.dir+`/my.cnf
[ ! -f `+s.dir+`/my.cnf ] || { echo "[ERROR] mariadbd: `+misspelledOption+`" >&2; exit 7; }`)
		s.do(`echo "!includedir $DIR/hosts" >"$DIR/my.cnf"; printf '[mysqld]\nmax-conections = 500\n' >"$DIR/hosts/typo.cnf"`)

		assert.Contains(t, s.runBeside(1, "--yes"), "max_conections is unknown\n    in "+s.dir+"/hosts/typo.cnf, line 2\n")
		assert.Empty(t, s.calls())
		assert.False(t, s.held())
	})
}

// The connection to node1 ends during its start, and its step goes on until the next run has begun to wait for it.
func TestARunAfterALostConnectionWaitsAndAsksNothing(t *testing.T) {
	fixtures.FullTier(t)
	t.Parallel()
	needsProc(t)
	withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
		s.program("ssh", `case "$*" in *node1*--stage*) [ -e "$DIR/lost" ] || is_cut=yes ;; esac
if [ -n "$is_cut" ] && [ ! -e "$DIR/inner" ]; then
	: >"$DIR/inner"
	{ command -p sleep 20 | { "$0" "$@"; : >"$DIR/ended"; }; } >/dev/null 2>&1 &
	until [ -e "$DIR/lost" ] || [ -e "$DIR/ended" ]; do (command -p sleep 0.1); done
	[ ! -e "$DIR/lost" ] || exit 255
	rm "$DIR/inner" "$DIR/ended"; exit
fi
`+ssh)
		s.program("galera_new_cluster", hostPrograms()["galera_new_cluster"]+`
: >"$DIR/lost"; until [ -e "$DIR/goes-on" ] || [ ! -d "$DIR" ]; do (command -p sleep 0.1); done`)

		s.answers = "\n"
		out := s.runBeside(1)
		assert.Contains(t, out, "The connection to node1 was lost")
		assert.Contains(t, out, "run the same command again")

		// A run removes this file when it begins to wait.
		s.do(`beat=$(echo "$KEEP"/*/*/busy/remote); beat=${beat%/*}/beat; : >"$beat"
{ while [ -e "$beat" ]; do (command -p sleep 0.1); done; (command -p sleep 5); : >"$DIR/goes-on"; } >/dev/null 2>&1 &`)
		s.answers = ""
		out = s.runBeside(0)
		assert.Contains(t, out, "the step of the last run is still running")
		assert.NotContains(t, out, "node1: stop the service")
		assert.Contains(t, out, "node2: done")
		s.assertServing(allNodes)
		assert.Equal(t, 1, strings.Count(s.calls(), "bootstrap"))
	})
}

// abandonedRecovery leaves the notes of an unfinished script, whose directory a later recovery has renamed, and a directory of typed steps.
const abandonedRecovery = `notes=$KEEP/0123abcd/2 old=$DATA.before-recovery
mkdir -p "$notes/3" "$old/shop" "$old/mysql" "$old-typed" "$DATA/shop" "$DATA-other.before-recovery"
touch "$old/shop/gone.frm" "$old/shop/gone.ibd" "$old/shop/orders#P#p0.ibd" "$old/mysql/host.frm" "$DATA/shop/orders.frm" "$DATA/view.before-recovery-5"
printf '%s\n' "data $DATA" "aside $old" >"$notes/record"
echo '2020-01-01 00:00:00  started' >"$notes/log"
ls -di "$old" "$DATA/view.before-recovery-5" | sed 's/^ *//' >"$notes/3/1.originals"
mv "$old" "$old-1700000000"`

// withEarlierRecovery runs a test on node2, which has finished its steps after an abandoned recovery.
func withEarlierRecovery(t *testing.T, test func(two *scriptHost, renamed, typed string)) {
	text, nodes := deadScript(t)
	withScript(t, text, nodes, func(host func(string) *scriptHost) {
		two := host("node2")
		two.env = []string{"SIZE=3"}
		two.run(0, "--yes", "--after", "2")
		two.do(abandonedRecovery)
		test(two, two.data+".before-recovery-1700000000", two.data+".before-recovery-typed")
	})
}

func TestCleanupFindsWhatEarlierRecoveriesHaveKept(t *testing.T) {
	t.Parallel()
	withEarlierRecovery(t, func(two *scriptHost, renamed, typed string) {
		assert.Contains(t, two.run(0, "cleanup", "--yes"), "Kept "+renamed)
		assert.DirExists(t, renamed)
		assert.NoDirExists(t, typed)
		assert.NoFileExists(t, two.data+"/view.before-recovery-5")

		two.answers = "yes\n"
		assert.Regexp(t, `ONLY the next directory has: shop.gone\n  \S+\t`+renamed+`\nDelete them\?`, two.run(0, "cleanup"))
		assert.NoDirExists(t, renamed)
		assert.DirExists(t, two.data+"-other.before-recovery")
		two.do(`[ -f "$KEEP/0123abcd/2/cleaned" ] && ! grep aside "$KEEP/0123abcd/2/record"`)
	})
}

func TestCleanupSparesWhatMayBeNeeded(t *testing.T) {
	t.Parallel()
	withEarlierRecovery(t, func(two *scriptHost, renamed, _ string) {
		two.answers = "yes\n"
		for _, test := range []struct {
			change, revert, says string
			status               int
		}{
			{`echo '2999-01-01 00:00:00' >$notes/log`, `echo '2020-01-01 00:00:00' >$notes/log`, "a later script has run", 0},
			{`: >$notes/rows-differ`, `rm $notes/rows-differ`, "different or unreadable", 0},
			{`echo NULL >"$HOST/checksum"`, `rm "$HOST/checksum"`, "has not read all its tables", 1},
			{`ln -s ` + renamed + `/shop "$DATA/linked"`, `rm "$DATA/linked"`, "a link in", 1},
			{`printf ` + renamed + `/shop/gone.ibd >"$DATA/shop/t.isl"`, `rm "$DATA/shop/t.isl"`, "a link in", 1},
		} {
			const notes = `notes=$KEEP/0123abcd/2; `
			two.do(notes + test.change)
			assert.Contains(t, two.run(test.status, "cleanup"), test.says)
			require.DirExists(t, renamed, test.change)
			two.do(notes + test.revert)
		}

		two.holdOpen(filepath.Join(renamed, "shop/gone.ibd"))
		assert.Contains(t, two.run(1, "cleanup"), renamed+" is in use")
		assert.DirExists(t, renamed)
	})
}

func TestCleanupOverSSHListsBeforeItAsks(t *testing.T) {
	t.Parallel()
	withSite(t, "all-killed-under-load", "continue-from-node1", func(s sshSite) {
		assert.Regexp(t, `Incident summary:\n.*\n\nAll steps are done.*Primary, Synced.*\n.* cleanup\n`, s.runBeside(0, "--yes"))
		old, later := s.host("node3").data+".before-recovery-1", s.host("node2").data+".before-recovery-2"
		require.NoError(t, os.Mkdir(old, 0o700))

		s.answers = "\n"
		assert.Regexp(t, `(?s)\t`+old+`\n.*Delete these originals on node1, node2, node3\?`, s.runBeside(5, "cleanup"))
		assert.DirExists(t, old)

		// The first deletion makes a directory that the operator has not seen.
		s.program("rm", `case "$*" in *grastate*) mkdir -p `+later+` ;; esac; PATH=${PATH#*:} exec rm "$@"`)
		s.answers = "yes\n"
		assert.Contains(t, s.runBeside(1, "cleanup"), "the originals of node2 have changed")
		assert.NoDirExists(t, old)
		assert.DirExists(t, later)
	})
}
