//go:build trials

package backups

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
)

// composeService takes the name, the image, and further options of the server.
const composeService = `  %[1]s:
    image: %[2]s
    pull_policy: never
    hostname: %[1]s
    restart: always
    command: --wsrep-node-address=%[1]s --wsrep-cluster-address=gcomm://db1,db2 --log-bin=mysql-bin --log-slave-updates --innodb-log-file-size=48M %[3]s
    environment:
      MARIADB_ROOT_PASSWORD: drill
    volumes:
      - %[1]s:/var/lib/mysql
      - /backup:/backup
`

// runCompose restores two containers of a Compose project. Their host has no program of the database, and is the desk too.
func (d *drill) runCompose(random *rand.Rand) {
	t := d.t
	image := d.installDocker()
	up := func(node, options string) {
		file := "services:\n" + fmt.Sprintf(composeService, "db1", image, options) + fmt.Sprintf(composeService, "db2", image, "") + "volumes:\n  db1:\n  db2:\n"
		require.NoError(t, d.desk.WriteFiles(map[string]string{"/root/drill/compose.yaml": file}))
		mustRun(t, d.desk, "cd drill && docker compose up --detach --timeout 120 "+node)
		d.awaitStatus(d.connectToContainer(node), "wsrep_local_state_comment Synced")
	}
	up("db1", "--wsrep-new-cluster")
	up("db2", "--wsrep-new-cluster")
	up("db1", "")
	d.shell = "docker exec -e MYSQL_PWD=drill drill-db1-1 bash -c"
	d.db = d.connectToContainer("db1")
	require.NoError(t, d.commit(drillSchema))
	d.takeBackups(random)
	want, until := d.writeOn()
	d.fetchBackups(random)
	before := d.fingerprint()

	d.writeScript("/root", "--until", until, "--host", "docker", "--onto", pick(random, "drill_db1,drill_db2", "drill_db2,drill_db1"))
	require.NoError(t, d.desk.Run(t.Context(), "! type mariadb-backup && "+runScript))
	for _, node := range []string{"db1", "db2"} {
		require.NoError(t, inspect(d.connectToContainer(node), want), node)
		mustRun(t, d.desk, "ls /var/lib/docker/volumes/drill_"+node+"/_data.before-recovery/shop/orders.ibd && "+
			"docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' drill-"+node+"-1 | grep -x always")
	}
	require.Equal(t, before, d.fingerprint(), "the backup has changed")
	mustRun(t, d.desk, "sh recover.sh cleanup --yes && ! ls -d /var/lib/docker/volumes/*/_data.*")
}

// installDocker boots the host, and returns the name of the server's image.
func (d *drill) installDocker() string {
	c := clusters.NewContainers(d.suite, "docker")
	c.Relocate(filepath.Join(testhost.WorkDir(), "restore-drill-docker"))
	require.NoError(d.t, c.Destroy())
	d.t.Cleanup(func() { require.NoError(d.t, c.Destroy()) })
	require.NoError(d.t, c.Up(d.t.Context(), 1))
	d.desk = c.Host(1)
	d.backedUp = d.desk
	image, err := d.desk.Output(d.t.Context(), "docker ps --format '{{.Image}}' && cd shop && docker compose down --volumes --timeout 0 >&2")
	require.NoError(d.t, err)
	return image
}

func (d *drill) connectToContainer(node string) *sql.DB {
	pid, err := d.desk.Output(d.t.Context(), "docker inspect -f '{{.State.Pid}}' drill-"+node+"-1")
	require.NoError(d.t, err)
	db, err := sql.Open("mysql", "root:drill@unix("+d.desk.Path("/proc/"+strings.TrimSpace(pid)+"/root/run/mysqld/mysqld.sock")+")/?multiStatements=true")
	require.NoError(d.t, err)
	db.SetMaxOpenConns(1)
	d.t.Cleanup(func() { db.Close() })
	return db
}
