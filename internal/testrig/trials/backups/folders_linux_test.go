//go:build trials

package backups

import (
	"flag"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var folders = flag.Int("folders", 0, "number of healthy backup folders to verify, and of those with a broken or missing newest backup")

// TestFolders lays real backups out as jobs do, and runs the manual's cron line on each folder, before and after one job fails.
func TestFolders(t *testing.T) {
	if *folders == 0 {
		t.Skip("needs -folders")
	}
	t.Logf("seed %d", *seed)
	p := newPool(t, *seed)
	counts := map[string]int{}
	for number := range *folders {
		random := rand.New(rand.NewPCG(*seed, uint64(number)))
		root := p.dir + "/folder"
		jobs := p.drawFolder(random, root)
		expect := func(want int, what string) {
			failOn := "warning"
			if slices.ContainsFunc(jobs, func(j *job) bool { return j.chain != nil }) { // the load drops tables between the runs
				failOn = "error"
			}
			args := []string{"verify", "--deep", "--max-age", "26h", "--fail-on", failOn, root, "--latest"}
			status, output := lastwrite(args[:len(args)-number%4/3]...)
			counts[what]++
			if !assert.Equal(t, want, status, "folder %d, %s\n%s", number, what, output) {
				keep(t, root, fmt.Sprintf("folder-%d-%d", number, want))
			}
		}
		expect(0, "healthy")
		expect(1, oneOf(random, jobs...).fail())
		require.NoError(t, os.RemoveAll(root))
	}
	t.Log(counts)
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

// A job writes the backups of one server.
type job struct {
	*pool
	random *rand.Rand
	layout string // of its paths, with DATE and KIND
	dates  string // a layout of time, with AGE and HASH
	form   form
	suffix string
	chain  []*run // nil for dumps
	paths  []string
}

func (p *pool) drawFolder(random *rand.Rand, root string) (jobs []*job) {
	layout := oneOf(random, "HOST/KIND-DATE", "HOST-KIND-DATE", "DATE/HOST", "HOST/DATE/KIND", "daily/HOST/HOST_DATE")
	dates := oneOf(random, time.DateOnly, "20060102", "2006-01-02_15h04m", "2006-01-02.Monday", "2006-01-02-HASH",
		"060102", "02012006", "02-01-06", "02Jan2006", "02.01.2006_15.04", "run.AGE", "HASH")
	for _, host := range random.Perm(4)[:1+random.IntN(3)] {
		j := &job{pool: p, random: random, layout: root + "/" + strings.ReplaceAll(layout, "HOST", fmt.Sprintf("db%d", host)), dates: dates}
		switch {
		case host < len(p.chains):
			j.writeChain(host)
		case host == 3 && p.hasMydumper && random.IntN(2) == 0:
			j.link(p.dir+"/mydumper", j.path("dump", 0))
		default:
			j.writeDumps()
		}
		j.addLeftovers(root)
		jobs = append(jobs, j)
	}
	return jobs
}

func (j *job) path(kind string, daysAgo int) string {
	hash := fmt.Sprintf("%08x", crc32.ChecksumIEEE(fmt.Append(nil, *seed, j.layout, daysAgo)))
	run := strings.NewReplacer("AGE", fmt.Sprint(daysAgo), "HASH", hash).Replace(time.Now().AddDate(0, 0, -daysAgo).Format(j.dates))
	name := strings.NewReplacer("KIND", kind, "DATE", run).Replace(j.layout) + j.suffix
	require.NoError(j.t, os.MkdirAll(filepath.Dir(name), 0o755))
	return name
}

func (j *job) link(from, to string) {
	mustShell(j.t, `cp -al "$1" "$2"`, from, to)
	j.paths = append(j.paths, to)
}

func (j *job) writeChain(host int) {
	j.form = oneOf(j.random, forms()...)
	j.suffix = j.form.suffix
	if host == 0 && j.random.IntN(3) == 0 { // the nodes take turns
		other := *j
		other.layout = strings.ReplaceAll(j.layout, "db0", "db9")
		j.linkAged(j.otherFull, other.path("full", 4), 4)
	}
	j.linkChain(j.chains[host][:1+j.random.IntN(3)])
}

func (j *job) linkChain(chain []*run) {
	j.chain = chain
	for i, r := range chain {
		j.link(j.inForm(r, j.form), j.path([]string{"full", "inc"}[min(i, 1)], len(chain)-1-i))
	}
}

func dayOf(daysAgo int) string { return time.Now().AddDate(0, 0, -daysAgo).Format(time.DateOnly) }

// linkAged adds a backup whose record has an earlier date.
func (j *job) linkAged(r *run, to string, daysAgo int) {
	aged := &run{dir: fmt.Sprintf("%s-aged%d", r.dir, daysAgo)}
	mustShell(j.t, `test -d "$2" || { cp -al "$1" "$2" && sed -i "s/_time = ....-..-../_time = $3/" "$2"/*_info; }`, r.dir, aged.dir, dayOf(daysAgo))
	j.link(j.inForm(aged, j.form), to)
	mustShell(j.t, `test -d "$1" || touch -d "$2 days ago" "$1"`, to, fmt.Sprint(daysAgo))
}

func (j *job) writeDumps() {
	j.suffix = oneOf(j.random, ".sql", ".sql.gz", ".tar.gz")
	file := oneOf(j.random, j.dumpFile("sound", j.random.IntN(len(soundDumps))), j.dumpFile("other", j.random.IntN(len(otherDumps))))
	for _, daysAgo := range []int{3, 0} {
		j.paths = append(j.paths, j.path("dump", daysAgo))
		j.writeDump(file, j.newest(), daysAgo)
	}
}

func (j *job) newest() string { return j.paths[len(j.paths)-1] }

// writeDump dates a dump, and stores it in the job's form. A tarball also has the files of a site.
func (j *job) writeDump(file, to string, daysAgo int) {
	const script = `dated() { LC_ALL=C sed -E "s/^(-- (Dump completed on )?)[0-9-]{10} /\1$3 /" "$1"; }
case $2 in
*.tar.gz)
	d=$(mktemp -d); mkdir -p "$d/mysql" "$d/home/public_html/sql/updates"; dated "$@" > "$d/mysql/shop.sql"; cd "$d/home/public_html"
	echo '<?php' > index.php; echo '# none' > sql/updates/3.9.0-2018-05-02.sql; echo damaged > sql/plugin.zip; head -c 3000 "$1" > sql/updates/install.sql
	touch -d "$4 days ago" "$d/mysql/shop.sql"; tar -C "$d" -cf - . | gzip -1; rm -r "$d";;
*.gz) dated "$@" | gzip -1;;
*) dated "$@";;
esac > "$2"; touch -d "$4 days ago" "$2"`
	mustShell(j.t, script, file, to, dayOf(daysAgo), fmt.Sprint(daysAgo))
}

func (j *job) addLeftovers(root string) {
	for _, script := range []string{
		`echo done > "$1.log"`,
		`mkdir -p "$2/lost+found"; touch "$2/.DS_Store" "$2/backup.lock"`,
		`test -d "$1" || sha256sum "$1" > "$1.sha256"`,
		`test -d "$1" || head -c 9000 "$1" > "$1.tmp"`,
		`test -d "$1" || head -c 9000 "$1" > "$(dirname "$1")/.$(basename "$1").Xa3kQz"`,
		`test -f "$1" || test -z "$3" || mkdir -p "$3/shop"`, // retention has deleted its files
	} {
		if j.random.IntN(3) == 0 {
			mustShell(j.t, script, j.newest(), root, j.expiredPath())
		}
	}
}

// expiredPath returns the path of a run that retention has deleted, "" if its name would have no date.
func (j *job) expiredPath() string {
	if !strings.HasPrefix(j.dates, "2006") {
		return ""
	}
	return j.path("full", 20)
}

// fail breaks or removes the newest backup, and names the fault.
func (j *job) fail() string {
	onNewest := func(script string) func() { return func() { mustShell(j.t, script, j.newest()) } }
	removeAll := func() { mustShell(j.t, `rm -r "$@"`, j.paths...) }
	onNewest(`rm -f "$1.sha256"`)()
	faults := map[string]func(){}
	if j.suffix != "" {
		faults["truncated"] = onNewest(`head -c $(($(wc -c < "$1") / 2)) "$1" > "$1.x"; mv "$1.x" "$1"`)
		faults["other checksum"] = onNewest(`echo "$(echo | sha256sum | cut -c1-64)  $(basename "$1")" > "$1.sha256"`)
	}
	switch {
	case j.chain != nil:
		faults["job stopped"] = func() { removeAll(); j.linkAged(j.chain[0], j.path("full", 3), 3) }
		if j.killed.isKilled && len(j.chain) > 1 {
			faults["killed"] = func() { onNewest(`rm -r "$1"`)(); j.link(j.inForm(j.killed, j.form), j.newest()) }
		}
		if j.afterSST != nil {
			faults["increment after an SST"] = func() { removeAll(); j.linkChain(j.afterSST) }
		}
		if j.suffix == "" {
			faults["no table file"] = onNewest(`rm "$1"/shop/orders.ibd*`)
		}
	case j.suffix == "":
		faults["mydumper unfinished"] = onNewest(`mv "$1/metadata" "$1/metadata.partial"`)
		faults["mydumper truncated"] = onNewest(`f=$(ls -S "$1"/*.sql* | head -1); head -c 500 "$f" > "$1/x"; mv "$1/x" "$f"`)
	default:
		faults["job stopped"] = onNewest(`rm "$1"`)
		for i := range brokenDumps {
			faults[fmt.Sprintf("broken dump %d", i)] = func() { j.writeDump(j.dumpFile("broken", i), j.newest(), 0) }
		}
		if j.random.IntN(4) == 0 {
			j.writeDump(j.dumpFile("lost", 0), j.paths[0], 3)
			j.writeDump(j.dumpFile("lost", 1), j.newest(), 0)
			return "lost database"
		}
	}
	name := oneOf(j.random, slices.Sorted(maps.Keys(faults))...)
	faults[name]()
	return name
}
