package clusters

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// Incus is a cluster of Incus or LXD daemons. Each write creates a profile.
type Incus struct {
	*Cluster
	daemon, client, admin string // the name of the unit and of the data directory; command prefixes
}

// NewIncus returns a cluster of Debian 13's Incus.
func NewIncus() *Incus {
	return newDaemons("incus", "incus", "incus admin", "incus-base", "incus-client")
}

// NewBackportedIncus returns a cluster of the Incus in Debian 13's backports.
func NewBackportedIncus() *Incus {
	c := newDaemons("incus", "incus", "incus admin")
	c.Root.Dir += "-backports"
	c.Root.Backports = []string{"incus-base", "incus-client"}
	c.Relocate(c.Dir + "-backports")
	return c
}

// NewLXD returns a cluster of Debian 13's LXD.
func NewLXD() *Incus { return newDaemons("lxd", "lxc", "lxd", "lxd", "lxd-client") }

func newDaemons(daemon, client, admin string, packages ...string) *Incus {
	c := &Incus{Cluster: newCluster("trixie", daemon, "server", packages...), daemon: daemon, client: client, admin: admin}
	c.product, c.units, c.backup = c, daemon+".service "+daemon+".socket", c.DatabaseDir()[1:]
	return c
}

// DatabaseDir returns the directory that holds the daemon's databases.
func (c *Incus) DatabaseDir() string { return "/var/lib/" + c.daemon + "/database" }

func (c *Incus) nodes() []string { return c.hostNames() }

// form takes the option "standalone" for a single daemon without clustering.
func (c *Incus) form(ctx context.Context, _ int, options []string) error {
	hosts := c.Hosts()
	if err := testhost.Each(hosts, func(h *testhost.Host) error { return h.Run(ctx, "systemctl start "+c.serverUnit()) }); err != nil {
		return err
	}
	if slices.Contains(options, "standalone") {
		return nil
	}
	first := hosts[0]
	err := c.preseed(ctx, first, fmt.Sprintf("config:\n  core.https_address: %s:8443\ncluster:\n  enabled: true\n  server_name: %s\n", first.Address, first.Name))
	for i := 1; i < len(hosts) && err == nil; i++ {
		err = c.Join(ctx, hosts[i], first)
	}
	return err
}

// Join adds a host with a running, uninitialized daemon to the cluster of a member.
func (c *Incus) Join(ctx context.Context, h, member *testhost.Host) error {
	token, err := member.Output(ctx, fmt.Sprintf(`added=$(%s cluster add --quiet %s) && echo "$added" | tail -n 1`, c.client, h.Name))
	if err != nil {
		return err
	}
	return c.preseed(ctx, h, fmt.Sprintf("cluster:\n  enabled: true\n  server_address: %s:8443\n  cluster_token: %s\n", h.Address, token))
}

func (c *Incus) preseed(ctx context.Context, h *testhost.Host, yaml string) error {
	return h.Run(ctx, c.admin+" init --preseed <<EOF\n"+yaml+"EOF")
}

// Request calls the REST API of a host's daemon, and decodes the response's metadata into result unless that is nil.
// If the socket unit is listening, the request starts the daemon.
func (c *Incus) Request(ctx context.Context, h *testhost.Host, method, url string, body, result any) error {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	encoded, err := json.Marshal(body)
	if err != nil {
		return err
	}
	request, err := http.NewRequestWithContext(ctx, method, "http://localhost"+url, bytes.NewReader(encoded))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	transport := http.Transport{DisableKeepAlives: true, DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", h.Path("/var/lib/"+c.daemon+"/unix.socket"))
	}}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer := struct {
		Error    string
		Metadata any
	}{Metadata: result}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return err
	}
	if response.StatusCode >= http.StatusBadRequest {
		return fmt.Errorf("%s: %s %s: %s", h.Name, method, url, answer.Error)
	}
	return nil
}

// CreateProfile makes one write through a host, and records it if it is acknowledged.
func (c *Incus) CreateProfile(ctx context.Context, h *testhost.Host) error {
	id := newWriteID()
	profile := map[string]any{"name": id, "description": h.Name, "config": map[string]string{"user.payload": payload(id)}}
	if err := c.Request(ctx, h, http.MethodPost, "/1.0/profiles", profile, nil); err != nil {
		return err
	}
	return c.Ledger.Append(id)
}

func (c *Incus) write(ctx context.Context, node string) error {
	h, err := c.hostOf(node)
	for ; err == nil; pause(ctx, writeInterval) {
		err = c.CreateProfile(ctx, h)
	}
	return err
}

// Profiles returns the names of all profiles, which are the IDs of the writes.
func (c *Incus) Profiles(ctx context.Context, h *testhost.Host) (names []string, err error) {
	err = c.Request(ctx, h, http.MethodGet, "/1.0/profiles", nil, &names)
	for i, url := range names {
		names[i] = path.Base(url)
	}
	return names, err
}

// IsStarted reports whether the daemon's unit is starting or running. It never activates the unit.
func (c *Incus) IsStarted(h *testhost.Host) bool {
	_, err := os.Lstat(h.Path("/run/systemd/units/invocation:" + c.serverUnit()))
	return err == nil
}

func (c *Incus) storedWrites(ctx context.Context, node string) ([]string, error) {
	h, err := c.hostOf(node)
	if err != nil {
		return nil, err
	}
	if !c.IsStarted(h) {
		return nil, fmt.Errorf("%s is not running", c.serverUnit())
	}
	return c.Profiles(ctx, h)
}

