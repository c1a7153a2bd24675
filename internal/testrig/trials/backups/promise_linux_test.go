//go:build trials

package backups

import (
	"cmp"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// A promiseTrial follows the screens of restore. Its server receives the printed loads.
type promiseTrial struct {
	*loadTrial
	zone   string // of lastwrite
	counts map[string]int

	database string // what the operator types for a dump that names none
}

const smallServer = "--innodb-buffer-pool-size=32M --loose-innodb-log-file-size=8M --loose-debug-no-sync"

var errNoRestore = errors.New("restore prints no way")

func newPromiseTrial(t *testing.T, zone string) *promiseTrial {
	p := &promiseTrial{loadTrial: newLoadTrial(t), zone: zone, counts: map[string]int{}}
	p.stop(t)
	p.options = append(append(p.options, "--skip-log-bin", "--event-scheduler=OFF"), strings.Fields(smallServer)...)
	p.start(t)
	p.stop(t)
	mustShell(t, `cp -a "$1/data" "$1/empty"`, p.dir)
	p.start(t)

	t.Cleanup(func() {
		for _, what := range slices.Sorted(maps.Keys(p.counts)) {
			t.Logf("%4d %s", p.counts[what], what)
		}
	})
	return p
}

// typed runs a line of a screen unchanged. Its clients reach only the server of the trial.
func (l *loadTrial) typed(t *testing.T, zone, line string) (output string, isOK bool) {
	const programs = `lastwrite() { TZ=%s %s "$@"; }; mariadb() { command $client "$@"; }; mysql() { mariadb "$@"; }
myloader() { command myloader --defaults-file=/dev/null --user=root --socket=%s "$@"; }
PATH=%s$PATH; %s`
	return l.sh(t, programs, zone, l.programs["result"], l.path("s"), prose.If(l.isMySQL(), "%s:", filepath.Dir(l.client)), line)
}

// renew also forgets the accounts and the system tables that a load has replaced.
func (p *promiseTrial) renew(t *testing.T) {
	p.stop(t)
	mustShell(t, `rm -r "$1/data" && cp -a "$1/empty" "$1/data"`, p.dir)
	p.start(t)
}

func (p *promiseTrial) dropDatabases(t *testing.T) {
	names, err := column(p.db, "SELECT "+quotedColumn("schema_name")+" FROM information_schema.schemata WHERE schema_name"+ownDatabases)
	require.NoError(t, err)
	for _, name := range names {
		p.run(t, "SET foreign_key_checks = 0; DROP DATABASE "+name)
	}
}

var (
	printedLoad   = regexp.MustCompile(`(?m)^lastwrite (?:dump .* \| (?:mariadb|mysql).*|restore .* -o (load\.sh))$`)
	printedScript = regexp.MustCompile(`(?m)^(lastwrite restore .*) -o recover\.sh$`)
)

// restore does what the screen says, and returns what ask says about the result. The rehearsal stands for recover.sh, whose code it runs.
func (p *promiseTrial) restore(t *testing.T, paths []string, ask func(*sql.DB) error) error {
	page, _ := p.typed(t, p.zone, "lastwrite restore "+quotedWords(paths))
	if script := printedScript.FindStringSubmatch(page); script != nil {
		return p.rehearse(t, script[1], ask)
	}

	load := printedLoad.FindStringSubmatch(page)
	if load == nil {
		return fmt.Errorf("%w: %s", errNoRestore, page[:min(len(page), 500)])
	}

	defer p.dropDatabases(t)
	if command, hasPlaceholder := strings.CutSuffix(load[0], " DATABASE"); hasPlaceholder {
		p.run(t, "CREATE DATABASE `"+p.database+"`")
		load[0] = command + " " + quotedWords([]string{p.database})
	}

	line := "cd " + quotedWords([]string{t.TempDir()}) + " && " + load[0] + prose.If(load[1] != "", " && sh %s $login", load[1])
	if out, isOK := p.typed(t, p.zone, line); !isOK {
		return fmt.Errorf("%s fails: %s", load[0], tail(out))
	}
	return ask(p.db)
}

func (p *promiseTrial) rehearse(t *testing.T, command string, ask func(*sql.DB) error) error {
	script := filepath.Join(t.TempDir(), "rehearse.sh")
	out, isOK := p.typed(t, p.zone, fmt.Sprintf("%s --rehearse -o %s && sh %[2]s --keep --dir %s -- %s", command, script, p.dir, smallServer))
	kept := keptRehearsal.FindStringSubmatch(out)
	if kept != nil {
		defer mustShell(t, kept[2])
	}
	if !isOK || kept == nil {
		return fmt.Errorf("the rehearsal fails: %s", tail(out))
	}

	db := connect(t, kept[1][strings.LastIndexByte(kept[1], ' ')+1:])
	defer db.Close()
	return ask(db)
}

func quotedWords(words []string) string {
	return strings.Join(lists.Map(words, func(word string) string { return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'" }), " ")
}

func describeRestore(err error) string {
	if errors.Is(err, errNoRestore) {
		return "no restore is printed"
	}
	return prose.Either(err == nil, "restores", "does not restore")
}

// TestPromiseOfSites compares the nightly check of each folder with its printed restore, which must give the state of the last due run,
// or with archived logs that of the last night.
func TestPromiseOfSites(t *testing.T) {
	if *siteCount == 0 {
		t.Skip("this trial ages sites on real servers; it needs -sites and -loads mariadbd")
	}
	t.Logf("seed %d", *seed)
	p := newPromiseTrial(t, zoneOfSites)

	for number := range *siteCount {
		t.Run(fmt.Sprintf("%02d", number), func(t *testing.T) {
			s, planned := drawSite(t, rand.New(rand.NewPCG(*seed, uint64(number))), number, 6)
			for _, f := range planned {
				f.twin, f.later = nil, nil
			}
			s.dir = scratch(t)
			s.live(planned)

			for i, f := range planned {
				p.judgeFolder(t, f, filepath.Join(s.dir, fmt.Sprintf("%02d-%02d-%s", number, i, f.name)))
			}
		})
	}
}

func (p *promiseTrial) judgeFolder(t *testing.T, f *siteFolder, root string) {
	f.write(root)
	defer os.RemoveAll(root)

	night := f.lastRun(f.last)
	if f.archivesLogs {
		night = f.last
	}
	status, screen := f.verify(p.programs["result"], root)
	err := p.restore(t, []string{root}, func(db *sql.DB) error { return compareContent(db, f.site.contents[night]) })

	outcome := prose.Either(status == 0, "OK, ", "FAILED, ") + describeRestore(err)
	why := cmp.Or(string(f.cause), f.describe(nil))
	p.counts[outcome]++
	t.Logf("%s: %s: %s", filepath.Base(root), outcome, why)
	if (status == 0) == (err == nil) && (f.cause != "" || err == nil) {
		return
	}

	// An alarm can be right beside a working restore: the logs make up for a dead job, or a log before the newest backup is lost.
	p.counts[outcome+": "+why]++
	t.Logf("%v\n%s", err, screen[:min(len(screen), 700)])
	if status == 0 {
		t.Errorf("%s passes the check, but its printed restore does not give the source", filepath.Base(root))
		keep(t, root, filepath.Base(root))
	}
}
