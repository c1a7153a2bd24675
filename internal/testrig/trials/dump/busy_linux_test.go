//go:build trials

package dump

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/build"
	"github.com/lastwrite/lastwrite/internal/testrig/postmortem"
	"github.com/lastwrite/lastwrite/internal/testrig/realserver"
	"github.com/lastwrite/lastwrite/kit/lists"
)

var (
	busyCount  = flag.Int("busy", 0, "how many accidents to make while Django and ActiveRecord write; 0 skips the trial")
	withGalera = flag.Bool("galera", false, "make them on a Galera cluster, with the applications on another node")
)

// A blogMistake is a task of the applications. The operator knows its table, and recognizes its line in the list by a regular expression.
type blogMistake struct{ task, table, line string }

var blogMistakes = []blogMistake{
	{"zero_balances", "accounts", `UPDATE ALL|LARGE UPDATE`},
	{"delete_accounts", "accounts", `DELETE FROM|deleted`},
	{"archive_posts", "posts", "^--shape .*(SET (`posts`.)?`state`|60 updated)"},
	{"truncate_comments", "comments", `TRUNCATE`},
	{"scale_views", "posts", `UPDATE ALL|LARGE UPDATE`},
	{"purge_comments", "comments", `^--shape .*(BETWEEN|LARGE DELETE)`},
	{"import_twice", "posts", `150 inserted|INSERT INTO .*\), \(`},
	{"delete_comments", "comments", `DELETE ALL|LARGE DELETE`},
	{"wrong_plans", "accounts", "SET (`accounts`.)?`plan`|LARGE UPDATE"},
}

// longestStall is how long an application may wait for one write.
const longestStall = 10 * time.Second

// A busyTrial has the servers. The operator uses the first, and the applications the last.
type busyTrial struct {
	*liveTrial
	sockets []string
	dataDir string
}

func newBusyTrial(t *testing.T) *busyTrial {
	if !*withGalera {
		u := newLiveTrial(t)
		return &busyTrial{u, []string{u.source.socket}, filepath.Join(u.dir, "source")}
	}

	settings := map[string]string{"innodb_flush_log_at_trx_commit": "0", "innodb_log_file_size": "32M", "innodb_buffer_pool_size": "128M"}
	cluster := realserver.Available(t).NewCluster(t, 3, realserver.Options{Binlog: true, Settings: settings, Life: 2 * time.Hour})
	require.NoError(t, cluster.Start(t.Context()))
	u := &busyTrial{dataDir: cluster.Nodes[0].Dir, sockets: lists.Map(cluster.Nodes, func(n *realserver.Node) string { return filepath.Join(n.Home, "s") })}
	u.liveTrial = &liveTrial{untilTrial: &untilTrial{T: t, dir: postmortem.TempDir(t), program: build.ProgramOr(t, *program), source: &server{socket: u.sockets[0]}}}
	return u
}

// on returns a function that queries one server, once it has applied all writes.
func (u *busyTrial) on(socket string) func(string) string {
	return func(query string) string {
		out, err := u.client(map[bool]string{true: "SET wsrep_sync_wait = 15; "}[*withGalera]+query, "--socket="+socket, "--skip-column-names")
		require.NoError(u, err, out)
		return out
	}
}

func TestAccidentsWhileApplicationsWrite(t *testing.T) {
	if *busyCount == 0 {
		t.Skip("needs -busy: see docs/dev/trials-dump.md")
	}
	shared := newBusyTrial(t)
	outcomes := map[string]int{}
	for number := range *busyCount {
		// Nine mistakes and two applications give eighteen pairs.
		mistake, victim := blogMistakes[(number+int(*seed))%len(blogMistakes)], number%2
		t.Run(fmt.Sprintf("%02d %s in %s", number, mistake.task, []string{"Django", "ActiveRecord"}[victim]), func(t *testing.T) {
			u := *shared
			u.liveTrial = shared.in(t)
			for _, outcome := range u.accident(number, mistake, victim) {
				outcomes[outcome]++
			}
		})
	}

	for _, outcome := range slices.Sorted(maps.Keys(outcomes)) {
		t.Logf("%5d %s", outcomes[outcome], outcome)
	}
	assert.GreaterOrEqual(t, 10*outcomes["repaired in three commands"], 9**busyCount)
}

