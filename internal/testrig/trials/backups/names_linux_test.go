//go:build trials

package backups

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

var (
	nameRounds = flag.Int("names", 0, "number of sites with hostile names (default: two, with a fixed seed)")
	nameServer = flag.String("names-server", "mariadbd", "the program of their server: mariadbd, or the path of a mariadbd or a mysqld")
)

// A namesRound is one site, with a second server that receives what lastwrite writes.
type namesRound struct {
	*testing.T
	source, target *plainServer
	site           *hostileSite
	program, dir   string
	outcomes       map[string]int

	statesAt map[string][]string // the source's contents at the end of each transaction
	final    []string

	work        func() // the changes of the day, after the first dump
	hasLateDump bool   // its program has succeeded
}

func nameTrialRounds(t *testing.T) (rounds int, drawn uint64) {
	if *nameRounds > 0 {
		t.Logf("seed %d", *seed)
		return *nameRounds, *seed
	}
	fixtures.FullTier(t)
	fixtures.Program(t, "mariadb-install-db")
	return 2, 1
}

func useProgramsOfNamesServer(t *testing.T) {
	if dir := filepath.Dir(*nameServer); filepath.IsAbs(dir) {
		t.Setenv("PATH", dir+":"+dir+"/../scripts:"+os.Getenv("PATH"))
	}
}

// TestHostileNames takes drawn names and statements through each route from a server's files to a client. The receiving
// server must end with exactly what the source had, or unchanged. In every second round, a statement hides another one.
func TestHostileNames(t *testing.T) {
	rounds, drawn := nameTrialRounds(t)
	useProgramsOfNamesServer(t)
	source := startPlainServer(t, *nameServer, "--log-bin-trust-function-creators")
	target := startPlainServer(t, *nameServer, "--log-bin-trust-function-creators")
	program, outcomes := build.LocalProgramOr(t, *testedProgram), map[string]int{}

	for number := range rounds {
		t.Run(fmt.Sprintf("%02d", number), func(t *testing.T) {
			r := &namesRound{T: t, source: source, target: target, program: program, dir: scratch(t), outcomes: outcomes, statesAt: map[string][]string{}}
			defer keepIfFailed(t, r.dir)
			r.work = func() { r.site.work(number%2 == 1) }
			r.liveADay(rand.New(rand.NewPCG(drawn, uint64(number))))

			r.rehearseLogs()
			r.rehearseDump()
			if r.hasLateDump { // otherwise the input lacks objects of the source
				r.loadDump("dump of a dump", "", "late")
			}
			r.loadFiles()
			r.loadDump("dump --until", "", "sql", "--until", "end")
			r.loadDump("dump --until --table", "plain", "sql", "--until", "end", "--table", "*.plain*")
			r.undo("undo from logs")
			r.undo("undo with a backup", "sql")
			r.site.db.Close()
			r.source.stop(t)
			defer r.source.start(t)
			r.loadDump("dump of the files", "", r.source.path("data"), prose.Either(r.source.isMySQL(), "--format=sql", "--accounts"))
		})
	}
	t.Log(outcomes)
}

// sh runs a script in the round's directory. There, lastwrite is the tested program, and client leads to the socket $1.
func (r *namesRound) sh(script string, args ...string) (status int, output string) {
	prelude := `socket=$1; lastwrite() { "$PROGRAM" "$@"; }; client() { "$CLIENT" --no-defaults -uroot -S "$socket" "$@"; }; `
	run := exec.CommandContext(r.Context(), "sh", slices.Concat([]string{"-c", prelude + script, "sh"}, args)...)
	run.Dir, run.Env = r.dir, append(os.Environ(), "PROGRAM="+r.program, "CLIENT="+r.target.client)
	out, _ := run.CombinedOutput()
	return run.ProcessState.ExitCode(), string(out)
}

func (r *namesRound) mustSh(script string, args ...string) {
	r.Helper()
	status, out := r.sh(script, args...)
	require.Zero(r, status, "%s\n%s", script, out)
}

