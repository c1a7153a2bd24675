package collect

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
)

// execWait includes the time that the engine or Kubernetes needs to start a process.
const execWait = 10 * time.Second

// Scripts that run a client with their arguments in the server's container. Its password stays there.
const (
	// rootClient logs in as the images' own probes do: as root, or with the account of MariaDB's health check.
	rootClient = `client=$(command -v mariadb || command -v mysql) || exit
files="$MARIADB_ROOT_PASSWORD_FILE $MYSQL_ROOT_PASSWORD_FILE"
export MYSQL_PWD="${MARIADB_ROOT_PASSWORD-${MYSQL_ROOT_PASSWORD-$(cat $files /dev/null)}}"
"$client" -hlocalhost -uroot "$@" || "$client" --defaults-extra-file=/var/lib/mysql/.my-healthcheck.cnf -hlocalhost "$@"`

	manticoreClient = `mysql --no-defaults -h127.0.0.1 -P9306 "$@"`
)

// ask queries the server of a running container. exec runs a command there, and the mount points tell the product.
func (c *Container) ask(ctx context.Context, mountPoints []string, exec ...string) {
	if !c.Running || c.Restarting {
		return
	}

	mounts := func(dir string) bool {
		return slices.ContainsFunc(mountPoints, func(point string) bool { return strings.HasPrefix(point, dir) })
	}
	product, client := "mariadb", rootClient
	if mounts("/var/lib/manticore") {
		product, client = "manticore", manticoreClient
	} else if mounts("/data/mysql") {
		product = "wesql"
	}

	c.Reply = hostfacts.AskThrough(ctx, product, func(options []string) ([]byte, error) {
		ctx, cancel := context.WithTimeout(ctx, execWait)
		defer cancel()
		return runClient(ctx, nil, slices.Concat(exec, []string{"sh", "-c", client, "sh"}, options)...)
	})
}
