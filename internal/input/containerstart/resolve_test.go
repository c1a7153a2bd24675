package containerstart

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/kit/lists"
)

func filesOf(texts ...string) fstest.MapFS {
	files := fstest.MapFS{}
	for i := 0; i < len(texts); i += 2 {
		files[texts[i]] = &fstest.MapFile{Data: []byte(texts[i+1]), Mode: 0o644}
	}
	return files
}

func officialImage(texts ...string) fstest.MapFS {
	return filesOf(append([]string{
		"usr/local/bin/docker-entrypoint.sh", `exec "$@"`, "etc/mysql/my.cnf", "!includedir /etc/mysql/conf.d/\n", "etc/mysql/conf.d/README", "",
	}, texts...)...)
}

func bitnamiImage(texts ...string) fstest.MapFS {
	const options = "[galera]\nwsrep_provider=/lib/galera.so\nwsrep_cluster_address=gcomm://\n!include " + bitnamiConf + "/bitnami/my_custom.cnf\n"
	return filesOf(append([]string{bitnamiScripts[1:] + "/run.sh", "", bitnamiConf[1:] + "/my.cnf", options}, texts...)...)
}

func official(arguments string) []string { return strings.Fields("docker-entrypoint.sh " + arguments) }

var bitnami = []string{bitnamiScripts + "/entrypoint.sh", bitnamiScripts + "/run.sh"}

func TestBootstraps(t *testing.T) {
	const (
		members   = nodestate.BitnamiAddress + "=gcomm://a,b"
		emptyFile = "[mysqld]\nwsrep_cluster_address = gcomm://\n"
		mounted   = "etc/mysql/conf.d/galera.cnf"
		chart     = "ID=${POD##*-}\nif [[ \"$ID\" -eq \"1\" ]]; then\n export " + nodestate.BitnamiBootstrap + "=yes\nfi\nexec " + bitnamiScripts + "/run.sh"
	)
	mounts := []Mount{{Destination: "/etc/mysql/conf.d", HostPath: "/srv/conf"}}
	env := func(list ...string) map[string]string { return Variables(list) }
	for name, test := range map[string]struct {
		Definition
		image      fstest.MapFS
		want       string
		isComplete bool
	}{
		"a joiner":          {Definition{Command: official("--wsrep-cluster-address=gcomm://a,b")}, officialImage(), "", true},
		"the option":        {Definition{Command: official("mariadbd --wsrep_new_cluster")}, officialImage(), "--wsrep-new-cluster", true},
		"switched off":      {Definition{Command: official("--wsrep-new-cluster --loose-skip-wsrep-new-cluster")}, officialImage(), "", true},
		"a value apart":     {Definition{Command: official("--wsrep-cluster-address gcomm://")}, officialImage(), "--wsrep-cluster-address=gcomm://", true},
		"in a shell":        {Definition{Command: []string{"sh", "-c", "exec docker-entrypoint.sh --wsrep-new-cluster"}}, officialImage(), "--wsrep-new-cluster", true},
		"on a condition":    {Definition{Command: []string{"sh", "-c", "test -d x || o=--wsrep-new-cluster; mariadbd $o"}}, officialImage(), "", false},
		"a mounted file":    {Definition{Command: official(""), Mounts: mounts}, officialImage(mounted, emptyFile), "wsrep_cluster_address=gcomm://", true},
		"overridden":        {Definition{Command: official("--wsrep-cluster-address=gcomm://a"), Mounts: mounts}, officialImage(mounted, emptyFile), "", true},
		"a site's own":      {Definition{Command: []string{"/start.sh"}, Mounts: mounts}, officialImage(mounted, emptyFile), "", false},
		"an edited script":  {Definition{Command: official("")}, officialImage(mounted, emptyFile, "usr/local/bin/docker-entrypoint.sh", "sed s/gcomm/"), "", false},
		"files not read":    {Definition{Command: official(""), IsPartial: true}, officialImage(mounted, emptyFile), "", false},
		"Bitnami's joiner":  {Definition{Command: bitnami, Env: env(members, nodestate.BitnamiBootstrap+"=no")}, bitnamiImage(), "", true},
		"the variable":      {Definition{Command: bitnami, Env: env(members, nodestate.BitnamiBootstrap+"=True")}, bitnamiImage(), nodestate.BitnamiBootstrap + "=yes", true},
		"no address":        {Definition{Command: bitnami}, bitnamiImage(), "no " + nodestate.BitnamiAddress, true},
		"address in a file": {Definition{Command: bitnami, Env: env(nodestate.BitnamiAddress + "_FILE=/run/a")}, bitnamiImage(), "", false},
		"custom options":    {Definition{Command: bitnami}, bitnamiImage(bitnamiConf[1:]+"/my_custom.cnf", "[galera]\nwsrep_cluster_address=gcomm://a\n"), "", true},
		"extra flags":       {Definition{Command: bitnami, Env: env(members, bitnamiFlags+"=--a --wsrep-new-cluster")}, bitnamiImage(), "--wsrep-new-cluster", true},
		"the chart's pod":   {Definition{Command: []string{"bash", "-ec", chart}, Env: env(members), Ordinal: 1}, bitnamiImage(), nodestate.BitnamiBootstrap + "=yes", false},
		"its other pods":    {Definition{Command: []string{"bash", "-ec", chart}, Env: env(members)}, bitnamiImage(), "", false},
		"Percona":           {Definition{Image: "percona-xtradb-cluster", Command: []string{"/entrypoint.sh"}, Env: env("CLUSTER_NAME=a")}, nil, "no CLUSTER_JOIN", false},
	} {
		start := test.Resolve(test.image)
		assert.Equal(t, test.want, strings.Join(lists.Map(start.Bootstraps(), nodestate.StartOption.Setting), ", "), name)
		assert.Equal(t, test.isComplete, start.IsComplete, name)
	}
}

