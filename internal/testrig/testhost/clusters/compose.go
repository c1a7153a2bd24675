package clusters

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// A Leftover is a setting with which a node has formed its cluster, and that is still in place.
type Leftover string

// The settings. The first three are for the official image, and the others for Bitnami's.
const (
	NewClusterOption  Leftover = "--wsrep-new-cluster"
	EmptyAddress      Leftover = "an empty address in the command"
	EmptyAddressFile  Leftover = "an empty address in a mounted file"
	BootstrapVariable Leftover = "the bootstrap variables"
	VariableNoAddress Leftover = "the bootstrap variable and no address"
)

// An AddressList is the cluster address of the nodes that have joined the first one.
type AddressList string

// The lists.
const (
	AllMembers AddressList = "all members"
	OnlyFirst  AddressList = "only the first node"
	// FirstAndWildcard is the form in "Add nodes to the cluster" of bitnami/containers bitnami/mariadb-galera/README.md.
	FirstAndWildcard AddressList = "the first node and 0.0.0.0"
)

// A Password is how the definition of a container relates to the password of root.
type Password string

// The kinds.
const (
	InVariable Password = "in a variable"
	InFile     Password = "in a file"
	Random     Password = "random"
	Changed    Password = "changed later"
)

// RootPassword is what the operator of a Stack knows.
const RootPassword = "of-the-shop"

func (p Password) variable() string {
	switch p {
	case InFile:
		return "MARIADB_ROOT_PASSWORD_FILE=/run/secrets/root"
	case Random:
		return "MARIADB_RANDOM_ROOT_PASSWORD=1"
	case Changed:
		return "MARIADB_ROOT_PASSWORD=former"
	}
	return "MARIADB_ROOT_PASSWORD=" + RootPassword
}

// A Stack is a Compose project of three nodes, in /root/shop.
type Stack struct {
	HasBindMounts bool
	First         string // the node that forms the cluster
	Leftover      Leftover
	Addresses     AddressList
	RestartPolicy string
	Password      Password
	HasProbes     bool

	// These are for the official image.
	SSTMethod string
	IsSpread  bool // each node has a host of its own, and its network
	IsTidied  bool // the leftover is removed once the cluster is up
}

func (s Stack) address(nodes []string) string {
	switch s.Addresses {
	case OnlyFirst:
		return "gcomm://" + s.First
	case FirstAndWildcard:
		return "gcomm://" + s.First + ":4567,0.0.0.0:4567"
	}
	return "gcomm://" + strings.Join(nodes, ",")
}

// IsBitnami reports whether the stack has Bitnami's image.
func (s Stack) IsBitnami() bool {
	return s.Leftover == BootstrapVariable || s.Leftover == VariableNoAddress
}

// DataDir returns the data directory of a node on the host.
func (s Stack) DataDir(node string) string {
	dir := "/var/lib/docker/volumes/shop_" + node + "/_data"
	if s.HasBindMounts {
		dir = "/srv/shop/" + node
	}
	if s.IsBitnami() {
		dir += "/data"
	}
	return dir
}

// Compose is three Docker hosts on which one stack after another runs, next to the standalone database of the project wiki.
type Compose struct {
	*Cluster
	sql mariadb
}

// NewCompose returns a host whose state is in dir.
func NewCompose(suite, dir string) *Compose {
	c := NewContainers(suite, "docker")
	c.Relocate(dir)
	c.isPaced = true
	c.Root.Packages = append(c.Root.Packages, "openssh-server", "openssh-client")

	sql := mariadb{c, func(node string) string {
		return "docker exec --interactive " + containerName(node) + " mariadb --user=root --password=" + RootPassword
	}}
	c.product = containers{sql, "docker"}
	return &Compose{c, sql}
}

const wikiProject = `services:
  db:
    image: ` + mariadbTag + `
    pull_policy: never
    command: --wsrep-on=OFF --wsrep-provider=none
    restart: always
    environment: [MARIADB_ROOT_PASSWORD=` + rootPassword + `]
    volumes: [db:/var/lib/mysql]
volumes:
  db:
`

// Boot creates the hosts, and starts the second database on the first one. That reaches all with ssh.
func (c *Compose) Boot(ctx context.Context) error {
	if err := c.Create(ctx, 3); err != nil {
		return err
	}
	if err := c.recordNodes("db%d", 1, 3); err != nil {
		return err
	}

	h := c.Host(1)
	key, err := h.Output(ctx, `mkdir -p -m 700 .ssh && ssh-keygen -q -t ed25519 -N "" -f .ssh/id_ed25519 && cat .ssh/id_ed25519.pub`)
	if err != nil {
		return err
	}
	files := map[string]string{
		"/etc/docker/daemon.json": engineSettings["/etc/docker/daemon.json"], "/root/wiki/compose.yaml": wikiProject,
		"/root/.ssh/authorized_keys": key + "\n", "/root/.ssh/config": "StrictHostKeyChecking accept-new\n",
		"/etc/hosts": c.hostsFile(),
	}
	if err := testhost.Each(c.Hosts(), func(h *testhost.Host) error { return h.WriteFiles(files) }); err != nil {
		return err
	}
	if err := provide(ctx, h, mariadbImage(c.Root.Suite)); err != nil {
		return err
	}
	return h.Run(ctx, "cd wiki && docker compose up --detach",
		awaitedQuery("wiki-db-1", "CREATE DATABASE wiki; CREATE TABLE wiki.pages (id INT PRIMARY KEY) SELECT seq AS id FROM wiki.seq_1_to_500"))
}

