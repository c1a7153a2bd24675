//go:build trials

package backups

import (
	"context"
	"database/sql"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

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
	hosts    []*testhost.Host
	desk     *testhost.Host // of the operator; it has the backups under the same path as this machine
	backedUp *testhost.Host
	shell    string // runs a script where the backed-up server is, "" for its host
	folder   string // of the backups
}

// TestDrill analyzes backups on this machine, and restores them on test hosts: with recover.sh, or by typing the printed steps.
func TestDrill(t *testing.T) {
	if *drills == 0 {
		t.Skip("set -drills")
	}
	t.Logf("seed %d", *seed)
	releases := strings.Split(*suites, ",")
	deadline := time.Now().Add(*duration)
	for number := 0; number < *drills && time.Now().Before(deadline); number++ {
		random := rand.New(rand.NewPCG(*seed, uint64(100+number)))
		s := drawScenario(random, releases[number%len(releases)], variants[number%len(variants)])
		t.Run(fmt.Sprintf("%02d %s", number, s), func(t *testing.T) {
			d := &drill{scenario: s, folder: scratch(t), source: &source{t: t, random: rand.New(rand.NewPCG(*seed, uint64(number)))}}
			defer func() {
				if t.Failed() {
					keep(t, d.folder, fmt.Sprintf("%d-drill%d", *seed, number))
				}
			}()
			switch {
			case s.isCompose:
				d.runCompose(random)
			case s.isOnOwnHost:
				d.runOnOwnHost(random)
			default:
				d.run(random)
			}
			t.Log("restored")
		})
	}
}

func (d *drill) connectTo(h *testhost.Host) *sql.DB {
	db := connect(d.t, h.Path("/run/mysqld/mysqld.sock"))
	d.t.Cleanup(func() { db.Close() })
	return db
}

const drillSchema = schema + "CREATE TABLE bulk (id INT PRIMARY KEY, body TEXT); INSERT INTO bulk SELECT seq, REPEAT(MD5(seq), 125) FROM seq_1_to_2000"

func (d *drill) run(random *rand.Rand) {
	t := d.t
	d.hosts, d.desk = d.install(t)
	d.backedUp = d.hosts[0]
	d.db = d.connectTo(d.hosts[0])
	require.NoError(t, d.commit(drillSchema))
	if d.isReplica {
		d.startReplica()
	}
	for _, h := range d.hosts[1:] {
		mustRun(t, h, "systemctl start mariadb")
	}
	d.takeBackups(random)
	want, until := d.writeOn()
	d.fetchBackups(random)
	require.NoError(t, d.db.Close())
	present, late := d.fail(random)

	before := d.fingerprint()
	if d.isTyped {
		d.typeSteps(until, present)
	} else {
		d.runScript(until, present, want)
	}
	d.assertRows(present, want)
	mustRun(t, present[0], `. /var/lib/mysql.restore-*/paths && ls "$DATA".before-recovery*/shop/orders.ibd && ! find "$DATA" -name '._*' -o -perm -o=w | grep .`)

	d.db = d.connectTo(present[len(present)-1])
	require.NoError(t, d.commit(strings.Repeat("INSERT INTO shop.orders (amount) VALUES (1);", 40))) // past the seqno of a late node
	for _, h := range late {
		require.NoError(t, h.Boot(t.Context()))
		mustRun(t, h, "systemctl start mariadb")
	}
	d.assertRows(slices.Concat(present, late), d.now())
	require.Equal(t, before, d.fingerprint(), "the backup has changed")
}

func (d *drill) startReplica() {
	d.backedUp = d.hosts[1]
	require.NoError(d.t, d.commit("CREATE USER copier IDENTIFIED BY 'x'; GRANT REPLICATION SLAVE ON *.* TO copier"))
	d.onBackedUp(`mariadb-install-db --skip-test-db --skip-log-bin --user=mysql && systemctl start mariadb && mariadb -e "CHANGE MASTER TO MASTER_HOST='` +
		d.hosts[0].Address + `', MASTER_USER='copier', MASTER_PASSWORD='x', MASTER_USE_GTID=slave_pos; START SLAVE"`)
}

// onBackedUp runs a script on the server that is backed up, once that has all transactions.
func (d *drill) onBackedUp(script string) {
	d.t.Helper()
	if d.isReplica && !strings.Contains(script, "START SLAVE") {
		script = `[ "$(mariadb -NBe "SELECT MASTER_GTID_WAIT('` + d.now().gtid + `', 300)")" = 0 ] && { ` + script + "; }"
	}
	if d.shell != "" {
		script = d.shell + " " + recovery.Quote(script)
	}
	mustRun(d.t, d.backedUp, script)
}

func (d *drill) now() state { return d.states[len(d.states)-1] }