func (r *namesRound) logPosition() (file, offset string) {
	status, err := column(r.source.db, prose.Either(r.source.isMySQL(), "SHOW BINARY LOG STATUS", "SHOW MASTER STATUS"))
	require.NoError(r, err)
	fields := strings.Fields(status[0])
	return fields[0], fields[1]
}

func (r *namesRound) noteState() {
	file, offset := r.logPosition()
	r.final = contentsOf(r.T, r.source.db)
	r.statesAt[file+":"+offset] = r.final
}

// liveADay leaves two folders with the logs: one with a dump from the middle of the day, and one with an earlier dump of mydumper.
// A third has only a dump from the end of the day.
func (r *namesRound) liveADay(random *rand.Rand) {
	empty(r.T, r.source.db)
	r.source.run(r.T, prose.Either(r.source.isMySQL(), "RESET BINARY LOGS AND GTIDS", "RESET MASTER"))
	r.site = newHostileSite(r.T, r.source.path("s"), random)
	if r.source.isMySQL() && random.IntN(2) == 0 {
		require.True(r, r.site.try("SET binlog_transaction_compression = ON"))
	}

	file, offset := r.logPosition()
	r.mustSh("mkdir sql")
	r.writeFiles("files", "shop", file, offset)

	r.site.afterWrite = r.noteState
	r.site.addObjects()
	dump := prose.Either(r.source.isMySQL(), "mysqldump --no-defaults --source-data=2", "mariadb-dump --no-defaults --master-data=2") +
		` -uroot -S "$1" -A --single-transaction`
	r.mustSh(dump+" > sql/all.sql", r.source.path("s"))
	r.work()
	r.archiveLogs()

	// The dump programs fail at a routine that the server can no longer parse, and that of MySQL at some names of databases.
	status, _ := r.sh("mkdir late && "+dump+" --routines > late/all.sql", r.source.path("s"))
	r.hasLateDump = status == 0
}

// writeFiles leaves a dump of mydumper in a folder, with the first table of a site.
func (r *namesRound) writeFiles(folder, database, log, offset string) {
	r.mustSh(`mkdir -p "$1/dump" && cd "$1/dump" && now=$(date '+%F %T') &&
		printf 'Started dump at: %s\nSHOW MASTER STATUS:\n\tLog: %s\n\tPos: %s\n\nFinished dump at: %s\n' "$now" "$3" "$4" "$now" > metadata &&
		printf 'CREATE DATABASE \140%s\140;\n' "$2" > "$2-schema-create.sql" &&
		echo 'CREATE TABLE orders (id INT PRIMARY KEY, note VARCHAR(99));' > "$2.orders-schema.sql" &&
		echo "INSERT INTO orders VALUES (1, 'a');" > "$2.orders.sql"`, folder, database, log, offset)
}

func (r *namesRound) archiveLogs() {
	r.source.run(r.T, "FLUSH BINARY LOGS")
	r.mustSh(`cp "$1"/bin.*[0-9] sql && cp "$1"/bin.*[0-9] files`, r.source.path("data"))
}

var (
	offeredPoint = regexp.MustCompile(`--until\s+(bin\.\d+:\d+)`)
	keptServer   = regexp.MustCompile(`(?s) -S (\S+)\n.*sh '(.*/end.sh)'`)
)

// rehearseLogs runs the code that decodes and loads in recover.sh and the typed steps too.
func (r *namesRound) rehearseLogs() {
	want, outcome := r.final, "rehearsal: whole"
	verified, _ := r.sh("lastwrite verify sql")
	status, out := r.sh("lastwrite restore sql --rehearse -o rehearse.sh")
	if status != 0 {
		assert.NotZero(r, verified, "verify is silent about a refused replay")
		point := offeredPoint.FindStringSubmatch(out)
		require.NotNil(r, point, out)
		r.mustSh(`lastwrite restore sql --until "$1" --rehearse -o rehearse.sh`, point[1])
		want, outcome = r.statesAt[point[1]], "rehearsal: up to the offered point"
		assert.True(r, r.site.hasHidden, "a needless refusal: %s", out)
	}
	r.runRehearsal(want, outcome)
}

