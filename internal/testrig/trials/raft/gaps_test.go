//go:build trials

package raft

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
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

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/cowsql"
)

var (
	gapCount      = flag.Int("gaps", 0, "number of damages to the log, in each trial of gaps")
	datastoreSize = flag.Int("datastore", 200, "with -gaps: MiB of the Kubernetes datastore")
	released      = flag.String("released", "", "with -gaps: earlier releases, separated by commas, that must never keep more")
)

// damagesOfOneCrash is how many damages are drawn before the server writes and crashes again.
const damagesOfOneCrash = 6

// A ledger has the last acknowledged value of each key, and "" for one that was deleted.
type ledger map[string]string

// lostIn counts the keys whose last acknowledged write a database lacks.
func (l ledger) lostIn(values map[string]string) (lost int) {
	for key, value := range l {
		if values[key] != value {
			lost++
		}
	}
	return lost
}

// A gapServer is a real server or cluster that the trial writes to, damages and repairs.
type gapServer interface {
	home() string       // the directory that is analyzed
	raftDirs() []string // relative to it, one for each member
	query() string      // returns the keys and their values
	kinds() string      // the first letters of keys

	start() (log string, isUp bool)
	stop()
	stopOne() // the last member, if there are several
	kill()
	saveStorage() // what lies outside the database
	resetStorage()
	put(key, value string, exists bool) (stored ledger, err error)
	values(keys ledger) (map[string]string, error)
}

// A gapTrial damages copies of the directory that one crash has left.
type gapTrial struct {
	*testing.T
	*series
	server  gapServer
	random  *rand.Rand
	scratch string
	ledger  ledger
	keys    []string
	member  string // the directory that is being damaged

	gapLength uint64 // of the last damage; 0 if that has removed the snapshots
}

func TestGapsInIncus(t *testing.T) {
	if *gapCount == 0 {
		t.Skip("this trial runs only with -gaps")
	}

	// The lists of Incus take quadratic time, so each server has few damages and stays small.
	const damagesOfOneServer = 2 * damagesOfOneCrash
	runSites(t, (*gapCount-1)/damagesOfOneServer+1, func(uint64) int { return 1 }, func(s *site) {
		count := min(damagesOfOneServer, *gapCount-damagesOfOneServer*int(s.seed-*firstSeed))
		(&gapTrial{T: s.T, series: s.series, server: incusServer{s}, random: s.random, scratch: s.scratch}).run(count)
	})
}

func TestGapsInDemo(t *testing.T) {
	runOnDemo(t, func(s demoServer) gapServer { return s })
}

func TestGapsInDatastore(t *testing.T) {
	runOnDemo(t, func(s demoServer) gapServer { return datastoreServer{s, new(int)} })
}

func TestGapsInCluster(t *testing.T) {
	runOnDemo(t, func(s demoServer) gapServer { return demoCluster{s, s.freeAddresses(3)} })
}

func runOnDemo(t *testing.T, serverOf func(demoServer) gapServer) {
	if *gapCount == 0 {
		t.Skip("this trial runs only with -gaps")
	}
	all := newSeries(t)
	d := newDemo(t, all.program)
	server := serverOf(newDemoServer(d))
	(&gapTrial{T: t, series: all, server: server, random: rand.New(rand.NewPCG(*firstSeed, 3)), scratch: d.dir}).run(*gapCount)
	t.Logf("totals:\n%s", all.summary())
}

func (g *gapTrial) isCluster() bool { return len(g.server.raftDirs()) > 1 }

func (g *gapTrial) isLarge() bool {
	_, isDatastore := g.server.(datastoreServer)
	return isDatastore
}

func (g *gapTrial) run(count int) {
	g.ledger, g.member = ledger{}, g.server.raftDirs()[0]
	g.mustStart()
	if datastore, ok := g.server.(datastoreServer); ok {
		g.ledger = datastore.fill(*datastoreSize << 20)
		g.keys = slices.Sorted(maps.Keys(g.ledger))
	}
	for len(g.namesOf(cowsql.KindSnapshotData)) == 0 {
		g.write(50)
	}
	if g.isLarge() { // a long life drops the entries that have filled it
		g.server.stop()
		snapshots := g.namesOf(cowsql.KindSnapshotData)
		g.removeEntries(1, snapshots[len(snapshots)-1].Index-100)
		g.mustStart()
	}

	for i := 0; i < count && g.hasTime(); i++ {
		if i%damagesOfOneCrash == 0 {
			g.writeAndCrash(i > 0)
		}
		g.returnToCrash()
		o := gapOutcome{story: fmt.Sprintf("%d: %s; %s", i, g.damage(), g.afterwards()), dir: g.path(fmt.Sprint(i, "/server")), ledger: maps.Clone(g.ledger)}
		g.replace(o.dir, g.server.home())
		g.recoverServer(&o)
		if !g.compare(o) || !o.holds {
			postmortem.Keep(g.T, filepath.Dir(o.dir), *keep, fmt.Sprint(strings.ReplaceAll(g.Name(), "/", "-"), "-", i))
		}
		require.NoError(g, os.RemoveAll(o.dir))
	}
	assert.Positive(g, g.totals["repair by rows: gives a result"], "the rival has shown nothing")
}