// awaitedQuery returns a script that runs statements as soon as the server of a container accepts them.
func awaitedQuery(container, statements string) string {
	client := "docker exec " + container + " " + containerClient + " --batch --skip-column-names --execute"
	return fmt.Sprintf("for i in $(seq 100); do %[1]s 'DO 1' 2>/dev/null && break; sleep 3; done; %[1]s '%[2]s'", client, statements)
}

// SecondDatabase describes the container and the rows of the standalone database.
func (c *Compose) SecondDatabase(ctx context.Context) (string, error) {
	return c.Host(1).Output(ctx, awaitedQuery("wiki-db-1", "CHECKSUM TABLE wiki.pages")+
		" && docker inspect --format '{{.Id}} {{.HostConfig.RestartPolicy.Name}}' wiki-db-1 && ls /var/lib/docker/volumes/wiki_db")
}

const startDaemons = "systemctl start docker.service ssh.service"

// provide starts the daemons of a host, and loads an image that it lacks.
func provide(ctx context.Context, h *testhost.Host, i image) error {
	if h.Run(ctx, startDaemons, "docker image inspect "+i.tag) == nil {
		return nil
	}
	return i.loadInto(ctx, h, "docker load --quiet")
}

// HostOf returns the host of a node of the current stack.
func (c *Compose) HostOf(node string) *testhost.Host { return c.containerHost(node) }

func (c *Compose) stackHosts() []*testhost.Host { return c.Hosts()[:max(1, len(c.placement))] }

// OnAll runs a line on all hosts of the current stack at once.
func (c *Compose) OnAll(ctx context.Context, line string) error {
	return testhost.Each(c.stackHosts(), func(h *testhost.Host) error { return h.Run(ctx, line) })
}

// Query runs statements on a node.
func (c *Compose) Query(ctx context.Context, node, statements string) (string, error) {
	return c.sql.query(ctx, node, statements)
}

// Form replaces the stack with a new cluster.
func (c *Compose) Form(ctx context.Context, s Stack) error {
	const remove = "if cd shop; then docker compose down --volumes --timeout 0; fi; " +
		"rm -rf /root/shop /srv/shop /var/lib/docker/volumes/shop_* /var/lib/lastwrite"
	if err := errors.Join(c.OnAll(ctx, remove), c.Ledger.Reset()); err != nil {
		return err
	}
	if err := c.define(ctx, s, s.First); err != nil {
		return err
	}

	others := slices.DeleteFunc(c.product.nodes(), func(node string) bool { return node == s.First })
	for _, node := range append([]string{s.First}, others...) {
		if err := c.addNode(ctx, s, node); err != nil {
			return err
		}
	}

	if s.IsTidied {
		if err := c.define(ctx, s, ""); err != nil {
			return err
		}
		if err := c.up(ctx, s.First, "true"); err != nil {
			return err
		}
	}
	return c.sql.createSchema(ctx)
}

// define places the nodes, and writes their definitions. first is the node with the leftover.
func (c *Compose) define(ctx context.Context, s Stack, first string) error {
	nodes := c.product.nodes()
	used := mariadbImage(c.Root.Suite)
	if s.IsBitnami() {
		used = bitnamiImage(c.Root.Suite)
	}

	c.placement = map[string]*testhost.Host{}
	if !s.IsSpread {
		return errors.Join(provide(ctx, c.Host(1), used), c.Host(1).WriteFiles(s.files(nodes, nodes, first)))
	}
	for i, node := range nodes {
		h := c.Host(i + 1)
		c.placement[node] = h
		if err := errors.Join(provide(ctx, h, used), h.WriteFiles(s.files(nodes, []string{node}, first))); err != nil {
			return err
		}
	}
	return nil
}

func (c *Compose) addNode(ctx context.Context, s Stack, node string) error {
	h := c.HostOf(node)
	if s.HasBindMounts {
		if err := h.Run(ctx, "install --directory --owner=1001 /srv/shop/"+node); err != nil {
			return err
		}
	}

	// The imitated entrypoints know only the plain variable.
	if node == s.First {
		return c.up(ctx, node, awaitedQuery(containerName(node), `ALTER USER root@localhost IDENTIFIED BY "`+RootPassword+`"`))
	}
	if err := c.up(ctx, node, "true"); err != nil || s.IsBitnami() {
		return err
	}

	// The SST has replaced its accounts.
	const file = "/.my-healthcheck.cnf"
	login, err := c.HostOf(s.First).Output(ctx, "cat "+s.DataDir(s.First)+file)
	if err != nil {
		return err
	}
	return h.Run(ctx, "echo '"+login+"' >"+s.DataDir(node)+file, "chown 999 "+s.DataDir(node)+file)
}