func (u *busyTrial) openBlogs(number int) []*blog {
	var blogs []*blog
	for _, program := range [][]string{{"/usr/bin/python3", "testdata/blog.py"}, {"ruby", "testdata/blog.rb"}} {
		b := &blog{T: u.T, program: program, socket: u.sockets[len(u.sockets)-1], database: fmt.Sprint("blog", number, filepath.Ext(program[1])[1:])}
		u.on(b.socket)("CREATE DATABASE " + b.database)
		require.NoError(u, b.run("create"))
		blogs = append(blogs, b)
	}
	return blogs
}

// takeBackup is a physical one for every third accident on a single MariaDB server.
func (u *busyTrial) takeBackup(number int, blogs []*blog) {
	u.sql("FLUSH BINARY LOGS")
	u.shell("rm -rf backup undo; mkdir backup")
	if number%3 == 2 && *mySQLDir == "" && !*withGalera {
		u.shell(`mariadb-backup --no-defaults --backup --user=root --socket="$1" --datadir=source --target-dir=backup/full`, u.sockets[0])
		return
	}
	u.shell(tool("mariadb-dump", "mysqldump")+`-uroot --socket="$1" --single-transaction --master-data=2 --databases "$2" "$3" > backup/blogs.sql`,
		u.sockets[0], blogs[0].database, blogs[1].database)
}

func (u *busyTrial) accident(number int, mistake blogMistake, victim int) (outcomes []string) {
	blogs := u.openBlogs(number)
	var models []blogRows
	for _, b := range blogs {
		models = append(models, readBlog(b.database, u.on(b.socket)))
		b.serve()
		defer b.stop()
	}
	b := blogs[victim]
	b.awaitWrites(5)
	u.takeBackup(number, blogs)
	b.awaitWrites(25)

	// A mistake that collides with a write is rolled back, and made again.
	begun, firstConcurrent := time.Now().UTC(), b.count()
	err := b.run(mistake.task)
	for tries := 0; err != nil && tries < 20 && regexp.MustCompile(`Deadlock|foreign key`).MatchString(err.Error()); tries++ {
		err = b.run(mistake.task)
	}
	require.NoError(u, err)
	firstLater := b.count() + 1 // the write that is under way may have preceded it
	b.awaitWrites(40)

	screens, isLoaded, outcomes := u.repair(b.database, mistake, begun)
	b.awaitWrites(10)
	for _, each := range blogs {
		each.stop()
	}

	withheld := u.withheldRows(screens)
	isRepaired := isLoaded
	for i, each := range blogs {
		g := grader{blog: each, model: models[i], withheld: withheld, firstConcurrent: firstConcurrent, firstLater: firstLater}
		if each != b {
			g.withheld, g.firstLater = nil, 0
		}
		isRepaired = u.grade(g, isLoaded || each != b, screens) && isRepaired
		u.Logf("%s: %d writes, %d errors, longest wait %s", each.database, len(each.writes), len(each.errors), each.longestWait.Round(time.Millisecond))
	}
	u.Logf("%d rows withheld; %s", len(withheld), outcomes)
	for _, each := range blogs {
		u.sql("DROP DATABASE " + each.database)
	}

	if !isRepaired {
		u.Log(screens)
		return append(outcomes, "not repaired")
	}
	if len(withheld) > 0 {
		outcomes = append(outcomes, "with withheld rows")
	}
	return append(outcomes, "repaired in three commands")
}

var (
	groupFlags = regexp.MustCompile(`^(--shape .*?)  `)
	listedAt   = regexp.MustCompile(`^--until (\S+)`)
)

// repair runs the three commands of the guide.
func (u *busyTrial) repair(database string, mistake blogMistake, begun time.Time) (screens string, isLoaded bool, outcomes []string) {
	common := []string{"backup", u.dataDir, "--table", database + "." + mistake.table}
	list, messages, _ := u.lastwrite(slices.Concat([]string{"transactions", "--from", begun.Format(time.TimeOnly)}, common)...)
	screens = list + messages
	lines := lists.Where(strings.Split(list, "\n"), func(line string) bool { return groupFlags.MatchString(line) || listedAt.MatchString(line) })
	at := slices.IndexFunc(lines, regexp.MustCompile(mistake.line).MatchString)
	if at < 0 {
		return screens, false, []string{"not found in the list"}
	}
	if at == 0 {
		outcomes = append(outcomes, "first in the list")
	}

	var selection []string
	if m := listedAt.FindStringSubmatch(lines[at]); m != nil {
		selection = []string{"--from", m[1], "--to", m[1]}
	} else {
		selection = strings.Fields(groupFlags.FindStringSubmatch(lines[at])[1])
	}
	if mistake.task == "delete_accounts" { // Django deletes the children itself
		common = common[:2]
	}
	summary, messages, status := u.lastwrite(slices.Concat([]string{"undo", "--out", "undo"}, common, selection)...)
	screens += summary + messages
	if status > 1 || !strings.Contains(summary, " < undo/undo.sql") {
		return screens, false, append(outcomes, "refused")
	}
	outcomes = append(outcomes, map[bool]string{true: "staged", false: "from row events"}[strings.Contains(summary, "The SQL builds")])

	script, err := os.ReadFile(filepath.Join(u.dir, "undo", "undo.sql"))
	require.NoError(u, err)
	printed, err := u.client(string(script))
	if _, isExit := err.(*exec.ExitError); !isExit {
		require.NoError(u, err)
	}
	return screens + printed, err == nil || strings.Contains(printed, partialLoad), outcomes
}