// A gapOutcome is one damaged directory, and what the real server had after its repair.
type gapOutcome struct {
	story  string
	dir    string
	ledger ledger
	lost   int
	holds  bool // the server has served the result, and the answer was true
}

func (g *gapTrial) path(name string) string { return filepath.Join(g.scratch, name) }

func (g *gapTrial) replace(target, source string) {
	require.NoError(g, os.RemoveAll(target))
	require.NoError(g, os.MkdirAll(filepath.Dir(target), 0o755))
	require.NoError(g, testhost.Copy(g.Context(), source, target))
}

func (g *gapTrial) returnToCrash() {
	g.replace(g.server.home(), g.path("crashed"))
	g.server.resetStorage()
}

func (g *gapTrial) mustStart() {
	log, isUp := g.server.start()
	require.True(g, isUp, log)
}

// write creates keys. Every second write changes or deletes one.
func (g *gapTrial) write(count int) {
	for range count {
		kind := pick(g.random, []byte(g.server.kinds())...)
		key, value := fmt.Sprintf("%c%08x", kind, g.random.Uint32()), fmt.Sprint(g.random.Uint32(), strings.Repeat("x", g.random.IntN(100)))
		if len(g.keys) > 0 && g.random.IntN(2) == 0 {
			key, value = pick(g.random, g.keys...), pick(g.random, value, value, value, "")
		} else {
			g.keys = append(g.keys, key)
		}
		if g.ledger[key] != value {
			stored, err := g.server.put(key, value, g.ledger[key] != "")
			require.NoError(g, err)
			maps.Copy(g.ledger, stored)
		}
	}
}

// writeAndCrash continues the server's life with two clean stops, and saves what a crash then leaves.
func (g *gapTrial) writeAndCrash(isDown bool) {
	if isDown {
		g.returnToCrash()
		g.mustStart()
	}
	g.write(10 + g.random.IntN(40))
	g.server.stop()
	g.replace(g.path("earlier"), g.server.home())

	g.mustStart()
	g.write(40 + g.random.IntN(100))
	g.server.stop()

	// A damage needs closed segments after the newest snapshot.
	for lives := 1 + g.random.IntN(2); lives > 0 || g.entriesAfterSnapshot() < 30; lives-- {
		g.mustStart()
		g.write(10 + g.random.IntN(40))
		if lives <= 1 && g.isCluster() {
			g.writeWithoutLastMember()
		}
		g.server.kill()
	}
	g.replace(g.path("crashed"), g.server.home())
	g.server.saveStorage()
}

// writeWithoutLastMember fills more than one segment of 8 MiB, so that the last member lacks a closed one.
func (g *gapTrial) writeWithoutLastMember() {
	g.server.stopOne()
	for closed := len(g.namesOf(cowsql.KindClosed)); len(g.namesOf(cowsql.KindClosed)) == closed; {
		g.write(20)
	}
	g.write(10 + g.random.IntN(40))
}

// rejectedSegment finds the file in the messages of a start that meets a gap.
var rejectedSegment = regexp.MustCompile(`closed segment (\d{16}-\d{16})(?: is past last snapshot|: first index)`)

// afterwards does what an owner does before asking for help.
func (g *gapTrial) afterwards() string {
	attempt := pick(g.random, "nothing", "a start", "the guide's deletion")
	if g.isCluster() && attempt == "the guide's deletion" { // it is written for one server
		attempt = "nothing"
	}

	g.totals["afterwards: "+attempt]++
	switch attempt {
	case "a start":
		g.server.start()
		g.server.kill()
	case "the guide's deletion":
		g.followGuide()
	}
	return attempt
}

// followGuide deletes each segment that a start rejects, and counts what the server then lacks.
func (g *gapTrial) followGuide() {
	defer g.server.kill()
	for {
		log, isUp := g.server.start()
		rejected := rejectedSegment.FindAllStringSubmatch(log, -1)
		if isUp || len(rejected) == 0 {
			g.gradeGuide(isUp)
			return
		}
		g.server.kill()
		require.NoError(g, os.Remove(g.inRaftDir(rejected[len(rejected)-1][1])))
	}
}

