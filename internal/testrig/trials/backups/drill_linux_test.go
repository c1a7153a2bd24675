package backups

import (
	"context"
	"database/sql"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

var (
	drills = flag.Int("drills", 0, "number of restores on test hosts")
	suites = flag.String("suites", "bullseye,bookworm,trixie", "the Debian releases that the drills take in turn")
)

// A drill is one service that is backed up, damaged and restored.
type drill struct {
	scenario
	*source
	hosts  []*testhost.Host
	folder string // of the backups, on this machine
}

// TestDrill analyzes backups on this machine, and types the printed steps on test hosts.
func TestDrill(t *testing.T) {
	if *drills == 0 {
		t.Skip("set -drills")
	}
	t.Logf("seed %d", *seed)
	releases := strings.Split(*suites, ",")
	deadline := time.Now().Add(*duration)
	for number := 0; number < *drills && time.Now().Before(deadline); number++ {
		random := rand.New(rand.NewPCG(*seed, uint64(100+number)))
		s := drawScenario(random, releases[number%len(releases)])
		t.Run(fmt.Sprintf("%02d %s", number, s), func(t *testing.T) {
			d := &drill{scenario: s, hosts: s.install(t), folder: scratch(t), source: &source{t: t, random: rand.New(rand.NewPCG(*seed, uint64(number)))}}
			defer func() {
				if t.Failed() {
					keep(t, d.folder, fmt.Sprintf("%d-drill%d", *seed, number))
				}
			}()
			d.run(random)
			t.Log("restored")
		})
	}
}

func (d *drill) connectTo(h *testhost.Host) *sql.DB {
	db := connect(d.t, h.Path("/run/mysqld/mysqld.sock"))
	d.t.Cleanup(func() { db.Close() })
	return db
}

func (d *drill) run(random *rand.Rand) {
	t := d.t
	d.db = d.connectTo(d.hosts[0])
	require.NoError(t, d.commit(schema+"CREATE TABLE bulk (id INT PRIMARY KEY, body TEXT); INSERT INTO bulk SELECT seq, REPEAT(MD5(seq), 125) FROM seq_1_to_2000"))
	for _, h := range d.hosts[1:] {
		mustRun(t, h, "systemctl start mariadb")
	}
	d.takeBackups(random)
	want, until := d.writeOn()
	d.fetchBackups(random)
	require.NoError(t, d.db.Close())
	present, late := d.fail(random)

	before := d.fingerprint()
	doc := analyzeFolder(t, d.folder, until)
	require.Len(t, doc.Clusters, 1)
	steps := slices.Concat(doc.Clusters[0].Answer.Now, doc.Clusters[0].Answer.Then)
	require.NotEmpty(t, steps)
	if d.isRetried {
		d.failReplay(steps, present)
	}
	for _, step := range steps {
		d.typeStep(step, present)
	}
	d.assertRows(present, want)
	d.assertStepsRefuse(steps, present[0])

	d.db = d.connectTo(present[len(present)-1])
	require.NoError(t, d.commit(strings.Repeat("INSERT INTO shop.orders (amount) VALUES (1);", 40))) // past the seqno of a late node
	for _, h := range late {
		require.NoError(t, h.Boot(t.Context()))
		mustRun(t, h, "systemctl start mariadb")
		mustRun(t, h, typed(steps[len(steps)-1]))
	}
	d.assertRows(d.hosts, d.now())
	require.Equal(t, before, d.fingerprint(), "the backup has changed")
}

func (d *drill) now() state { return d.states[len(d.states)-1] }

func (d *drill) writeSome(count int) {
	for range count {
		require.NoError(d.t, d.commit(d.nextChange()))
	}
}

func (d *drill) takeBackups(random *rand.Rand) {
	h := d.hosts[0]
	mustRun(d.t, h, "mkdir -p /backup /lsn")
	if d.isDump {
		d.writeSome(3)
		position := map[bool]string{true: " --master-data=2 --gtid"}[d.hasLogs()]
		mustRun(d.t, h, "set -o pipefail; mariadb-dump --all-databases --single-transaction"+position+pick(random, " > /backup/all.sql", " | gzip -1 > /backup/all.sql.gz"))
		return
	}
	base := ""
	for i := range 1 + random.IntN(3) {
		d.writeSome(3)
		form := pick(random, "--target-dir=$to", "--stream=xbstream | gzip -1 > $to.xb.gz", "--target-dir=$to && tar -cf $to.tar -C $to . && rm -r $to")
		mustRun(d.t, h, fmt.Sprintf("set -o pipefail; to=/backup/night%d; mariadb-backup --backup --user=root --extra-lsndir=/lsn/%[1]d %s %s", i, base, form))
		base = fmt.Sprintf("--incremental-basedir=/lsn/%d", i)
	}
}

// writeOn ends with a mistake. It returns the state that the restore must reach, and the value of --until for it.
func (d *drill) writeOn() (want state, until string) {
	backedUp := d.now()
	d.writeSome(4)
	require.NoError(d.t, d.commit("UPDATE bulk SET body = REVERSE(body)")) // exceeds the default max_allowed_packet
	require.NoError(d.t, d.commit("FLUSH LOCAL BINARY LOGS; CREATE USER clerk; GRANT SELECT ON shop.* TO clerk; ALTER TABLE docs ADD tag INT DEFAULT 7"))
	d.writeSome(4)
	previous := strings.Split(d.now().gtid, ",")
	require.NoError(d.t, d.commit("DELETE FROM bulk WHERE id > 100"))
	want = d.now()
	switch d.until {
	case "gtid":
		until = slices.DeleteFunc(strings.Split(want.gtid, ","), func(gtid string) bool { return slices.Contains(previous, gtid) })[0]
	case "seqno":
		until = fmt.Sprint(want.seqno)
	case "time":
		until = want.time.UTC().Format(time.RFC3339)
		time.Sleep(time.Second)
	}
	require.NoError(d.t, d.commit("DELETE FROM orders WHERE id > 20; FLUSH LOCAL BINARY LOGS"))
	if !d.hasLogs() {
		return backedUp, ""
	}
	if until == "" {
		want = d.now()
		require.NoError(d.t, d.commit("DELETE FROM docs")) // in no archived log
	}
	return want, until
}

// fetchBackups moves the backups and the closed logs to this machine, and may treat them as a USB stick on macOS does.
func (d *drill) fetchBackups(random *rand.Rand) {
	h := d.hosts[0]
	if d.hasLogs() {
		mustRun(d.t, h, `mkdir /backup/logs && cp $(ls "$(mariadb -NBe 'SELECT @@log_bin_basename')".0* | grep -v idx | head -n -1) /backup/logs`+
			pick(random, "", " && gzip -1 /backup/logs/*"))
	}
	mustShell(d.t, `cp -r "$1"/. "$2" && rm -r "$1"`, h.Path("/backup"), d.folder)
	if random.IntN(3) == 0 {
		mustShell(d.t, `find "$1" -type d -name shop -exec sh -c 'echo x | tee "$1/._orders.frm" > "$1/._orders.ibd"' sh {} ';' && chmod -R 777 "$1"`, d.folder)
	}
}

// fail returns the hosts that take part in the restore, the first node first, and those that are forgotten.
func (d *drill) fail(random *rand.Rand) (present, late []*testhost.Host) {
	present = slices.Clone(d.hosts)
	random.Shuffle(len(present), func(i, j int) { present[i], present[j] = present[j], present[i] })
	switch {
	case d.others == "crashed":
		require.NoError(d.t, testhost.Each(present, (*testhost.Host).PowerOff))
		require.NoError(d.t, testhost.Each(present, func(h *testhost.Host) error { return h.Boot(d.t.Context()) }))
	case d.others == "late" && len(present) > 1:
		require.NoError(d.t, present[2].PowerOff())
		return present[:2], present[2:]
	}
	return present, nil
}

func typed(step analyze.Command) string { return recovery.Pasted(step) }

func (d *drill) typeStep(step analyze.Command, present []*testhost.Host) {
	require.Empty(d.t, step.Task())
	if step.Node == "" { // no network leads to the hosts, so ssh and scp reach their files directly
		const remote = `root=$1 DB_HOST=host; ssh() { shift 2; chroot "$root" "$@"; }; scp() { cp -RL "$2" "$root${3#host:}"; }; `
		mustShell(d.t, remote+typed(step), present[0].Path("/"))
		return
	}
	for _, name := range step.Nodes() {
		hosts, isKnown := map[string][]*testhost.Host{"first node": present[:1], "the server": present[:1], "every other node": present[1:]}[name]
		require.True(d.t, isKnown, name)
		for _, h := range hosts {
			mustRun(d.t, h, typed(step))
		}
	}
}

// failReplay makes a statement of the replay fail. No later step may succeed on the first node. It then does what the STOP line says.
func (d *drill) failReplay(steps []analyze.Command, present []*testhost.Host) {
	replay := slices.IndexFunc(steps, func(step analyze.Command) bool { return strings.Contains(step.Run, "--binary-mode") })
	for _, step := range steps[:replay] {
		d.typeStep(step, present)
	}
	mustRun(d.t, present[0], "sed -i '1a DROP TABLE no.such;' /var/lib/mysql.restore-*/replay.sql")
	for _, step := range steps[replay:] {
		if step.Node != "every other node" {
			require.Error(d.t, present[0].Run(d.t.Context(), typed(step)), step.Run)
		}
	}
	for _, h := range present {
		mustRun(d.t, h, "rm -r /var/lib/mysql.restore-*")
	}
}

// assertStepsRefuse pastes the steps that change data again, and looks at the modes and at the kept data.
func (d *drill) assertStepsRefuse(steps []analyze.Command, h *testhost.Host) {
	for _, step := range steps {
		if step.Changes || strings.Contains(step.Run, "replay.sql") {
			require.Error(d.t, h.Run(d.t.Context(), typed(step)), step.Run)
		}
	}
	mustRun(d.t, h, `. /var/lib/mysql.restore-*/paths && ls "$DATA".before-recovery-*/shop/orders.ibd && ! find "$DATA" -name '._*' -o -perm -o=w | grep .`)
}

func (d *drill) assertRows(hosts []*testhost.Host, want state) {
	for _, h := range hosts {
		db := d.connectTo(h)
		require.NoError(d.t, testhost.Retry(d.t.Context(), 20*time.Second, func(context.Context) error { return inspect(db, want) }), h.Name)
	}
}

func (d *drill) fingerprint() string {
	out, err := shell(d.t, `cd "$1" && find . -printf '%p %m %T@\n' -type f -exec cksum {} + | sort | cksum`, d.folder)
	require.NoError(d.t, err, out)
	return out
}
