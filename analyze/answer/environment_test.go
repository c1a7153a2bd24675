package answer_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/recovery"
)

// A meaning is what the commands of one environment have to do.
type meaning struct {
	copied string // a copy of the node's directory, as people have it
	data   string // the directory that has to be changed
	within string // what runs a command that sees it, "" if the shell does
	stop   string
	once   string // how a start with an option of its own begins
	ask    string // how a question to the server begins
}

// meanings has a row for each environment. A new one has to be added here.
var meanings = map[recovery.Kind]meaning{
	recovery.Systemd: {
		copied: "n1", data: "/var/lib/mysql", stop: "systemctl stop mysqld", once: "systemctl set-environment MYSQLD_OPTS=--once && systemctl start", ask: "mysql -e ",
	},
	recovery.Pacemaker: {
		copied: "n1", data: "/var/lib/mysql", stop: "pcs resource disable galera 2>/dev/null || ", ask: " mysql -e ", // its agent takes options from its own configuration
	},
	recovery.Kolla: {
		copied: "host/var/lib/docker/volumes/mariadb/_data", data: "/var/lib/docker/volumes/mariadb/_data",
		stop: "systemctl stop 'kolla-mariadb-container.*' && docker stop mariadb", once: "docker start mariadb", ask: " docker exec -e MYSQL_PWD mariadb ",
	},
	recovery.KollaPodman: {
		copied: "host/var/lib/containers/storage/volumes/mariadb/_data", data: "/var/lib/containers/storage/volumes/mariadb/_data",
		stop: "systemctl stop 'kolla-mariadb-container.*' && podman stop mariadb", once: "podman start mariadb", ask: " podman exec -e MYSQL_PWD mariadb ",
	},
	recovery.Snap: {copied: "n1", data: "/var/lib/mysql", stop: "snap stop db", once: "snap start db", ask: "mysql -e "}, // of a snap nobody knows how it takes options
	recovery.Docker: {
		copied: "host/var/lib/docker/volumes/db1/_data", data: "/var/lib/docker/volumes/db1/_data",
		stop: `docker ps -aq --filter volume=db1) && echo "$c" | xargs -r docker stop`, once: "| docker run -d --rm --name once-n1 --env-file ", ask: " docker exec -e MYSQL_PWD $(docker ps -q --filter volume=db1) ",
	},
	recovery.Podman: {
		copied: "host/var/lib/containers/storage/volumes/db1/_data", data: "/var/lib/containers/storage/volumes/db1/_data",
		stop: `podman ps -aq --filter volume=db1) && echo "$c" | xargs -r podman stop`, once: "| podman run -d --rm --name once-n1 --env-file ", ask: " podman exec -e MYSQL_PWD $(podman ps -q --filter volume=db1) ",
	},
	recovery.Kubernetes: {
		copied: "data-db-1/data", data: "/volume/data", within: "in_volume data-db-1 ",
		stop: "kubectl scale sts db --replicas=0 && ", once: "# put --once into the configuration of db-1", ask: " kubectl exec db-1 ",
	},
}

// TestSameMeaningEverywhere says the same through every environment: edit a file,
// set the data directory aside, start once with an option, ask the server.
func TestSameMeaningEverywhere(t *testing.T) {
	for _, name := range recovery.Kinds() {
		want, known := meanings[recovery.Kind(name)]
		require.True(t, known, "say in meanings what the commands of %s have to do", name)
		for _, said := range []string{name, ""} { // by --host, and by the path of the copy
			h := recovery.NewHost("n1", "wesql", want.copied, said, "")
			if said == "" && h.Kind != recovery.Kind(name) { // the path does not tell
				continue
			}
			h.Service.Snap = "db"
			h.SetData("/var/lib/mysql") // as the server has it in its options
			assert.Equal(t, want.data, h.Data, name)
			run := func(a recovery.Action) string {
				a.Host = h
				list := recovery.Commands([]recovery.Action{a})
				if len(list) > 1 && a.Op != recovery.Start { // after the function that it needs
					list = list[1:]
				}
				if len(list) == 0 {
					return ""
				}
				return list[0].Run
			}
			edit := run(recovery.Action{Op: recovery.Edit, Path: h.Data + "/grastate.dat", Lines: []string{"seqno: 7"}})
			assert.True(t, strings.HasPrefix(edit, want.within), "%s: %s", name, edit)
			assert.Regexp(t, "sed -i.*seqno: 7.* "+regexp.QuoteMeta(want.data+"/grastate.dat")+" && grep", edit, name)
			assert.Contains(t, run(recovery.Action{Op: recovery.SetAside, Path: h.Data}), "mv -T "+want.data+" "+want.data+".before-recovery", name)
			assert.Contains(t, run(recovery.Action{Op: recovery.Stop}), want.stop, name)
			assert.Contains(t, run(recovery.Action{Op: recovery.Start, Text: "--once"}), want.once, name)
			assert.Contains(t, run(recovery.Action{Op: recovery.Check, Text: "SELECT 1"}), want.ask, name)
		}
	}
}

