//go:build trials

package raft

import (
	"fmt"
	"hash/crc32"
	"net/http"
	"path"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"
)

// An incusServer stores each key as an object, with its value in the description and in up to five settings.
type incusServer struct{ *site }

// An incusKind is a kind of objects. The first letter of a key selects it.
type incusKind struct {
	url, table, reference string
	fields                map[string]any
}

var incusKinds = map[byte]incusKind{
	'i': {"/1.0/instances", "instances", "instance", map[string]any{
		"architecture": "x86_64", "source": map[string]string{"type": "none"}, "profiles": []string{"default"},
		"devices": map[string]any{"root": map[string]string{"type": "disk", "path": "/", "pool": "pool"}},
	}},
	'v': {"/1.0/storage-pools/pool/volumes/custom", "storage_volumes", "storage_volume", map[string]any{"content_type": "filesystem"}},
	'p': {"/1.0/profiles", "profiles", "profile", nil},
	'a': {"/1.0/network-acls", "networks_acls", "network_acl", nil},
	'n': {"/1.0/networks", "networks", "network", map[string]any{"type": "macvlan"}},
	'j': {"/1.0/projects", "projects", "project", nil},
}

func (s incusServer) home() string     { return filepath.Clean(s.first.Path(s.cluster.DatabaseDir())) }
func (incusServer) stopOne()           {}
func (incusServer) raftDirs() []string { return []string{"global"} }
func (incusServer) kinds() string      { return "iiivvpppaanj" }

// query gives each instance's snapshot a key too. An object whose settings are of another write than its description is torn.
func (incusServer) query() string {
	selects := []string{"SELECT i.name || '/' || s.name, 'taken' FROM instances_snapshots s JOIN instances i ON i.id = s.instance_id"}
	for letter, k := range incusKinds {
		const text = "SELECT o.name, iif(count(c.id) = length(o.description) %% 5 + 1 AND min(c.value) = o.description AND max(c.value) = o.description, " +
			"o.description, 'torn') FROM %s o LEFT JOIN %[1]s_config c ON c.%s_id = o.id AND c.key LIKE 'user.%%' WHERE o.name LIKE '%c%%' GROUP BY o.id"
		selects = append(selects, fmt.Sprintf(text, k.table, k.reference, letter))
	}
	return strings.Join(selects, " UNION ALL ")
}

func (s incusServer) start() (log string, isUp bool) {
	const script = `systemctl reset-failed; rm -f /var/log/incus/incusd.log; systemctl start --no-block incus.service
		incus admin waitready --timeout=90 >/dev/null 2>&1 & waiter=$!
		while kill -0 $waiter 2>/dev/null; do
			case $(systemctl show -p ExecMainCode --value incus.service) in 0) sleep 0.2 ;; *) kill $waiter; break ;; esac
		done
		wait $waiter && echo up || cat /var/log/incus/incusd.log || true`
	log, err := s.first.Output(s.Context(), script)
	require.NoError(s, err)
	return log, strings.TrimSpace(log) == "up"
}

func (s incusServer) stop() { s.run(stopUnits) }
func (s incusServer) kill() { s.run(killDaemon) }

func (s incusServer) saveStorage() {
	s.run("cd /var/lib/incus && tar -cf /root/storage.tar storage-pools containers containers-snapshots")
}

func (s incusServer) resetStorage() {
	s.run("cd /var/lib/incus && rm -rf storage-pools containers containers-snapshots && tar -xf /root/storage.tar")
}

func (s incusServer) put(key, value string, exists bool) (ledger, error) {
	kind := incusKinds[key[0]]
	config := map[string]string{}
	for i := range len(value)%5 + 1 {
		config[fmt.Sprint("user.setting", i)] = value
	}
	if kind.table == "networks" {
		config["parent"] = "lo"
	}
	object := map[string]any{"name": key, "description": value, "config": config}
	for name, field := range kind.fields {
		object[name] = field
	}

	snapshot := key + "/first"
	hasSnapshot := kind.table == "instances" && crc32.ChecksumIEEE([]byte(key))%2 == 0
	switch own := kind.url + "/" + key; {
	case value == "" && hasSnapshot:
		return ledger{key: "", snapshot: ""}, s.request(http.MethodDelete, own, nil)
	case value == "":
		return ledger{key: ""}, s.request(http.MethodDelete, own, nil)
	case exists:
		return ledger{key: value}, s.replace(own, object)
	}

	if err := s.request(http.MethodPost, kind.url, object); err != nil || !hasSnapshot {
		return ledger{key: value}, err
	}
	return ledger{key: value, snapshot: "taken"}, s.request(http.MethodPost, kind.url+"/"+key+"/snapshots", map[string]string{"name": path.Base(snapshot)})
}

// replace keeps the settings that the server has made.
func (s incusServer) replace(url string, object map[string]any) error {
	var present struct{ Config map[string]string }
	if err := s.cluster.Request(s.Context(), s.first, http.MethodGet, url, nil, &present); err != nil {
		return err
	}
	for name, value := range present.Config {
		if !strings.HasPrefix(name, "user.") {
			object["config"].(map[string]string)[name] = value
		}
	}
	return s.request(http.MethodPut, url, object)
}

// request waits for the operation that the server may begin.
func (s incusServer) request(method, url string, body any) error {
	var operation struct{ ID, Err string }
	if err := s.cluster.Request(s.Context(), s.first, method, url, body, &operation); err != nil || operation.ID == "" {
		return err
	}
	if err := s.cluster.Request(s.Context(), s.first, http.MethodGet, "/1.0/operations/"+operation.ID+"/wait", nil, &operation); err != nil {
		return err
	}
	if operation.Err != "" {
		return fmt.Errorf("%s %s: %s", method, url, operation.Err)
	}
	return nil
}

// values also lets the server list all objects, which reads their settings and devices.
func (s incusServer) values(ledger) (map[string]string, error) {
	for _, kind := range incusKinds {
		if err := s.cluster.Request(s.Context(), s.first, http.MethodGet, kind.url+"?recursion=1", nil, nil); err != nil {
			return nil, err
		}
	}

	rows, err := s.cluster.SQL(s.Context(), s.first, s.query())
	if err != nil {
		return nil, err
	}
	values := map[string]string{}
	for _, row := range rows[0] {
		values[fmt.Sprint(row[0])] = fmt.Sprint(row[1])
	}
	return values, nil
}