func (g *gapTrial) gradeGuide(isUp bool) {
	g.totals["guide: keys"] += len(g.ledger)
	if isUp {
		if values, err := g.server.values(g.ledger); err == nil {
			g.totals["guide: serves"]++
			g.totals["guide: writes lost where it serves"] += g.ledger.lostIn(values)
			g.totals["guide: loses nothing"] += 1 - min(g.ledger.lostIn(values), 1)
			g.totals["guide: keys kept"] += len(g.ledger) - g.ledger.lostIn(values)
			return
		}
	}
	g.totals["guide: does not start, or cannot read its table"]++
}

// recoverServer carries out the first plan, and asks the real server.
func (g *gapTrial) recoverServer(o *gapOutcome) {
	c, repaired := g.repair(g.program, o.dir)
	o.lost, o.holds = len(o.ledger), true
	if repaired != "" {
		o.lost, o.holds = g.serve(repaired, o.story)
	}

	first := lists.First(c.Plans, func(analyze.Plan) bool { return true })
	g.Logf("%s: lost %d of %d; %s (%s)", o.story, o.lost, len(o.ledger), first.ID, c.Answer.Loses.Text)
	o.holds = assert.False(g, c.Answer.Loses.Kind == analyze.LosesNothing && o.lost > 0, "%s: %s", o.story, c.Answer.Loses.Text) && o.holds
	g.count("this program", c, repaired, o.lost)
	g.totals["keys"] += len(o.ledger)
	if g.gapLength > 0 && g.gapLength <= 10 {
		g.totals["gaps of up to 10 entries"]++
		g.totals["gaps of up to 10 entries without a loss"] += 1 - min(o.lost, 1)
	}
	if c.Answer.Kind == analyze.Choose {
		g.totals["choices"]++
		g.totals["choices whose first option lacks writes"] += min(o.lost, 1)
	}
}

// compare reports whether neither the brute-force search, nor the repair by rows, nor an earlier release keeps more.
func (g *gapTrial) compare(o gapOutcome) bool {
	best, byRows := len(o.ledger), len(o.ledger)
	for _, member := range g.server.raftDirs() {
		bases, segments := readBasesAndSegments(g.T, filepath.Join(o.dir, member), g.isLarge())
		starts := 1
		if !g.isLarge() { // both take minutes for all sequences of a large database
			best, starts = min(best, bestByBruteForce(g.T, bases, segments, g.server.query(), o.ledger)), len(segments)+1
		}
		byRows = min(byRows, lostByRowRepair(g.T, bases, segments, starts, g.server.query(), o.ledger))
	}

	holds := assert.LessOrEqual(g, o.lost, best, "%s: the brute-force search keeps more", o.story)
	g.totals["brute force: writes lost"] += best

	g.totals["repair by rows: gives a result"] += min(len(o.ledger)-byRows, 1)
	byRows = min(byRows, best) // an intact state needs no repair
	holds = assert.LessOrEqual(g, o.lost, byRows, "%s: the repair by rows keeps more", o.story) && holds
	g.totals["repair by rows: writes lost"] += byRows
	g.totals["repair by rows: damages without a loss"] += 1 - min(byRows, 1)

	for program := range strings.FieldsFuncSeq(*released, func(r rune) bool { return r == ',' }) {
		earlier, repaired := g.repair(program, o.dir)
		lost := g.lostInCopies(repaired, o.ledger)
		g.Logf("%s: lost %d, brute force %d, by rows %d, %s %d", o.story, o.lost, best, byRows, filepath.Base(program), lost)
		holds = assert.LessOrEqual(g, o.lost, lost, "%s: %s keeps more", o.story, program) && holds
		g.count(filepath.Base(program), earlier, repaired, lost)
		if lost > best {
			g.totals[filepath.Base(program)+": keeps less than the brute-force search"]++
		}
	}
	return holds
}

func (g *gapTrial) count(program string, c analyze.Cluster, repaired string, lost int) {
	g.totals[program+": writes lost"] += lost
	switch {
	case repaired == "":
		g.totals[program+": no plan"]++
	case c.Answer.Loses.Kind == analyze.LosesNothing && lost > 0:
		g.totals[program+": says falsely that nothing is lost"]++
	case c.Answer.Loses.Kind == analyze.LosesNothing:
		g.totals[program+": says rightly that nothing is lost"]++
	case lost == 0:
		g.totals[program+": loses nothing, with a doubt"]++
	default:
		g.totals[program+": loses writes, and says that it may"]++
	}
}

