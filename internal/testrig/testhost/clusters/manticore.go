package clusters

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

const (
	manticoreClient = "mysql -h127.0.0.1 -P9306 --batch --skip-column-names --unbuffered --skip-reconnect"

	// smallCache keeps copies small. The default is at least 128 MiB.
	smallCache = "'gcache.size=4M' AS options"
)

// Manticore is the replication cluster "posts" of Manticore Search, under the unit of its makers' packages.
type Manticore struct {
	*Cluster
	isChart bool
}

// NewManticore returns a cluster of the searchd in $MANTICORE. With isChart it has the layout of the official Helm
// chart: nodes know each other by name, the binary log lies beside the tables, and a copy has only the data directory.
func NewManticore(isChart bool) *Manticore {
	m := &Manticore{newCluster("bookworm", "manticore", "node", "galera-3", "mariadb-client", "procps"), isChart}
	m.product, m.units = m, "manticore.service"
	m.backup = "var/lib/manticore etc/manticoresearch var/log/manticore $(find dev/shm -name 'mcrpl_*')"
	if isChart {
		m.backup = "--directory=var/lib/manticore ."
	}
	return m
}

func (m *Manticore) nodes() []string { return m.hostNames() }

// provision unpacks $MANTICORE into the root file system. Debian's Galera 3 is the provider, unless it has one.
func (m *Manticore) provision(ctx context.Context, _ []string) error {
	files := os.Getenv("MANTICORE")
	if files == "" {
		return errors.New("$MANTICORE is not set: see docs/dev/test-hosts.md")
	}
	if err := m.Root.Ensure(ctx); err != nil {
		return err
	}
	// Other clusters may be running on this root file system, so files that are up to date are not touched.
	const script = `exec 9>>"$2.lock"; flock 9
		provider=$2/usr/share/manticore/modules/libgalera_manticore.so
		mkdir -p "${provider%/*}"
		[ -e "$provider" ] || [ -L "$provider" ] || ln -s /usr/lib/galera/libgalera_smm.so "$provider"
		cd "$1"
		find . ! -type d | while read -r file; do cmp --silent "$file" "$2/$file" || cp -P --parents --remove-destination "$file" "$2"; done`
	if out, err := exec.CommandContext(ctx, "bash", "-eo", "pipefail", "-c", script, "bash", files, m.Root.Dir).CombinedOutput(); err != nil {
		return fmt.Errorf("installing %s: %w\n%s", files, err, out)
	}
	return nil
}

// address returns the name or IP address by which the other nodes know a host.
func (m *Manticore) address(h *testhost.Host) string {
	if m.isChart {
		return h.Name
	}
	return h.Address
}

func (m *Manticore) configuration(h *testhost.Host, settings []string) string {
	lines := []string{
		"listen = " + m.address(h) + ":9312", "listen = " + m.address(h) + ":9360-9370:replication", "listen = 127.0.0.1:9306:mysql",
		"server_id = " + strings.TrimPrefix(h.Name, m.Prefix), "data_dir = /var/lib/manticore",
		"log = /var/log/manticore/searchd.log", "pid_file = /run/manticore/searchd.pid", "buddy_path =", "telemetry = 0",
	}
	if m.isChart {
		lines = append(lines, "node_address = "+h.Name, "binlog_path = /var/lib/manticore")
	}
	return "searchd {\n    " + strings.Join(append(lines, settings...), "\n    ") + "\n}\n"
}

// Reinstall deletes all data and forms the cluster again, with more lines in the searchd section.
func (m *Manticore) Reinstall(ctx context.Context, settings ...string) error {
	err := testhost.Each(m.Hosts(), func(h *testhost.Host) error {
		return h.Run(ctx, "systemctl kill --signal=KILL manticore; systemctl stop manticore; systemctl reset-failed; "+
			"rm -rf /var/lib/manticore* /var/lib/lastwrite /var/log/manticore /dev/shm/mcrpl_*")
	})
	if err != nil {
		return err
	}
	return m.form(ctx, len(m.Hosts()), settings)
}

// Install starts a server without tables on a host, with more lines in the searchd section.
func (m *Manticore) Install(ctx context.Context, h *testhost.Host, settings ...string) error {
	files := map[string]string{
		"/etc/hosts": m.hostsFile(), "/etc/manticoresearch/manticore.conf": m.configuration(h, settings),
		"/etc/systemd/system/manticore.service.d/crash.conf": "[Service]\nRestartPreventExitStatus=SIGKILL\n", // a killed server stays down
	}
	if err := h.WriteFiles(files); err != nil {
		return err
	}
	return h.Run(ctx, "id manticore || useradd --system --no-create-home manticore",
		"install -d -o manticore -g manticore /var/lib/manticore /var/log/manticore", "systemctl daemon-reload && systemctl start manticore")
}

// JoinStatement returns the statement that makes a server a member of the cluster of a peer.
func (m *Manticore) JoinStatement(peer *testhost.Host) string {
	return fmt.Sprintf("JOIN CLUSTER posts AT '%s:9312' %s", m.address(peer), smallCache)
}