func (r *namesRound) rehearseDump() {
	if status, out := r.sh("rm rehearse.sh; lastwrite restore late --rehearse -o rehearse.sh"); status != 0 {
		assert.True(r, r.site.hasHidden || !r.hasLateDump, "a needless refusal: %s", out)
		r.outcomes["rehearsal of a dump: refused"]++
		return
	}
	r.runRehearsal(r.final, "rehearsal of a dump: whole")
}

func (r *namesRound) runRehearsal(want []string, outcome string) {
	status, out := r.sh("sh rehearse.sh --keep --dir . < /dev/null > rehearsal.log 2>&1; status=$?; cat rehearsal.log; exit $status")
	kept := keptServer.FindStringSubmatch(out)
	if !assert.NotNil(r, kept, out) {
		return
	}
	defer r.mustSh(`sh "$1"`, kept[2])
	db := connect(r.T, kept[1])
	defer db.Close()

	assert.Zero(r, status, out)
	assert.Equal(r, want, contentsOf(r.T, db), outcome)
	r.outcomes[outcome]++
}

// loadFiles replays the logs on the dump of mydumper, in a running server.
func (r *namesRound) loadFiles() {
	want, outcome := r.final, "load.sh: whole"
	if status, out := r.sh("rm -f load.sh; lastwrite restore files -o load.sh"); status != 0 {
		point := offeredPoint.FindStringSubmatch(out)
		require.NotNil(r, point, out)
		r.mustSh(`lastwrite restore files --until "$1" -o load.sh`, point[1])
		want, outcome = r.statesAt[point[1]], "load.sh: up to the offered point"
		assert.True(r, r.site.hasHidden, "a needless refusal: %s", out)
	}

	r.runLoad()
	assert.Equal(r, want, contentsOf(r.T, r.target.db), outcome)
	r.outcomes[outcome]++
}

func (r *namesRound) runLoad() {
	empty(r.T, r.target.db)
	r.target.run(r.T, prose.Either(r.target.isMySQL(), "RESET BINARY LOGS AND GTIDS", "RESET MASTER")) // MySQL would skip the GTIDs of an earlier round
	r.mustSh(`sh load.sh --no-defaults -uroot -S "$1"`, r.target.path("s"))
}

// allowPartial is the option with which the operator accepts a load that lacks something.
const allowPartial = "--init-command='SET @lastwrite_allow_partial = 1'"

// loadDump expects all tables, rows and programs, or a failure that has changed nothing. selected is a part of the names of its tables.
func (r *namesRound) loadDump(route, selected string, args ...string) {
	isExpected := func(line string) bool {
		kind, _, _ := strings.Cut(line, " ")
		if selected != "" {
			return (kind == "row" || kind == "column") && strings.Contains(line, selected)
		}
		return kind != "database" && (kind != "account" || slices.Contains(args, "--accounts")) // a dump has no empty database
	}

	empty(r.T, r.target.db)
	status, out := r.sh(`shift; lastwrite dump "$@" > dump.sql; dumped=$?; client < dump.sql && exit $dumped`, append([]string{r.target.path("s")}, args...)...)
	got := contentsOf(r.T, r.target.db)
	r.outcomes[route+": "+describeLoad(status)]++

	if status == 0 {
		assert.Equal(r, lists.Where(r.final, isExpected), lists.Where(got, isExpected), "%s\n%s", route, out)
	} else {
		assert.Empty(r, got, "%s\n%s", route, out)
		r.sh("client "+allowPartial+" < dump.sql", r.target.path("s"))
		got = contentsOf(r.T, r.target.db)
	}
	assert.Subset(r, r.final, got, "%s\n%s", route, out)
}

func describeLoad(status int) string { return prose.Either(status == 0, "whole", "unchanged") }