var withheldTable = regexp.MustCompile(`(?m)^\w+\.(\w+)(?:\t\d+){4}\t(\S+)$`)

// withheldRows returns the rows that the load says it has left.
func (u *busyTrial) withheldRows(screens string) map[rowID]bool {
	rows := map[rowID]bool{}
	for _, m := range withheldTable.FindAllStringSubmatch(screens, -1) {
		for _, id := range strings.Fields(u.sql("SELECT id FROM " + m[2])) {
			rows[rowID{m[1], id}] = true
		}
	}
	return rows
}

// A grader compares a database with the acknowledged writes of its application, applied to the rows from before them.
type grader struct {
	*blog
	model                       blogRows
	withheld                    map[rowID]bool
	firstConcurrent, firstLater int // indexes of writes
}

// grade fails the test for a harm, and reports whether the mistake is reversed. Only a row that the application has also written may be withheld.
func (u *busyTrial) grade(g grader, isLoaded bool, screens string) (isRepaired bool) {
	live := readBlog(g.database, u.on(u.sockets[0]))
	for _, socket := range u.sockets[1:] {
		assert.Equal(u, live, readBlog(g.database, u.on(socket)), "the nodes differ")
	}
	assert.NotRegexp(u, "doesn't exist", strings.Join(g.errors, "\n"))
	assert.Less(u, g.longestWait, longestStall)

	isTouched, later := map[rowID]bool{}, blogRows{}
	for i, effects := range g.writes {
		for _, e := range effects {
			g.model.apply(e)
			isTouched[e.rowID] = isTouched[e.rowID] || i >= g.firstConcurrent
			if post := (rowID{"posts", e.values["post_id"]}); i >= g.firstConcurrent {
				isTouched[post] = true
			}
			if i >= g.firstLater && e.verb == "set" && later[e.rowID] == nil {
				later[e.rowID] = map[string]string{}
			}
			if i >= g.firstLater && e.verb != "add" {
				later.apply(e)
			}
			if i >= g.firstLater && e.verb == "delete" {
				later[e.rowID] = nil
			}
		}
	}
	u.assertLaterWrites(g, later, live, screens)

	isRepaired = true
	for id := range mergeKeys(g.model, live) {
		if maps.Equal(g.model[id], live[id]) {
			continue
		}
		assert.True(u, g.withheld[id] || !isLoaded, "%v is %v instead of %v, and the load does not say so:\n%s", id, live[id], g.model[id], screens)
		isRepaired = isRepaired && g.withheld[id] && isTouched[id]
	}
	return isRepaired
}

func mergeKeys(a, b blogRows) blogRows {
	all := maps.Clone(a)
	maps.Copy(all, b)
	return all
}

// assertLaterWrites allows no exception for withheld rows. A counter may have grown since its insert.
func (u *busyTrial) assertLaterWrites(g grader, later, live blogRows, screens string) {
	for id, values := range later {
		if values == nil {
			assert.Nil(u, live[id], "%v was deleted later:\n%s", id, screens)
		}
		for column, value := range values {
			if !slices.Contains([]string{"balance", "posts_count", "views"}, column) {
				assert.Equal(u, value, live[id][column], "a later write of %v is lost:\n%s", id, screens)
			}
		}
	}

	for id, values := range live {
		for column, parent := range map[string]string{"account_id": "accounts", "post_id": "posts"} {
			if key, refers := values[column]; refers {
				assert.NotNil(u, live[rowID{parent, key}], "%v is an orphan", id)
			}
		}
	}
}