// form leaves a single server without a cluster.
func (m *Manticore) form(ctx context.Context, size int, settings []string) error {
	err := testhost.Each(m.Hosts(), func(h *testhost.Host) error { return m.Install(ctx, h, settings...) })
	if err != nil || size == 1 {
		return err
	}
	statements := "CREATE TABLE writes (successor BIGINT, payload TEXT); CREATE CLUSTER posts " + smallCache + "; ALTER CLUSTER posts ADD writes"
	for _, h := range m.Hosts() {
		if _, err := m.Query(ctx, h, statements); err != nil {
			return err
		}
		statements = m.JoinStatement(m.Host(1))
	}
	if err := m.AwaitSynced(ctx, syncTimeout, m.Hosts()); err != nil {
		return err
	}
	_, err = m.Query(ctx, m.Host(1), "ALTER CLUSTER posts UPDATE nodes")
	return err
}

// Query runs statements on a host's server, up to the first that fails, and returns their output.
func (*Manticore) Query(ctx context.Context, h *testhost.Host, statements string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	var stderr strings.Builder
	cmd := h.Command(ctx, manticoreClient)
	cmd.Stdin, cmd.Stderr = strings.NewReader(statements), &stderr
	out, err := cmd.Output()
	if err != nil {
		err = fmt.Errorf("on %s: %w: %s", h.Name, err, &stderr)
	}
	return string(out), err
}

// Status returns the cluster's status variables on a host, without their prefix. It is empty if the server does not answer.
func (m *Manticore) Status(ctx context.Context, h *testhost.Host) map[string]string {
	out, _ := m.Query(ctx, h, "SHOW STATUS LIKE 'cluster_posts_%'")
	status := map[string]string{}
	for line := range strings.Lines(out) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "\t")
		status[strings.TrimPrefix(name, "cluster_posts_")] = value
	}
	return status
}

// AwaitSynced waits until exactly these hosts form a Primary Component, and have applied the same write sets.
func (m *Manticore) AwaitSynced(ctx context.Context, limit time.Duration, hosts []*testhost.Host) error {
	return testhost.Retry(ctx, limit, func(ctx context.Context) error {
		var want string
		for i, h := range hosts {
			s := m.Status(ctx, h)
			if i == 0 {
				want = fmt.Sprintf("primary synced %d %s", len(hosts), s["last_committed"])
			}
			if got := strings.Join([]string{s["status"], s["node_state"], s["size"], s["last_committed"]}, " "); got != want {
				return fmt.Errorf("%s is %q, not %q", h.Name, got, want)
			}
		}
		return nil
	})
}

func (m *Manticore) write(ctx context.Context, node string) error {
	h, err := m.hostOf(node)
	if err != nil {
		return err
	}
	return m.Ledger.writeSQL(ctx, h, manticoreClient, func(id, previous string) string {
		return fmt.Sprintf("INSERT INTO posts:writes (id, payload) VALUES (%[1]s, '%[3]s'); UPDATE posts:writes SET successor = %[1]s WHERE id = %[2]s; "+
			"SELECT id FROM writes WHERE id = %[1]s;", id, previous, payload(id))
	})
}

// Rows returns the documents of a table on a host, one a line, in the order of their IDs.
func (m *Manticore) Rows(ctx context.Context, h *testhost.Host, table string) (string, error) {
	return m.Query(ctx, h, "SELECT * FROM "+table+" ORDER BY id ASC LIMIT 200000 OPTION max_matches = 200000")
}

// storedWrites fails for a node whose documents differ from those of the first.
func (m *Manticore) storedWrites(ctx context.Context, node string) (ids []string, err error) {
	h, err := m.hostOf(node)
	if err != nil {
		return nil, err
	}
	rows, err := m.Rows(ctx, h, "writes")
	if first, firstErr := m.Rows(ctx, m.Host(1), "writes"); err == nil && firstErr == nil && rows != first {
		return nil, errors.New("its documents differ from those of the first node")
	}
	for row := range strings.Lines(rows) {
		id, _, _ := strings.Cut(row, "\t")
		ids = append(ids, id)
	}
	return ids, err
}

func (m *Manticore) awaitRecovery(ctx context.Context) string {
	if err := m.AwaitSynced(ctx, syncTimeout, m.Hosts()); err != nil {
		return err.Error()
	}
	return "all nodes are primary and synced"
}

// awaitCommand repeats a status check until it prints primary, as the step asks.
func (m *Manticore) awaitCommand(ctx context.Context, h *testhost.Host, command string) error {
	if !strings.Contains(command, "cluster_posts_status") {
		return nil
	}
	return testhost.Retry(ctx, 20*time.Second, func(ctx context.Context) error {
		if status := m.Status(ctx, h)["status"]; status != "primary" {
			return fmt.Errorf("%s is %q", h.Name, status)
		}
		return nil
	})
}

// saveMemory makes the position in shared memory survive the reboot with which Export saves a host.
func (*Manticore) saveMemory(ctx context.Context, h *testhost.Host) error {
	return h.Run(ctx, `mkdir -p /var/shm && find /dev/shm -name 'mcrpl_*' -exec cp -a -t /var/shm {} +`)
}

func (*Manticore) restoreMemory(ctx context.Context, h *testhost.Host) error {
	return h.Run(ctx, `[ ! -d /var/shm ] || find /var/shm -type f -exec mv -t /dev/shm {} +`)
}
