//go:build trials

package backups

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/phrase"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// enter types a line at the desk, as the operator.
func (d *drill) enter(ctx context.Context, line string) (string, error) {
	out, err := d.desk.Command(ctx, recovery.Line("runuser -l ops -c %s", line)).CombinedOutput()
	return string(out), err
}

func (d *drill) mustEnter(line string) string {
	d.t.Helper()
	out, err := d.enter(d.t.Context(), line)
	require.NoError(d.t, err, "%s\n%s", line, out)
	return out
}

// writeScript plans on this machine, and puts recover.sh into a directory of the desk.
func (d *drill) writeScript(dir string, options ...string) {
	file := filepath.Join(d.t.TempDir(), "recover.sh")
	status, out := lastwrite(append([]string{"plan", d.folder, "-o", file}, options...)...)
	require.Zero(d.t, status, out)
	d.t.Log(out)
	text, err := os.ReadFile(file)
	require.NoError(d.t, err)
	require.NoError(d.t, d.desk.WriteFiles(map[string]string{dir + "/recover.sh": string(text)}))
}

const (
	runScript = "sh recover.sh --yes"
	allDone   = "All steps are done on all hosts."
)

func (d *drill) runScript(until string, present []*testhost.Host, want state) {
	d.writeScript("/home/ops", "--until", until, "--ssh", strings.Join(lists.Map(present, func(h *testhost.Host) string { return h.Name }), ","))
	if d.hasForeignDatabase {
		d.discardForeignDatabase(present)
		return
	}
	if d.interruption != "" {
		d.interruptScript(present[0])
	}
	require.Contains(d.t, d.mustEnter(runScript), allDone)
	if d.isUndone {
		d.assertRows(present, want)
		d.undoScript(present)
		require.Contains(d.t, d.mustEnter(runScript), allDone)
	}
}

// discardForeignDatabase gives the last host a database that the backup lacks. The script must stop for it while all servers still run.
func (d *drill) discardForeignDatabase(present []*testhost.Host) {
	last := present[len(present)-1]
	mustRun(d.t, last, "mariadb -e 'CREATE DATABASE payroll; CREATE TABLE payroll.staff (id INT PRIMARY KEY)'")
	out, err := d.enter(d.t.Context(), runScript)
	require.Error(d.t, err, out)
	require.Regexp(d.t, `(?m) payroll$`, out)
	mustRun(d.t, last, "mariadb -e 'SELECT * FROM payroll.staff'")

	require.Contains(d.t, d.mustEnter(runScript+" --discard payroll"), allDone)
	mustRun(d.t, last, "! mariadb payroll -e 'DO 1'")
}

// interruptScript ends a run as soon as the first node has reached a step.
func (d *drill) interruptScript(first *testhost.Host) {
	marker := recovery.MarkerReplaying
	if d.interruption == powerInPrepare {
		marker = map[bool]string{false: "data", true: recovery.DecodedSQL}[d.isDump]
	}
	ctx, hangUp := context.WithCancel(d.t.Context())
	defer hangUp()
	ended := make(chan string, 1)
	go func() {
		out, _ := d.enter(ctx, runScript) // it is meant to fail
		ended <- out
	}()
	d.awaitMarker(first, marker, ended)
	if d.interruption == terminalInReplay {
		hangUp()
	} else {
		require.NoError(d.t, first.PowerOff())
		require.NoError(d.t, d.boot(first))
	}
	require.NotContains(d.t, <-ended, allDone)
	mustRun(d.t, first, `for i in $(seq 600); do [ -e /proc/"$(cat /var/lib/lastwrite/*/*/busy/process || echo none)"/fd/9 ] || break; sleep 1; done`)
	require.Contains(d.t, d.mustEnter("sh recover.sh --status"), "not done")
}