func TestNoSecretIsKept(t *testing.T) {
	config := Config{
		Entrypoint: bitnami, Cmd: words{"--wsrep-sst-auth=sst:hunter2", "--wsrep-provider-options=socket.ssl_key=hunter2;pc.ignore_sb=true"},
		Env: []string{"MARIADB_ROOT_PASSWORD=hunter2", bitnamiFlags + "=--password=hunter2", nodestate.BitnamiAddress + "=gcomm://me:hunter2@a"},
	}
	start := config.Definition("db1", nil).Resolve(bitnamiImage(bitnamiConf[1:]+"/my_custom.cnf", "[mysqld]\nwsrep_sst_auth=sst:hunter2\n"))
	stored, err := json.Marshal(start)
	require.NoError(t, err)
	assert.NotContains(t, string(stored), "hunter2")
	assert.Equal(t, "pc.ignore_sb=1", start.Option(nodestate.ProviderOptions).Value)
}

func TestOnHostWithoutTheDaemon(t *testing.T) {
	machine := filesOf(
		"etc/docker/daemon.json", `{"data-root": "/data"}`,
		"srv/conf/flush.cnf", "[mysqld]\ninnodb_flush_log_at_trx_commit = 0\n",
		"data/containers/1/config.v2.json", `{"Name": "/shop-db1-1", "Config": {"Entrypoint": ["docker-entrypoint.sh"], "Cmd": ["--wsrep-new-cluster"],
			"Labels": {"com.docker.compose.project": "shop", "com.docker.compose.service": "db1", "com.docker.compose.project.config_files": "/a.yaml,/b.yaml"}},
			"MountPoints": {"a": {"Type": "volume", "Name": "shop_db1", "Destination": "/var/lib/mysql", "RW": true},
				"b": {"Type": "bind", "Source": "/srv/conf", "Destination": "/etc/mysql/conf.d"}}}`,
		"data/containers/2/config.v2.json", `{"Name": "/db2", "MountPoints": {"a": {"Type": "bind", "Source": "/srv/db2", "Destination": "/bitnami/mariadb"}}}`,
		"data/containers/3/config.v2.json", `{"Name": "/backup", "MountPoints": {"a": {"Type": "bind", "Source": "/srv/db2", "Destination": "/bitnami/mariadb", "RW": false}}}`)
	start := OnHost(machine, "/data/volumes/shop_db1/_data")
	require.NotNil(t, start)
	assert.Equal(t, &nodestate.Compose{Service: "db1", Files: []string{"/a.yaml", "/b.yaml"}, EnvFiles: []string{}}, start.Compose)
	assert.Equal(t, "shop_db1", start.Volume)
	assert.Len(t, start.Bootstraps(), 1)
	assert.Equal(t, "/srv/conf/flush.cnf", start.Option("innodb_flush_log_at_trx_commit").HostFile)
	assert.False(t, start.IsComplete, "the files of the image were not read")
	assert.Equal(t, "/srv/db2", OnHost(machine, "/srv/db2/data").Volume)
	assert.Nil(t, OnHost(machine, "/srv/db3"))
}

func FuzzResolve(f *testing.F) {
	f.Add(`{"command": ["sh", "-c", "mariadbd --defaults-file=/etc/mysql/my.cnf --wsrep-cluster-address"], "mounts": [{"destination": "/etc/mysql"}]}`)
	f.Add(`{"command": ["/", "--defaults-file=/"], "env": {"BITNAMI_APP_NAME": "mariadb-galera", "MARIADB_EXTRA_FLAGS": "-- --="}}`)
	f.Fuzz(func(t *testing.T, text string) {
		var d Definition
		if json.Unmarshal([]byte(text), &d) == nil {
			assert.LessOrEqual(t, len(d.Resolve(officialImage()).Options), len(valueOptions)+len(switchOptions))
		}
	})
}

func TestDataDirArgumentSelectsTheMount(t *testing.T) {
	mounts := []EngineMount{{Destination: "/var/lib/mysql"}, {Destination: "/db"}}
	config := Config{Entrypoint: words{officialEntrypoint}, Cmd: words{"--datadir", "/db/data"}}
	_, holdsData := config.dataBelow(mounts[0], mounts)
	assert.False(t, holdsData)
	below, holdsData := config.dataBelow(mounts[1], mounts)
	assert.True(t, holdsData)
	assert.Equal(t, "data", below)

	config.Entrypoint = words{"mariadb-backup"}
	_, holdsData = config.dataBelow(mounts[1], mounts)
	assert.False(t, holdsData)
}
