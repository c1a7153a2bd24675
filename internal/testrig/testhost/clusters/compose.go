package clusters

import (
	"context"
	"fmt"
	"slices"
	"strings"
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

// A Stack is a Compose project of three nodes, in /root/shop.
type Stack struct {
	HasBindMounts bool
	First         string // the node that forms the cluster
	Leftover      Leftover
	Addresses     AddressList
	RestartPolicy string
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

// Compose is a Docker host on which one stack after another runs, next to the standalone database of the project wiki.
type Compose struct {
	*Cluster
	sql mariadb
}

// NewCompose returns a host whose state is in dir.
func NewCompose(suite, dir string) *Compose {
	c := NewContainers(suite, "docker")
	c.Relocate(dir)
	return &Compose{c, c.product.(containers).mariadb}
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

// Boot creates the host, loads the images, and starts the second database.
func (c *Compose) Boot(ctx context.Context) error {
	if err := c.Create(ctx, 1); err != nil {
		return err
	}
	h := c.Host(1)
	if err := c.recordNodes("db%d", 1, 3); err != nil {
		return err
	}
	files := map[string]string{"/etc/docker/daemon.json": engineSettings["/etc/docker/daemon.json"], "/root/wiki/compose.yaml": wikiProject}
	if err := h.WriteFiles(files); err != nil {
		return err
	}
	if err := h.Run(ctx, "systemctl start docker.service"); err != nil {
		return err
	}
	for _, i := range []image{mariadbImage(c.Root.Suite), bitnamiImage(c.Root.Suite)} {
		if err := i.loadInto(ctx, h, "docker load --quiet"); err != nil {
			return err
		}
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

// Form replaces the stack with a new cluster.
func (c *Compose) Form(ctx context.Context, s Stack) error {
	h := c.Host(1)
	nodes := c.product.nodes()
	if err := h.Run(ctx, "if cd shop; then docker compose down --volumes --timeout 0; fi; rm -rf /root/shop /srv/shop /var/lib/docker/volumes/shop_*"); err != nil {
		return err
	}
	if err := c.Ledger.Reset(); err != nil {
		return err
	}
	if err := h.WriteFiles(s.files(nodes)); err != nil {
		return err
	}
	if s.HasBindMounts {
		if err := h.Run(ctx, "install --directory --owner=1001 /srv/shop/{"+strings.Join(nodes, ",")+"}"); err != nil {
			return err
		}
	}
	others := slices.DeleteFunc(slices.Clone(nodes), func(node string) bool { return node == s.First })
	for _, node := range append([]string{s.First}, others...) {
		if err := h.Run(ctx, "cd shop && docker compose up --detach "+node); err != nil {
			return err
		}
		if err := c.sql.awaitSynced(ctx, 3*syncTimeout, node); err != nil {
			return fmt.Errorf("%w\n%s", err, describe(ctx, h, "docker logs --tail 30 "+containerName(node)+" 2>&1"))
		}
		if node != s.First && !s.IsBitnami() { // the SST has replaced its accounts
			if err := h.Run(ctx, "cp -p "+s.DataDir(s.First)+"/.my-healthcheck.cnf "+s.DataDir(node)); err != nil {
				return err
			}
		}
	}
	return c.sql.createSchema(ctx)
}

// Reboot kills all processes of the host, and boots it. The daemon then applies the restart policies.
func (c *Compose) Reboot(ctx context.Context) error {
	if err := c.Host(1).PowerOff(); err != nil {
		return err
	}
	return c.Wake(ctx, c.Hosts())
}

// CheckHealth logs in to each node as the health check of the official image does (MariaDB/mariadb-docker healthcheck.sh).
func (c *Compose) CheckHealth(ctx context.Context) error {
	for _, node := range c.product.nodes() {
		login := "docker exec --user mysql " + containerName(node) + " mariadb --defaults-extra-file=/var/lib/mysql/.my-healthcheck.cnf --execute 'DO 1'"
		if err := c.Host(1).Run(ctx, login); err != nil {
			return err
		}
	}
	return nil
}

// files returns the Compose file, and the option files that it mounts.
func (s Stack) files(nodes []string) map[string]string {
	files := map[string]string{}
	services := "services:\n"
	volumes := "volumes:\n"
	for _, node := range nodes {
		var leftover Leftover
		if node == s.First {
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
		switch {
		case s.IsBitnami():
			services += bitnamiService(source, address, leftover)
		case s.Leftover == EmptyAddressFile:
			files["/root/shop/"+node+".cnf"] = "[mysqld]\nwsrep_cluster_address = " + address + "\n"
			services += officialService(node, source, "") + "      - ./" + node + ".cnf:/etc/mysql/conf.d/galera.cnf:ro\n"
		case leftover == NewClusterOption:
			services += officialService(node, source, " --wsrep-cluster-address="+address+" --wsrep-new-cluster")
		default:
			services += officialService(node, source, " --wsrep-cluster-address="+address)
		}
	}
	if s.HasBindMounts {
		volumes = ""
	}
	files["/root/shop/compose.yaml"] = services + volumes
	return files
}

func officialService(node, source, options string) string {
	return fmt.Sprintf(`    image: %s
    command: --wsrep-node-name=%[2]s --wsrep-node-address=%[2]s%s
    environment:
      MARIADB_ROOT_PASSWORD: %s
    volumes:
      - %s:/var/lib/mysql
`, mariadbTag, node, options, rootPassword, source)
}

func bitnamiService(source, address string, leftover Leftover) string {
	variables := []string{"MARIADB_ROOT_PASSWORD=" + rootPassword}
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