// awaitMarker fails if the script ends first.
func (d *drill) awaitMarker(h *testhost.Host, marker string, ended <-chan string) {
	for files := []string(nil); len(files) == 0; files, _ = filepath.Glob(h.Path("/var/lib/mysql.restore-*/" + marker)) {
		select {
		case out := <-ended:
			d.t.Fatalf("the script ended before %s was there:\n%s", marker, out)
		case <-time.After(10 * time.Millisecond):
		}
	}
}

// undoScript returns to the old data, which must have the last writes before the restore.
func (d *drill) undoScript(present []*testhost.Host) {
	out, err := d.enter(d.t.Context(), "sh recover.sh undo")
	require.Error(d.t, err, "the servers run:\n%s", out)
	for _, h := range slices.Backward(present) {
		mustRun(d.t, h, "systemctl stop mariadb 'mariadb*.socket'")
	}
	d.mustEnter("sh recover.sh undo")
	start := "systemctl start mariadb"
	if d.isGalera {
		start = `. /var/lib/mysql.restore-*/paths && sed -i 's/bootstrap: 0/bootstrap: 1/' "$STATE/grastate.dat" && galera_new_cluster`
	}
	for _, h := range present {
		mustRun(d.t, h, start)
		start = "systemctl start mariadb"
	}
	if d.others != "crashed" { // otherwise its last writes may not have been flushed
		d.assertRows(present, d.now())
	}
}

// A paste is a block, with the nodes that it is for.
type paste struct {
	analyze.Command
	text string
}

// typeSteps pastes the blocks: at the desk, and over ssh into a shell of sudo.
func (d *drill) typeSteps(until string, present []*testhost.Host) {
	given := analyzeFolder(d.t, d.folder, until).Clusters[0].Answer
	var pastes []paste
	for _, step := range phrase.Sequence(slices.Concat(given.Now, given.Then)) {
		for _, group := range recovery.Blocks(step.Commands) {
			require.Empty(d.t, group[0].Task())
			pastes = append(pastes, paste{group[0], recovery.Pasted(group...)})
		}
	}
	require.NotEmpty(d.t, pastes)
	replay := slices.IndexFunc(pastes, func(p paste) bool { return strings.Contains(p.text, "--binary-mode") })
	if replay >= 0 {
		d.failReplay(pastes, replay, present)
	}
	for i, p := range pastes {
		hosts := present
		if i <= replay { // as its STOP line says
			hosts = present[:1]
		}
		for _, line := range d.linesOf(p, hosts) {
			d.mustEnter(line)
		}
	}
	for _, p := range lists.Where(pastes, func(p paste) bool { return p.Changes || strings.Contains(p.text, recovery.DecodedSQL) }) {
		d.assertFails(p, present)
	}
}

// linesOf returns what the operator types at the desk, for each host of a block.
func (d *drill) linesOf(p paste, present []*testhost.Host) (lines []string) {
	if p.Node == "" {
		return []string{"DB_HOST=" + present[0].Name + "\n" + p.text}
	}
	for _, name := range p.Nodes() {
		hosts, isKnown := map[string][]*testhost.Host{"first node": present[:1], "the server": present[:1], "every other node": present[1:]}[name]
		require.True(d.t, isKnown, name)
		for _, h := range hosts {
			lines = append(lines, recovery.Line("printf '%%s\\n' %s | ssh %s sudo -i", p.text, h.Name))
		}
	}
	return lines
}

func (d *drill) assertFails(p paste, hosts []*testhost.Host) {
	for _, line := range d.linesOf(p, hosts) {
		out, err := d.enter(d.t.Context(), line)
		require.Error(d.t, err, "%s\n%s", p.text, out)
	}
}

// failReplay makes a statement of the replay fail. No later step may succeed on the first node.
func (d *drill) failReplay(pastes []paste, replay int, present []*testhost.Host) {
	for _, p := range pastes[:replay] {
		for _, line := range d.linesOf(p, present) {
			d.mustEnter(line)
		}
	}
	mustRun(d.t, present[0], "sed -i '1a DROP TABLE no.such;' /var/lib/mysql.restore-*/replay.sql")
	for _, p := range pastes[replay:] {
		d.assertFails(p, present[:1])
	}
}