// TestContainerOfAnUnknownVolume: its files are changed in a container that sees
// what the server sees, never on the host, where the same path is something else.
func TestContainerOfAnUnknownVolume(t *testing.T) {
	for _, program := range []string{"docker", "podman"} {
		h := recovery.NewHost("db1", "mariadb", "db1", program, "")
		h.SetData("/srv/db")
		got := recovery.Commands([]recovery.Action{{Op: recovery.Remove, Host: h, Path: h.Data + "/tc.log"}})
		assert.Contains(t, got[0].Run, "in_volume() { c=$1; shift; "+program+" run --rm -i -u 0 --volumes-from ")
		assert.Equal(t, "in_volume db1 sh -c 'rm -f /srv/db/tc.log'", got[1].Run)
	}
}

// TestStartOfOneAlone: where one command starts all servers, a bootstrap is the
// only way to start one of them.
func TestStartOfOneAlone(t *testing.T) {
	for _, name := range recovery.Kinds() {
		h := recovery.NewHost("db-1", "mariadb", meanings[recovery.Kind(name)].copied, name, "")
		for _, c := range recovery.Commands([]recovery.Action{{Op: recovery.Start, Host: h}}) {
			assert.False(t, h.Together() && !strings.Contains(c.Run, "end > 2 ? end : 2"), "%s: %s", name, c.Run)
		}
		assert.Len(t, recovery.Commands([]recovery.Action{{Op: recovery.Bootstrap, Host: h}}), 1, name)
	}
}

// TestStatefulSetOfEachPod: the makers of WeSQL run each member as the only pod of
// a stateful set. Nobody but the set makes these pods again.
func TestStatefulSetOfEachPod(t *testing.T) {
	var hosts []*recovery.Host
	for _, claim := range []string{"data-shop-wesql-0-0", "data-shop-wesql-1-0"} {
		hosts = append(hosts, recovery.NewHost(claim, "wesql", claim+"/data", "", ""))
	}
	assert.Equal(t, "data-shop-wesql-2-0", hosts[0].Sibling(2))
	got := recovery.Commands(append(recovery.Each(hosts, recovery.Action{Op: recovery.Stop}), recovery.Each(hosts, recovery.Action{Op: recovery.Start})...))
	require.Len(t, got, 4)
	for i, c := range got[:2] {
		assert.Equal(t, fmt.Sprintf("kubectl scale sts shop-wesql-%d --replicas=0 && ", i)+thenGone("kubectl", fmt.Sprintf("shop-wesql-%d-0", i)), withoutRetentionGuard(c.Run))
		assert.Equal(t, fmt.Sprintf("kubectl scale sts shop-wesql-%d --replicas=1", i), withoutRetentionGuard(got[2+i].Run))
	}
}

// TestContainerForOneStart: its settings are in the environment of the ordinary
// one, and until it is stopped it is the one that answers.
func TestContainerForOneStart(t *testing.T) {
	h := recovery.NewHost("wesql-server", "wesql", "wesql-server", "docker", "")
	assert.Empty(t, h.Sibling(1), "nobody knows the volumes of other containers")
	got := recovery.Commands([]recovery.Action{
		{Op: recovery.Start, Host: h, Text: "--once"}, {Op: recovery.Check, Host: h, Text: "SELECT 1"}, {Op: recovery.Restart, Host: h}, {Op: recovery.Check, Host: h, Text: "SELECT 1"},
	})
	require.Len(t, got, 4)
	assert.Contains(t, got[0].Run, `"$c" | docker run -d --rm --name once-wesql-server --env-file /dev/stdin --volumes-from "$c" `)
	assert.Contains(t, got[1].Run, "docker exec -e MYSQL_PWD once-wesql-server ")
	assert.Equal(t, "docker stop once-wesql-server && docker start wesql-server", got[2].Run)
	assert.Contains(t, got[3].Run, "docker exec -e MYSQL_PWD wesql-server ")
}