// repair carries out the first plan of a program, and returns the directory that it gives, "" if there is none.
func (g *gapTrial) repair(program, in string) (c analyze.Cluster, repaired string) {
	out := g.path("OUT")
	text, _ := exec.CommandContext(g.Context(), program, "analyze", in, "-o", "json").Output() // its status is that of the answer
	var report struct{ Clusters []analyze.Cluster }
	require.NoError(g, json.Unmarshal(text, &report))
	require.Len(g, report.Clusters, 1)

	c = report.Clusters[0]
	switch {
	case len(c.Plans) == 0 || c.Plans[0].Base == "":
		return c, ""
	case c.Plans[0].ID == "start" && strings.Contains(c.Plans[0].Title, "A start does not repair that"):
		return c, ""
	case c.Plans[0].ID == "start":
		return c, in
	}
	require.NoError(g, os.RemoveAll(out))
	if text, err := exec.CommandContext(g.Context(), program, "repair", in, "--plan", c.Plans[0].ID, "--out", out).CombinedOutput(); err != nil {
		g.Logf("%s repair: %v\n%s", program, err, text)
		return c, ""
	}
	if g.isCluster() { // each directory has the name of its input
		return c, out
	}

	metadata, err := filepath.Glob(filepath.Join(out, "*", g.member, "metadata*"))
	require.NoError(g, err)
	require.NotEmpty(g, metadata)
	return c, strings.TrimSuffix(filepath.Dir(metadata[0]), strings.TrimSuffix("/"+g.member, "/."))
}

// serve starts the real server on a directory, which then has to be read, take writes, and be read again after a restart.
func (g *gapTrial) serve(dir, story string) (lost int, isServed bool) {
	for _, member := range g.server.raftDirs() {
		g.replace(filepath.Join(g.server.home(), member), filepath.Join(dir, member))
	}
	defer g.server.kill()

	expected := maps.Clone(g.ledger)
	for _, isRestart := range []bool{false, true} {
		log, isUp := g.server.start()
		if !assert.True(g, isUp, "%s: the server does not start: %s", story, log) {
			return len(g.ledger), false
		}
		values, err := g.server.values(g.ledger)
		if lost = max(lost, expected.lostIn(values)); err == nil && !isRestart {
			err = g.use(values, expected)
			g.server.kill()
		}
		if !assert.NoError(g, err, story) {
			return len(g.ledger), false
		}
	}
	g.totals["states that the real server served"]++
	return lost, true
}

// use creates an object of each kind, and changes and deletes some that the server has. Those with wrong values come first.
func (g *gapTrial) use(values map[string]string, expected ledger) error {
	present := lists.Where(g.keys, func(key string) bool { return values[key] != "" })
	wrong := lists.Where(present, func(key string) bool { return values[key] != expected[key] })
	keys := slices.Concat(wrong[:min(len(wrong), 4)], present[max(0, len(present)-4):])
	for _, kind := range slices.Compact([]byte(g.server.kinds())) {
		keys = append(keys, string(kind)+"after")
	}

	for _, key := range lists.Distinct(keys, strings.Clone) {
		for i, value := range []string{"after the repair", ""} {
			stored, err := g.server.put(key, value, values[key] != "" || i > 0)
			if err != nil {
				return err
			}
			if _, isKnown := expected[key]; isKnown {
				maps.Copy(expected, stored)
			}
		}
	}
	return nil
}

// lostInCopies returns the least loss among the repaired directories of the members.
func (g *gapTrial) lostInCopies(dir string, acknowledged ledger) int {
	if !g.isCluster() || dir == "" {
		return g.lostInCopy(dir, acknowledged)
	}
	return slices.Min(lists.Map(g.server.raftDirs(), func(member string) int { return g.lostInCopy(filepath.Join(dir, member), acknowledged) }))
}

// lostInCopy counts the loss in the directory of an earlier release without a server. A malformed database loses all.
func (g *gapTrial) lostInCopy(dir string, acknowledged ledger) int {
	out := g.path("extracted")
	require.NoError(g, os.RemoveAll(out))
	if dir == "" || exec.CommandContext(g.Context(), g.program, "extract", dir, "--out", out).Run() != nil {
		return len(acknowledged)
	}

	files, err := filepath.Glob(filepath.Join(out, "d*"))
	require.NoError(g, err)
	if len(files) == 0 {
		return len(acknowledged)
	}
	values, err := readValues(files[0], g.server.query())
	if err != nil {
		return len(acknowledged)
	}
	return acknowledged.lostIn(values)
}