// up creates a container, runs a line, and waits until the node is synced.
func (c *Compose) up(ctx context.Context, node, then string) error {
	h := c.HostOf(node)
	if err := h.Run(ctx, "cd shop && docker compose up --detach --force-recreate --timeout 120 "+node, then); err != nil {
		return err
	}
	if err := c.sql.awaitSynced(ctx, 3*syncTimeout, node); err != nil {
		return fmt.Errorf("%w\n%s", err, describe(ctx, h, "docker logs --tail 30 "+containerName(node)+" 2>&1"))
	}
	return nil
}

// Reboot kills all processes of the stack's hosts, and boots them. The daemons then apply the restart policies.
func (c *Compose) Reboot(ctx context.Context) error {
	if err := testhost.Each(c.stackHosts(), (*testhost.Host).PowerOff); err != nil {
		return err
	}
	if err := testhost.Each(c.stackHosts(), func(h *testhost.Host) error { return h.Boot(ctx) }); err != nil {
		return err
	}
	return c.OnAll(ctx, startDaemons)
}

// CheckHealth logs in to each node as the health check of the official image does (MariaDB/mariadb-docker healthcheck.sh).
func (c *Compose) CheckHealth(ctx context.Context) error {
	for _, node := range c.product.nodes() {
		login := "docker exec --user mysql " + containerName(node) + " mariadb --defaults-extra-file=/var/lib/mysql/.my-healthcheck.cnf --execute 'DO 1'"
		if err := c.HostOf(node).Run(ctx, login); err != nil {
			return err
		}
	}
	return nil
}

// files returns the Compose file for the local nodes, and the files that it mounts.
func (s Stack) files(nodes, local []string, first string) map[string]string {
	files := map[string]string{"/root/shop/password": RootPassword + "\n"}
	services := "services:\n"
	volumes := "volumes:\n"
	for _, node := range local {
		var leftover Leftover
		if node == first {
			leftover = s.Leftover
		}
		address := s.address(nodes)
		if leftover == EmptyAddress || leftover == EmptyAddressFile {
			address = "gcomm://"
		}
		source := "/srv/shop/" + node
		if !s.HasBindMounts {
			source = node
			volumes += "  " + node + ":\n"
		}
		services += fmt.Sprintf("  %[1]s:\n    hostname: %[1]s\n    restart: %[2]q\n    pull_policy: never\n", node, s.RestartPolicy)
		if s.HasProbes {
			services += "    healthcheck: {test: [CMD, mariadb-admin, ping], interval: 10s}\n"
		}
		if s.IsSpread {
			services += "    network_mode: host\n    extra_hosts: [\"db1:10.0.0.1\", \"db2:10.0.0.2\", \"db3:10.0.0.3\"]\n"
		}
		switch {
		case s.IsBitnami():
			services += s.bitnamiService(source, address, leftover)
		case s.Leftover == EmptyAddressFile:
			files["/root/shop/"+node+".cnf"] = "[mysqld]\nwsrep_cluster_address = " + address + "\n"
			services += s.officialService(node, source, "") + "      - ./" + node + ".cnf:/etc/mysql/conf.d/galera.cnf:ro\n"
		case leftover == NewClusterOption:
			services += s.officialService(node, source, " --wsrep-cluster-address="+address+" --wsrep-new-cluster")
		default:
			services += s.officialService(node, source, " --wsrep-cluster-address="+address)
		}
		services += "      - ./password:/run/secrets/root:ro\n"
	}
	if s.HasBindMounts {
		volumes = ""
	}
	files["/root/shop/compose.yaml"] = services + volumes
	return files
}

func (s Stack) officialService(node, source, options string) string {
	return fmt.Sprintf(`    image: %s
    command: --wsrep-node-name=%[2]s --wsrep-node-address=%[2]s%s
    environment:
      - %s
    volumes:
      - %s:/var/lib/mysql
`, mariadbTag, node, " --wsrep-sst-method="+s.SSTMethod+options, s.Password.variable(), source)
}

func (s Stack) bitnamiService(source, address string, leftover Leftover) string {
	variables := []string{s.Password.variable()}
	if leftover != VariableNoAddress {
		variables = append(variables, "MARIADB_GALERA_CLUSTER_ADDRESS="+address)
	}
	if leftover != "" {
		variables = append(variables, "MARIADB_GALERA_CLUSTER_BOOTSTRAP=yes")
	}
	if leftover == BootstrapVariable {
		variables = append(variables, "MARIADB_GALERA_FORCE_SAFETOBOOTSTRAP=yes")
	}
	return fmt.Sprintf("    image: %s\n    environment:\n      - %s\n    volumes:\n      - %s:/bitnami/mariadb\n", bitnamiTag, strings.Join(variables, "\n      - "), source)
}
