//go:build trials

package deaths

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

// TestBindMountSite recovers containers whose data is in bind mounts. Like Percona's, their image has
// an empty cluster address, which the containers override: it is no evidence about them.
func TestBindMountSite(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	d := newDesk(t, "dead-containers trixie docker", func(h hosts) { h.boot(nil) }, 3)
	composeOutages()[0].cause(d)
	d.must(0, `set -e; cd ~/shop
		image=$(docker inspect -f '{{.Config.Image}}' shop-db1-1)
		printf '[mysqld]\nwsrep_cluster_address = gcomm://\n' >99-image.cnf
		docker create --name template "$image"
		docker cp 99-image.cnf template:/etc/mysql/mariadb.conf.d/
		docker commit template "$image"
		docker rm --volumes template
		for db in db1 db2 db3; do cp -a /var/lib/docker/volumes/shop_$db/_data /srv/$db; done
		docker compose down --volumes
		sed -i 's,- db,- /srv/db,' compose.yaml
		docker compose create
		truncate -s 1M /srv/db3/ibdata1`)
	d.recoverFrom(collectedOutage{script: "/srv/db3"}, "incident")
	_, report := d.enter("lastwrite analyze -v incident")
	assert.NotContains(t, report, "99-image.cnf")
	d.must(0, "find /srv -path '*/db3*.before-recovery*' -name ibdata1 | grep .")
}

// TestDataRootSite: the Docker daemon is off when the script begins, and has its containers in another data-root.
func TestDataRootSite(t *testing.T) {
	if !*deaths {
		t.Skip("clusters of real hosts die only with -deaths")
	}
	d := newDesk(t, "dead-containers trixie docker", func(h hosts) { h.boot(nil) }, 3)
	composeOutages()[0].cause(d)
	d.enter("lastwrite collect --docker --out incident")
	d.must(0, `set -e; lastwrite plan incident -o recover.sh
		systemctl stop docker.socket docker.service
		cd /var/lib/docker; mkdir .moved; mv ./* .moved; ln -s .moved/volumes volumes`)
	d.must(1, "sh recover.sh --yes")
	d.must(3, "systemctl is-active docker.service")
	d.must(0, `sed -i 's|{|{"data-root": "/var/lib/docker/.moved", |' /etc/docker/daemon.json && sh recover.sh --yes`)
	counts := writesThere.FindAllStringSubmatch(d.run("report"), -1)
	assert.Len(t, counts, 3)
	for _, m := range counts {
		assert.Equal(t, m[2], m[1], m[0])
	}
}
