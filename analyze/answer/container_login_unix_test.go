//go:build unix

package answer_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/recovery"
)

func probeOf(dir string) *analyze.Probe {
	h := recovery.NewHost("n1", "mariadb", dir, "", "")
	return recovery.Commands([]recovery.Action{{Op: recovery.Stop, Host: h}})[0].Work.Sites[0].Probe
}

// newLoginHost has containers and pods whose variable has the password "own", and whose server expects that in the file "password".
func newLoginHost(t *testing.T) mockHost {
	const enter = `while [ "$1" != sh ]; do shift; done; MARIADB_ROOT_PASSWORD=own "$@"`
	return newMockHost(t, map[string]string{
		"docker":  `[ $1 != ps ] || exec echo c1; [ "$2 $3" = "-e MYSQL_PWD" ] || unset MYSQL_PWD; ` + enter,
		"kubectl": `unset MYSQL_PWD; [ $3 = -i ] || exec </dev/null; ` + enter,
		"mariadb": `[ $1 != -uroot ] || [ "$MYSQL_PWD" = "$(cat password)" ] || ! echo ERROR 1045 >&2`,
	})
}

func TestAPasswordReachesTheClientInNoCommandLine(t *testing.T) {
	for _, dir := range []string{dockerVolume, "data-db-1"} {
		h := newLoginHost(t)
		query := "; set -- 'SELECT 1'; " + probeOf(dir).Query

		h.must("unset MYSQL_PWD; echo own >password" + query)
		h.must(`export MYSQL_PWD=" it's \\ s3cret"; printenv MYSQL_PWD >password` + query)
		assert.NotContains(t, h.read("calls"), "s3cret")
	}
}

func TestTheHealthCheckAnswersOnlyForTheStatus(t *testing.T) {
	query := strings.ReplaceAll(probeOf(dockerVolume).Query, "/var/lib/mysql/", "./")
	for statement, isAnswered := range map[string]bool{"SHOW STATUS": true, "SELECT 1": false} {
		_, ok := newLoginHost(t).run("echo changed >password; touch " + recovery.HealthCheckFile + "; set -- '" + statement + "'; " + query)
		assert.Equal(t, isAnswered, ok, statement)
	}
}

func TestWhatAScriptNeedsOfAContainer(t *testing.T) {
	for definition, refusal := range map[string]string{
		`"MARIADB_ROOT_PASSWORD=x","MARIADB_RANDOM_ROOT_PASSWORD="`: "",
		`"PODMAN_SYSTEMD_UNIT":"podman-compose@shop.service"`:       "",
		`"MARIADB_RANDOM_ROOT_PASSWORD=1"`:                          "export MYSQL_PWD",
		`"MARIADB_ROOT_PASSWORD_HASH=*A"`:                           "export MYSQL_PWD",
		`"PODMAN_SYSTEMD_UNIT":"db1.service"`:                       "db1.service",
		`"com.docker.swarm.service.name":"shop_db"`:                 "shop_db",
		`{} removed=true`: "removed=true",
	} {
		h := newMockHost(t, map[string]string{"docker": "[ $1 != ps ] || exec echo c1; echo '{" + definition + "} removed=false' | sed '/removed=true/s/removed=false//'"})
		out, ok := h.run("unset MYSQL_PWD; " + probeOf(dockerVolume).Startable)

		assert.Equal(t, refusal == "", ok, definition)
		assert.Contains(t, strings.Join(strings.Fields(out), " "), refusal)
	}
}
