package clusters

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// engineSettings suit a host without D-Bus and cgroup controllers, whose resource limits cannot be raised.
var engineSettings = map[string]string{
	"/etc/docker/daemon.json": `{"exec-opts": ["native.cgroupdriver=cgroupfs"]}`,
	"/etc/containers/containers.conf": `[containers]
default_ulimits = ["nproc=4096:4096", "nofile=4096:4096"]
pids_limit = 0

[engine]
cgroup_manager = "cgroupfs"
`,
}

// containers is Galera in the containers shop-db1-1, shop-db2-1, ... with named volumes and the restart policy "always".
type containers struct {
	mariadb
	engine string
}

// NewContainers returns a Galera cluster in one host, under "docker" with Compose or under "podman". It returns nil for another engine.
func NewContainers(suite, engine string) *Cluster {
	c := newCluster(suite, "containers", "host",
		"docker.io", "docker-cli", "docker-compose", "podman", "crun", "netavark", "aardvark-dns", "iptables", "nftables", "procps")
	switch engine {
	case "docker":
		c.units, c.backup = "docker.service", "var/lib/docker/volumes/shop_*"
	case "podman":
		c.units, c.backup = "podman-restart.service", "var/lib/containers/storage/volumes/shop_*"
	default:
		return nil
	}
	c.Relocate(strings.TrimSuffix(c.Dir, "containers") + engine)
	c.isSingleHost, c.EngineDirs = true, []string{"var/lib/containerd", "var/lib/containers", "var/lib/docker"}
	client := func(node string) string {
		return fmt.Sprintf("%s exec --interactive %s %s", engine, containerName(node), containerClient)
	}
	c.product = containers{mariadb{c, client}, engine}
	return c
}

// PlainImage is the official image's imitation without any Galera option.
const PlainImage = "plain-mariadb:1"

// InstallPlainImage starts Docker on a host of NewContainers, and loads PlainImage.
func (c *Cluster) InstallPlainImage(ctx context.Context, h *testhost.Host) error {
	if err := h.WriteFiles(engineSettings); err != nil {
		return err
	}
	if err := h.Run(ctx, "systemctl start docker.service"); err != nil {
		return err
	}

	plain := mariadbImage(c.Root.Suite)
	plain.tag = PlainImage
	plain.files[strings.TrimPrefix(galeraOptionFile, "/")] = "[mysqld]\ninnodb_use_native_aio = OFF\nskip_name_resolve = ON\n"
	plain.files["usr/local/bin/sync"] = "#!/bin/sh\n" // the SST script would flush every disk of the machine
	return plain.loadInto(ctx, h, "docker load --quiet")
}

func (c *Cluster) containerHost(node string) *testhost.Host {
	return cmp.Or(c.placement[node], c.Host(1))
}

func containerName(node string) string { return "shop-" + node + "-1" }

func (c containers) nodes() []string { return c.recordedNodes() }

// form takes the option "first", with which db1 keeps --wsrep-new-cluster, as many Compose files do.
func (c containers) form(ctx context.Context, size int, options []string) error {
	h := c.Host(1)
	if err := c.recordNodes("db%d", 1, size); err != nil {
		return err
	}
	if err := h.WriteFiles(engineSettings); err != nil {
		return err
	}
	if err := c.resume(ctx); err != nil {
		return err
	}
	if err := mariadbImage(c.Root.Suite).loadInto(ctx, h, c.engine+" load --quiet"); err != nil {
		return err
	}
	for _, node := range c.nodes() {
		if err := c.create(ctx, node, "db1"); err != nil {
			return err
		}
	}
	if size > 1 && !slices.Contains(options, "first") {
		if err := c.create(ctx, "db1", ""); err != nil {
			return err
		}
	}
	return c.createSchema(ctx)
}

// serverOptions returns a node's command line. The bootstrap node, if any, starts a new cluster.
func (c containers) serverOptions(node, bootstrap string) string {
	options := fmt.Sprintf("--wsrep-node-name=%[1]s --wsrep-node-address=%[1]s --wsrep-cluster-address=gcomm://%s", node, strings.Join(c.nodes(), ","))
	if node == bootstrap {
		options += " --wsrep-new-cluster"
	}
	return options
}

func (c containers) composeFile(bootstrap string) string {
	services, volumes := "services:\n", "volumes:\n"
	for _, node := range c.nodes() {
		volumes += "  " + node + ":\n"
		services += fmt.Sprintf(`  %[1]s:
    image: %[2]s
    pull_policy: never
    hostname: %[1]s
    command: %[3]s
    restart: always
    environment:
      MARIADB_ROOT_PASSWORD: %[4]s
    volumes:
      - %[1]s:/var/lib/mysql
`, node, mariadbTag, c.serverOptions(node, bootstrap), rootPassword)
	}
	return services + volumes
}

// create creates or replaces a node's container, and waits until the node is synced.
func (c containers) create(ctx context.Context, node, bootstrap string) error {
	h := c.Host(1)
	script := fmt.Sprintf(`podman network create --ignore shop_default && podman stop --ignore --time 120 %[1]s &&
		podman run --detach --replace --name %[1]s --restart always --pull never --network shop_default --network-alias %[2]s --hostname %[2]s \
			--volume shop_%[2]s:/var/lib/mysql --env MARIADB_ROOT_PASSWORD=%[3]s %[4]s %[5]s`,
		containerName(node), node, rootPassword, mariadbTag, c.serverOptions(node, bootstrap))
	if c.engine == "docker" {
		script = "cd shop && docker compose up --detach --timeout 120 " + node
		if err := h.WriteFiles(map[string]string{"/root/shop/compose.yaml": c.composeFile(bootstrap)}); err != nil {
			return err
		}
	}
	if err := h.Run(ctx, script); err != nil {
		return err
	}
	if err := c.awaitSynced(ctx, syncTimeout, node); err != nil {
		log, _ := h.Output(ctx, fmt.Sprintf("%s logs --tail 30 %s 2>&1", c.engine, containerName(node)))
		return fmt.Errorf("%w\n%s", err, log)
	}
	return nil
}

func (c containers) crash(ctx context.Context, nodes []string) error {
	return testhost.Each(nodes, func(node string) error { return c.containerHost(node).Run(ctx, c.engine+" kill "+containerName(node)) })
}

func (c containers) wake(ctx context.Context, _ []*testhost.Host) error { return c.resume(ctx) }

// resume starts the engine, which starts the containers.
func (c containers) resume(ctx context.Context) error {
	return c.Host(1).Run(ctx, "systemctl start "+c.units)
}

func (c containers) awaitRecovery(ctx context.Context) string {
	return c.mariadb.awaitRecovery(ctx) + "\n" + describe(ctx, c.Host(1),
		fmt.Sprintf("%[1]s inspect --format '{{.Name}} {{.State.Status}} restart={{.HostConfig.RestartPolicy.Name}}' $(%[1]s ps --all --quiet)", c.engine))
}