// undo reverses the deletion of a row from a table with drawn names.
func (r *namesRound) undo(route string, backup ...string) {
	if len(r.site.tables) == 0 {
		return
	}
	table, before := pick(r.site.random, r.site.tables...), r.final
	file, offset := r.logPosition()
	require.True(r, r.site.try(fmt.Sprintf("DELETE FROM %s WHERE id = %d", table, 1+len(backup))))
	mistaken := r.final
	r.archiveLogs()

	paths := prose.Either(len(backup) > 0, "sql", "sql/bin.*")
	status, out := r.sh(`rm -rf undo; lastwrite undo `+paths+` --at "$2" --out undo; [ -e undo/undo.sql ] && client < undo/undo.sql`, r.source.path("s"), file+":"+offset)
	r.noteState()
	if status != 0 {
		before = mistaken
	}
	assert.Equal(r, before, r.final, "%s\n%s", route, out)
	r.outcomes[route+": "+describeLoad(status)]++
}

// TestHostileNamesInWriteSets does the same for each format of extract, from the cache of a Galera node.
func TestHostileNamesInWriteSets(t *testing.T) {
	rounds, drawn := nameTrialRounds(t)
	target := startPlainServer(t, "mariadbd")
	program, outcomes := build.LocalProgramOr(t, *testedProgram), map[string]int{}

	for number := range rounds {
		t.Run(fmt.Sprintf("%02d", number), func(t *testing.T) {
			node := newNode(t)
			require.NoError(t, node.Bootstrap(t.Context()))
			db := connect(t, socketOf(node))
			defer db.Close()

			r := &namesRound{T: t, target: target, program: program, dir: scratch(t), outcomes: outcomes}
			r.site = newHostileSite(t, socketOf(node), rand.New(rand.NewPCG(drawn, uint64(number))))
			states := [][]string{contentsOf(t, db)}
			r.site.afterWrite = func() { states = append(states, contentsOf(t, db)) }
			status, err := node.Status(t.Context())
			require.NoError(t, err)
			r.site.work(number%2 == 1)
			require.NoError(t, node.Stop(t.Context()))

			for _, format := range []string{"sql", "script", "binlog"} {
				r.replayExtract(format, node.Dir, status.LastCommitted()+1, states)
			}
		})
	}
	t.Log(outcomes)
}

// replayExtract expects the source's last state, or a failure that has changed nothing. A load that the operator then accepts
// as partial ends in one of the states that the source has had.
func (r *namesRound) replayExtract(format, node string, from int64, states [][]string) {
	empty(r.T, r.target.db)
	newHostileSite(r.T, r.target.path("s"), nil)
	load := map[string]string{
		"sql":    "client %s < sql/replay.sql",
		"script": `sh script/replay.sh "$CLIENT" --no-defaults -uroot -S "$1" %s`,
		"binlog": "mariadb-binlog --no-defaults binlog/replay.binlog | client --binary-mode %s",
	}[format]
	status, out := r.sh(`lastwrite extract "$2" --from "$3" --format "$4" --out "$4"; extracted=$?; `+fmt.Sprintf(load, "")+` && exit $extracted`,
		r.target.path("s"), node, fmt.Sprint(from), format)
	r.outcomes[format+": "+describeLoad(status)]++

	if status == 0 {
		assert.Equal(r, states[len(states)-1], contentsOf(r.T, r.target.db), "%s\n%s", format, out)
	} else {
		assert.Equal(r, states[0], contentsOf(r.T, r.target.db), "%s\n%s", format, out)
		status, out = r.sh(fmt.Sprintf(load, allowPartial), r.target.path("s"))
		assert.True(r, status == 0 || format == "binlog", out) // which has no partial form
		assert.Contains(r, states, contentsOf(r.T, r.target.db), "%s\n%s", format, out)
	}

	// Whoever reviews the withheld transactions may load all of them.
	r.sh(`[ ! -e "$2/withheld.binlog" ] || mariadb-binlog --no-defaults "$2/withheld.binlog" | client --binary-mode --force`, r.target.path("s"), format)
	assert.NotContains(r, contentsOf(r.T, r.target.db), `database "mark"`, "withheld.binlog")
}
