//go:build trials

package backups

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/report"
)

var checkRounds = flag.Int("checks", 0, "number of rounds; each draws seven sound folders of every layout, and one with each fault")

// TestPlainCheck runs verify without flags on drawn folders. Real restores decide whether each is sound.
func TestPlainCheck(t *testing.T) {
	if *checkRounds == 0 {
		t.Skip("needs -checks")
	}
	t.Logf("seed %d", *seed)

	// The clocks go back on October 25, and forward on March 29.
	zone, err := time.LoadLocation("Europe/Berlin")
	require.NoError(t, err)
	defer func(local *time.Location) { time.Local = local }(time.Local)
	time.Local = zone
	t.Setenv("TZ", zone.String())

	autumn, spring := time.Date(2026, 10, 12, 0, 0, 0, 0, zone), time.Date(2026, 3, 16, 0, 0, 0, 0, zone)
	lives := []*life{
		(&life{t: t, dir: scratch(t), start: autumn, restsOnWeekends: true, dropDay: 10}).live(true),
		(&life{t: t, dir: scratch(t), start: autumn, restsOnWeekends: true}).live(false),
		(&life{t: t, dir: scratch(t), start: spring, dropDay: 11}).live(false),
	}
	c := &checker{t: t, spare: startPlainServer(t, "mariadbd", "--skip-log-bin"), counts: map[string]int{}, restored: map[string]error{}}

	random := rand.New(rand.NewPCG(*seed, 0))
	for range *checkRounds {
		for _, s := range schemes {
			for _, fault := range append(make([]string, 7), s.faults()...) {
				c.check(drawFolder(random, lives, s, fault, c.spare.path("backup")))
			}
		}
	}
	t.Log(c.counts)
}

type checker struct {
	t        *testing.T
	spare    *plainServer
	counts   map[string]int
	restored map[string]error // the results of physical chains
}

func (c *checker) check(d *drawnFolder) {
	d.write()
	defer os.RemoveAll(d.root)
	now := d.at(d.last, 6+d.random.IntN(17))
	what := fmt.Sprintf("%s, nights %d to %d, %q", d.name, d.first, d.last, d.fault)

	harm := c.restoreAll(d)
	require.Equal(c.t, d.fault != "", harm != nil, "the real restores of %s: %v", what, harm)
	kind, want := "sound", 0
	if harm != nil {
		kind, want = "faulty", 1
	}
	c.counts[kind]++

	status, output := lastwriteAt(now, "verify", d.root)
	if !assert.Equal(c.t, want, status, "%s at %s\n%s", what, now, output) {
		c.counts[kind+", wrong"]++
		keep(c.t, d.root, fmt.Sprintf("check-%d", c.counts["sound"]+c.counts["faulty"]))
	}
	if *controlProgram != "" && (exec.CommandContext(c.t.Context(), *controlProgram, "verify", d.root).Run() == nil) != (harm == nil) {
		c.counts[kind+", control wrong"]++
	}

	c.compareChoices(d, now, what)
}

// restoreAll returns an error unless the newest backup has the state of the last run, and the oldest one with all logs the last state.
func (c *checker) restoreAll(d *drawnFolder) error {
	runs := d.runs()
	newest, want := d.written[len(d.written)-1], d.states[runs[len(runs)-1]]
	if d.isPhysical {
		chain := lists.Map(lists.Where(d.written, func(night int) bool { return night >= newest-newest%7 }), d.mainPath)
		key := fmt.Sprint(chain, d.last, d.fault)
		if _, isKnown := c.restored[key]; !isKnown {
			c.restored[key] = restore(c.t, chain, forms()[0], state{checksums: want})
		}
		return c.restored[key]
	}

	if err := c.load(d.mainPath(newest), nil, want); err != nil || !d.hasLogs {
		return err
	}
	logs, err := filepath.Glob(d.root + "/binlogs/*")
	require.NoError(c.t, err)
	logs = lists.Where(logs, func(name string) bool { return filepath.Base(name) >= d.logOf(d.written[0]) })
	return c.load(d.mainPath(d.written[0]), logs, d.states[d.last])
}

// load uses the server's own programs.
func (c *checker) load(dump string, logs []string, want string) error {
	const script = `S=$1; dump=$2; shift 2; set -e
client() { mariadb --no-defaults --user=root --socket="$S" --binary-mode; }
echo 'DROP DATABASE IF EXISTS shop; DROP DATABASE IF EXISTS trial; CREATE DATABASE trial' | client
gzip -dcf "$dump" > "$S.sql"; client < "$S.sql"
test $# -gt 0 || exit 0
start=$(sed -n 's/.*MASTER_LOG_POS=\([0-9]*\).*/\1/p' "$S.sql" | head -1)
mariadb-binlog --no-defaults --verify-binlog-checksum --skip-gtid-strict-mode --start-position="$start" "$@" > "$S.sql"; client < "$S.sql"`

	if out, err := shell(c.t, script, append([]string{c.spare.path("s"), dump}, logs...)...); err != nil {
		return fmt.Errorf("the load fails: %s", tail(out))
	}
	have, err := checksums(c.spare.db)
	if err == nil && have != want {
		err = fmt.Errorf("the checksums are\n%s\ninstead of\n%s", have, want)
	}
	return err
}

var chosenBackup = regexp.MustCompile(`(?m)^(?:--)? *backup {3,}(\S+)`)

// compareChoices checks that a restore takes the backup which verify names, and none that verify rejects. After a fault it may ask instead.
func (c *checker) compareChoices(d *drawnFolder, now time.Time, what string) {
	_, output := lastwriteAt(now, "verify", "-o", "json", d.root)
	var result verify.Result
	require.NoError(c.t, json.Unmarshal([]byte(output), &result), output)

	named, args := result.Backups.Newest, []string{"restore", d.root}
	if d.isByDatabase {
		named = lists.First(result.Backups.Series, func(s report.Series) bool { return strings.Contains(s.Name, "shop") }).Newest
		args = []string{"dump", "--table", "shop.*", d.root}
	}
	require.NotNil(c.t, named, what)
	entry := lists.First(result.Backups.Entries, func(b report.Backup) bool { return b.Name == named.Backup })
	assert.Equal(c.t, report.BackupGood, entry.Verdict, what)

	status, output := lastwriteAt(now, args...)
	chosen := chosenBackup.FindStringSubmatch(output)
	if chosen == nil {
		c.counts["restore asks"]++
		assert.True(c.t, d.fault != "" && status != 0, "%s: status %d\n%s", what, status, tail(output))
		return
	}
	c.counts["restore chooses"]++
	assert.Equal(c.t, named.Backup, chosen[1], "%s\n%s", what, output[:min(len(output), 1500)])
}