// A Member is a row of the cluster's member list.
type Member struct {
	Name   string `json:"server_name"`
	Status string
	Roles  []string
}

// Members returns the member list as a host sees it.
func (c *Incus) Members(ctx context.Context, h *testhost.Host) (members []Member, err error) {
	err = c.Request(ctx, h, http.MethodGet, "/1.0/cluster/members?recursion=1", nil, &members)
	return members, err
}

func (c *Incus) awaitRecovery(ctx context.Context) string {
	var members []Member
	err := testhost.Retry(ctx, 90*time.Second, func(ctx context.Context) (err error) {
		started := slices.DeleteFunc(c.Hosts(), func(h *testhost.Host) bool { return !c.IsStarted(h) })
		if len(started) == 0 {
			return fmt.Errorf("%s runs on no host", c.serverUnit())
		}
		var cluster struct{ Enabled bool }
		if err := c.Request(ctx, started[0], http.MethodGet, "/1.0/cluster", nil, &cluster); err != nil || !cluster.Enabled {
			return err
		}
		if members, err = c.Members(ctx, started[0]); err != nil {
			return err
		}
		for _, h := range started {
			if slices.ContainsFunc(members, func(m Member) bool { return m.Name == h.Name && m.Status != "Online" }) {
				return fmt.Errorf("%s is offline", h.Name)
			}
		}
		return nil
	})
	var lines []string
	for _, m := range members {
		lines = append(lines, fmt.Sprintf("%s is %s %v", m.Name, m.Status, m.Roles))
	}
	if err != nil {
		lines = append(lines, err.Error())
	}
	return strings.Join(lines, "\n")
}

// RecoverFromQuorumLoss is the command that makes a stopped member the only voter.
func (c *Incus) RecoverFromQuorumLoss() string {
	return "echo yes | " + c.admin + " cluster recover-from-quorum-loss"
}

// EditMembers gives the member list of a stopped daemon to "cluster edit", with each match of a sed expression replaced.
func (c *Incus) EditMembers(expression string) string {
	return fmt.Sprintf(`members=$(%[1]s cluster show) && echo "$members" | sed -E '%s' | %[1]s cluster edit`, c.admin, expression)
}

// AwaitOnline waits until the daemons of these hosts answer, and the cluster lists exactly them as online.
func (c *Incus) AwaitOnline(ctx context.Context, hosts []*testhost.Host, timeout time.Duration) error {
	return testhost.Each(hosts, func(h *testhost.Host) error {
		return testhost.Retry(ctx, timeout, func(ctx context.Context) error {
			if !c.IsStarted(h) { // a request would start it
				return fmt.Errorf("%s is not running on %s", c.serverUnit(), h.Name)
			}
			members, err := c.Members(ctx, h)
			online := slices.DeleteFunc(members, func(m Member) bool { return m.Status != "Online" })
			if err == nil && len(online) != len(hosts) {
				return fmt.Errorf("%s sees only these members online: %v", h.Name, online)
			}
			return err
		})
	})
}

// SQL executes statements on the global database, each in a transaction of its own, and returns the rows of each.
// It repeats them if they meet a transaction of the daemon, which /internal/sql does not wait for.
func (c *Incus) SQL(ctx context.Context, h *testhost.Host, statements ...string) (rows [][][]any, err error) {
	var batch struct{ Results []struct{ Rows [][]any } }
	query := map[string]string{"database": "global", "query": strings.Join(statements, ";")}
	for range 30 {
		if err = c.Request(ctx, h, http.MethodPost, "/internal/sql", query, &batch); err == nil || !strings.Contains(err.Error(), "database is locked") {
			break
		}
		pause(ctx, time.Second)
	}
	for _, result := range batch.Results {
		rows = append(rows, result.Rows)
	}
	return rows, err
}

// LengthenLog writes about this many Raft entries.
func (c *Incus) LengthenLog(ctx context.Context, h *testhost.Host, entries int) error {
	const batch = 50
	for done := 0; done < entries; done += batch {
		statements := make([]string, batch)
		for i := range statements {
			statements[i] = fmt.Sprintf("UPDATE profiles SET description = '%d' WHERE name = 'default'", done+i)
		}
		if _, err := c.SQL(ctx, h, statements...); err != nil {
			return err
		}
	}
	return nil
}

// Rows returns every column of the global database by table and rowid, without what the daemons write by themselves,
// and without the members' addresses. The settings of a profile have its name, which is the ID of the write.
func (c *Incus) Rows(ctx context.Context, h *testhost.Host) (map[string]string, error) {
	listed, err := c.SQL(ctx, h, "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT IN ('operations', 'warnings', 'sqlite_sequence')")
	if err != nil || len(listed) != 1 {
		return nil, fmt.Errorf("listing the tables: %d results, %w", len(listed), err)
	}

	var statements []string
	for _, row := range listed[0] {
		columns := map[any]string{
			"nodes":           "name, description, schema, api_extensions, state, arch, failure_domain_id",
			"profiles_config": "*, (SELECT name FROM profiles p WHERE p.id = profile_id)",
		}[row[0]]
		statements = append(statements, fmt.Sprintf("SELECT '%s', rowid, %s FROM %[1]q", row[0], cmp.Or(columns, "*")))
	}
	tables, err := c.SQL(ctx, h, statements...)

	rows := map[string]string{}
	for _, row := range slices.Concat(tables...) {
		rows[fmt.Sprint(row[:2])] = fmt.Sprint(row[2:])
	}
	return rows, err
}
