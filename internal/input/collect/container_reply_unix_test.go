//go:build unix

package collect

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
)

func TestOnlyAReplyMakesAContainerServe(t *testing.T) {
	for engine, service := range map[string]nodestate.Service{
		`printf 'wsrep_cluster_status\tPrimary\n'`:     nodestate.Serves,
		`printf 'wsrep_cluster_status\tnon-Primary\n'`: nodestate.DoesNotServe,
		`echo 'ERROR 1045' >&2; exit 1`:                nodestate.NotAsked,
	} {
		c := &Container{Running: true}
		c.ask(t.Context(), []string{"/var/lib/mysql"}, "sh", "-c", engine)

		e := nodestate.Evidence{Running: true, Opened: true, Facts: c.Observe(analyze.Host{}).Facts}
		assert.Equal(t, service, e.Service(), engine)
	}
}

func TestContainerReportsItsFlushSettings(t *testing.T) {
	for variables, want := range map[string]map[string]string{
		`printf 'innodb_flush_log_at_trx_commit\t2\nsync_binlog\t0\nother\t1\n'`: {"innodb_flush_log_at_trx_commit": "2", "sync_binlog": "0"},
		`printf 'sync_binlog\tsecret\n'`:                                         {},
		`exit 1`:                                                                 {},
	} {
		c := &Container{Running: true}
		engine := `case "$*" in *VARIABLES*) ` + variables + ` ;; *) printf 'wsrep_cluster_status\tPrimary\n' ;; esac`
		c.ask(t.Context(), []string{"/var/lib/mysql"}, "sh", "-c", engine)

		want["wsrep_cluster_status"] = "Primary"
		assert.Equal(t, &nodestate.Reply{State: nodestate.Serving, Values: want}, c.Reply, variables)
	}
}

func TestContainerReportsItsUptime(t *testing.T) {
	for status, want := range map[string]uint32{`printf 'Uptime\t90\n'`: 90, `printf 'Uptime\t-1\n'`: 0, `exit 1`: 0} {
		c := &Container{Running: true}
		engine := `case "$*" in *Uptime*) ` + status + ` ;; *) printf 'wsrep_cluster_status\tPrimary\n' ;; esac`
		c.ask(t.Context(), []string{"/var/lib/mysql"}, "sh", "-c", engine)

		assert.Equal(t, want, c.Reply.Uptime, status)
	}
}

func TestTheSearchFindsBindMounts(t *testing.T) {
	places := searchPlaces(fstest.MapFS{
		"var/lib/docker/containers/1/config.v2.json": {Data: []byte(`{"MountPoints": {
			"/var/lib/mysql": {"Type": "bind", "Source": "/srv/a", "Destination": "/var/lib/mysql"},
			"/backup": {"Type": "bind", "Source": "/srv/backup", "Destination": "/backup"}}}`)},
		podmanContainers + "/2/userdata/config.json": {Data: []byte(`{"mounts": [{"source": "/srv/b", "destination": "/var/lib/mysql"}]}`)},
		"etc/containers/systemd/db.container":        {Data: []byte("Volume=/srv/c:/var/lib/mysql\n")},
	})
	assert.Subset(t, places, []string{"srv/a", "srv/b", "srv/c"})
	assert.NotContains(t, places, "srv/backup")
}
