package collect

import (
	"encoding/json"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/input/containerstart"
)

func TestStartOfAPod(t *testing.T) {
	var set statefulSet
	require.NoError(t, json.Unmarshal([]byte(`{"spec": {"template": {"spec": {
		"volumes": [{"name": "options", "configMap": {"name": "db-options"}}, {"name": "sst", "secret": {}}],
		"containers": [{"name": "mariadb", "args": ["--wsrep-new-cluster"],
			"env": [{"name": "MARIADB_ROOT_PASSWORD", "value": "hunter2"}, {"name": "MARIADB_EXTRA_FLAGS", "valueFrom": {"secretKeyRef": {}}}],
			"volumeMounts": [{"name": "data", "mountPath": "/var/lib/mysql"}, {"name": "sst", "mountPath": "/etc/mysql/mariadb.conf.d"},
				{"name": "options", "mountPath": "/etc/mysql/conf.d/db.cnf", "subPath": "db.cnf"}]}]}}}}`), &set))
	helper := &helperPod{set: &set, model: &set.Spec.Template.Spec}
	helper.resolveStart("db", 1, nil)
	assert.Equal(t, &containerstart.Definition{
		Name: "mariadb", Project: "db", Ordinal: 1, Command: []string{"--wsrep-new-cluster"}, Env: map[string]string{}, HasImageCommand: true, IsPartial: true,
		Mounts: []containerstart.Mount{{Destination: "/etc/mysql/mariadb.conf.d", IsUnread: true}, {Destination: "/etc/mysql/conf.d/db.cnf", ConfigMap: "db-options"}},
	}, helper.start)

	pod, err := json.Marshal(helper.definition("helper", nil))
	require.NoError(t, err)
	assert.Contains(t, string(pod), `"name":"db-options","optional":true`)
	assert.Contains(t, string(pod), `"subPath":"db.cnf"`)
	assert.NotContains(t, string(pod), "mariadb.conf.d")
}

func TestBindMountsAreReadWithoutTheDaemon(t *testing.T) {
	machine := fstest.MapFS{"var/lib/docker/containers/1/config.v2.json": {
		Data: []byte(`{"Name": "/db1", "MountPoints": {"a": {"Type": "bind", "Source": "/srv/db1", "Destination": "/bitnami/mariadb"}}}`),
	}}
	assert.Equal(t, "sudo lastwrite analyze db1=/srv/db1/data", readWithoutDaemon(machine, "/var/lib/docker"))
}
