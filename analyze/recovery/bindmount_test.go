package recovery_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func TestBindMounts(t *testing.T) {
	const docker, podman = "var/lib/docker/containers/1f/config.v2.json", "var/lib/containers/storage/overlay-containers/1f/userdata/config.json"
	mounted := func(destination, fields string) string {
		return `{"MountPoints":{"` + destination + `":{"Destination":"` + destination + `",` + fields + `}}}`
	}
	for name, test := range map[string]struct {
		file, text, data string
		kind             recovery.Kind
	}{
		"Docker":              {docker, mounted("/var/lib/mysql", `"Source":"/srv/db1","Type":"bind","RW":true`), "srv/db1", recovery.Docker},
		"Podman":              {podman, `{"mounts":[{"destination":"/var/lib/mysql","type":"bind","source":"/srv/db1","options":["rbind"]}]}`, "srv/db1", recovery.Podman},
		"another directory":   {docker, mounted("/var/lib/mysql", `"Source":"/srv/db1","Type":"bind","RW":true`), "srv/db10", ""},
		"a read-only mount":   {docker, mounted("/var/lib/mysql", `"Source":"/srv/db1","Type":"bind","RW":false`), "srv/db1", ""},
		"a backup job":        {docker, mounted("/source", `"Source":"/srv/db1","Type":"bind","RW":true`), "srv/db1", ""},
		"an installed server": {docker, mounted("/var/lib/mysql", `"Source":"/var/lib/mysql","Type":"bind","RW":true`), "var/lib/mysql", ""},
		"a truncated file":    {docker, `{"MountPoints":{`, "srv/db1", ""},
	} {
		t.Run(name, func(t *testing.T) {
			host := fstest.MapFS{test.file: {Data: []byte(test.text)}, "usr/sbin/mariadbd": {}}
			kind, source := recovery.Recognise(host, test.data)
			assert.Equal(t, test.kind, kind)
			if test.kind != "" {
				assert.Equal(t, "/srv/db1", source)
				assert.Equal(t, []string{test.file}, recovery.Markers(host, test.data))
				assert.True(t, recovery.IsMarker(test.file))
			}
		})
	}
}

func TestSkippedPods(t *testing.T) {
	skipped := func(dirs ...string) []string {
		var hosts []*recovery.Host
		for _, dir := range dirs {
			hosts = append(hosts, recovery.NewHost(dir, "mariadb", dir, "", ""))
		}
		return recovery.SkippedPods(hosts)
	}
	assert.Equal(t, []string{"db-0", "db-2"}, skipped("data-db-3", "data-db-1"))
	assert.Empty(t, skipped("data-db-0", "data-db-1"))
	assert.Empty(t, skipped("data-db-1", "data-other-2"))
	assert.Empty(t, skipped("db-1", "db-2"))
}
