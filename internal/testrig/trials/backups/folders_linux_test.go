package backups

import (
	"flag"
	"fmt"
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
			args := []string{"verify", "--deep", "--max-age", "26h", root, "--latest"}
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
	dates  string
	form   form
	suffix string
	chain  []*run // nil for dumps
	paths  []string
}

func (p *pool) drawFolder(random *rand.Rand, root string) (jobs []*job) {
	layout := oneOf(random, "HOST/KIND-DATE", "HOST-KIND-DATE", "DATE/HOST", "HOST/DATE/KIND", "daily/HOST/HOST_DATE")
	dates := oneOf(random, time.DateOnly, "20060102", "2006-01-02_15h04m", "2006-01-02.Monday")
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
	name := strings.NewReplacer("KIND", kind, "DATE", time.Now().AddDate(0, 0, -daysAgo).Format(j.dates)).Replace(j.layout) + j.suffix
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
}

func (j *job) writeDumps() {
	j.suffix = oneOf(j.random, ".sql", ".sql.gz")
	file := j.dumpFile("sound", j.random.IntN(len(soundDumps)))
	for _, daysAgo := range []int{3, 0} {
		j.paths = append(j.paths, j.path("dump", daysAgo))
		j.writeDump(file, daysAgo)
	}
}

func (j *job) newest() string { return j.paths[len(j.paths)-1] }

func (j *job) writeDump(file string, daysAgo int) {
	const script = `LC_ALL=C sed "s/^-- Dump completed on ........../-- Dump completed on $3/" "$1" | case $2 in *.gz) gzip -1;; *) cat;; esac > "$2"`
	mustShell(j.t, script, file, j.newest(), dayOf(daysAgo))
}

func (j *job) addLeftovers(root string) {
	for _, script := range []string{
		`echo done > "$1.log"`,
		`mkdir -p "$2/lost+found"; touch "$2/.DS_Store" "$2/backup.lock"`,
		`test -d "$1" || sha256sum "$1" > "$1.sha256"`,
		`test -d "$1" || head -c 9000 "$1" > "$1.tmp"`,
		`test -d "$1" || head -c 9000 "$1" > "$(dirname "$1")/.$(basename "$1").Xa3kQz"`,
		`test -f "$1" || mkdir -p "$3/shop"`, // retention has deleted its files
	} {
		if j.random.IntN(3) == 0 {
			mustShell(j.t, script, j.newest(), root, j.path("full", 20))
		}
	}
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
			faults[fmt.Sprintf("broken dump %d", i)] = func() { j.writeDump(j.dumpFile("broken", i), 0) }
		}
	}
	name := oneOf(j.random, slices.Sorted(maps.Keys(faults))...)
	faults[name]()
	return name
}