func (d *drill) writeSome(count int) {
	for range count {
		require.NoError(d.t, d.commit(d.nextChange()))
	}
}

func (d *drill) takeBackups(random *rand.Rand) {
	d.onBackedUp("mkdir -p /backup /lsn")
	if d.isDump {
		d.writeSome(3)
		position := map[bool]string{true: " --master-data=2 --gtid"}[d.hasLogs()]
		d.onBackedUp("set -o pipefail; mariadb-dump --all-databases --single-transaction" + position + pick(random, " > /backup/all.sql", " | gzip -1 > /backup/all.sql.gz"))
		return
	}
	base := ""
	for i := range 1 + random.IntN(3) {
		d.writeSome(3)
		form := pick(random, "--target-dir=$to", "--stream=xbstream | gzip -1 > $to.xb.gz", "--target-dir=$to && tar -cf $to.tar -C $to . && rm -r $to")
		d.onBackedUp(fmt.Sprintf("set -o pipefail; to=/backup/night%d; mariadb-backup --backup --user=root --extra-lsndir=/lsn/%[1]d %s %s", i, base, form))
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
	if d.isReplica { // these take the sequence number of the target, and the next one
		d.onBackedUp("mariadb -e 'CREATE USER monitor; GRANT PROCESS ON *.* TO monitor'")
	}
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

// fetchBackups moves the backups and the closed logs to this machine and to the desk, and may treat them as a USB stick on macOS does.
func (d *drill) fetchBackups(random *rand.Rand) {
	if d.isReplica {
		d.onBackedUp("mariadb -e 'FLUSH LOCAL BINARY LOGS'")
	}
	if d.hasLogs() {
		d.onBackedUp(`mkdir /backup/logs && cp $(ls "$(mariadb -NBe 'SELECT @@log_bin_basename')".0* | grep -v idx | head -n -1) /backup/logs` +
			pick(random, "", " && gzip -1 /backup/logs/*"))
	}
	mustShell(d.t, `cp -r "$1"/. "$2" && rm -r "$1"/*`, d.backedUp.Path("/backup"), d.folder)
	if random.IntN(3) == 0 {
		mustShell(d.t, `find "$1" -type d -name shop -exec sh -c 'echo x | tee "$1/._orders.frm" > "$1/._orders.ibd"' sh {} ';' && chmod -R 777 "$1"`, d.folder)
	}
	mustShell(d.t, `cp -a "$1" "$2"`, d.folder, d.desk.Path(d.folder))
	mustRun(d.t, d.desk, "! id ops || chown -R ops "+d.folder)
}

// fail returns the hosts that take part in the restore, the first node first, and those that are forgotten.
func (d *drill) fail(random *rand.Rand) (present, late []*testhost.Host) {
	present = slices.Clone(d.hosts)
	random.Shuffle(len(present), func(i, j int) { present[i], present[j] = present[j], present[i] })
	switch {
	case d.isReplica:
		return []*testhost.Host{d.backedUp}, nil
	case d.others == "crashed":
		require.NoError(d.t, testhost.Each(present, (*testhost.Host).PowerOff))
		require.NoError(d.t, testhost.Each(present, d.boot))
	case d.others == "late" && len(present) > 1:
		require.NoError(d.t, present[2].PowerOff())
		d.awaitStatus(d.connectTo(present[0]), "wsrep_cluster_size 2")
		return present[:2], present[2:]
	}
	return present, nil
}

// boot also makes the desk forget the host's former hardware address.
func (d *drill) boot(h *testhost.Host) error {
	return errors.Join(h.Boot(d.t.Context()), h.Run(d.t.Context(), startSSH), d.desk.Run(d.t.Context(), "ip neighbour flush to "+h.Address))
}

// awaitStatus waits for "VARIABLE VALUE".
func (d *drill) awaitStatus(db *sql.DB, want string) {
	variable, _, _ := strings.Cut(want, " ")
	require.NoError(d.t, testhost.Retry(d.t.Context(), 5*time.Minute, func(context.Context) error {
		if lines, err := column(db, "SHOW STATUS LIKE '"+variable+"'"); !slices.Contains(lines, want) {
			return errors.Join(err, fmt.Errorf("%q instead of %q", lines, want))
		}
		return nil
	}))
}

func (d *drill) assertRows(hosts []*testhost.Host, want state) {
	for _, h := range hosts {
		db := d.connectTo(h)
		require.NoError(d.t, testhost.Retry(d.t.Context(), time.Minute, func(context.Context) error { return inspect(db, want) }), h.Name)
	}
}

func (d *drill) fingerprint() string {
	out, err := shell(d.t, `cd "$1" && find . -printf '%p %m %T@\n' -type f -exec cksum {} + | sort | cksum`, d.desk.Path(d.folder))
	require.NoError(d.t, err, out)
	return out
}
