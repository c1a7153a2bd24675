// Package clusters installs real database clusters on test hosts, writes to them, and
// runs printed recovery commands on them.
package clusters

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// A Cluster is the hosts of one product, with the record of its acknowledged writes.
type Cluster struct {
	*testhost.Network
	Ledger  Ledger
	product product
	units   string // the systemd units to stop, the server's first
	backup  string // tar's operands for the files that an operator copies, relative to /
	// isSingleHost is true if all nodes are containers on the first host.
	isSingleHost bool
	// isPaced lets SQL clients pause between writes and before they reconnect, so that they can run for minutes.
	isPaced bool
	// placement has the hosts of the containers that are not on the first one.
	placement map[string]*testhost.Host
}

// A product is the part of a cluster that depends on the database and on its manager.
type product interface {
	// form turns freshly booted hosts into a cluster with this many nodes.
	form(ctx context.Context, size int, options []string) error
	// nodes returns the names of the database servers.
	nodes() []string
	// write writes through a node and fills the ledger, until the context ends or a write fails.
	write(ctx context.Context, node string) error
	// awaitRecovery waits until the nodes form a cluster, and describes their state.
	awaitRecovery(ctx context.Context) string
	// storedWrites returns the IDs of the writes that a node has.
	storedWrites(ctx context.Context, node string) ([]string, error)
}

// Optional abilities of a product.
type (
	// A startWaiter waits after a command as an operator would.
	startWaiter interface {
		awaitCommand(ctx context.Context, h *testhost.Host, command string) error
	}
	// A manager starts the servers by itself: Pacemaker, a container engine or Kubernetes.
	manager interface {
		wake(ctx context.Context, hosts []*testhost.Host) error
		// resume brings freshly booted hosts into the state in which an operator starts the recovery.
		resume(ctx context.Context) error
	}
	// A provisioner adds programs to the root file system that no Debian package has.
	provisioner interface {
		provision(ctx context.Context, options []string) error
	}
	// A memoryKeeper has state in shared memory, which belongs to a saved host.
	memoryKeeper interface {
		saveMemory(ctx context.Context, h *testhost.Host) error
		restoreMemory(ctx context.Context, h *testhost.Host) error
	}
	// A crasher kills servers and leaves their hosts running.
	crasher interface {
		crash(ctx context.Context, nodes []string) error
	}
)

func newCluster(suite, kind, prefix string, packages ...string) *Cluster {
	root := testhost.SharedRoot(suite, kind, append([]string{"systemd-sysv", "iproute2"}, packages...)...)
	c := &Cluster{Network: &testhost.Network{Root: root, Prefix: prefix}}
	c.Relocate(filepath.Join(testhost.WorkDir(), suite+"-"+kind))
	return c
}

// Relocate selects the directory of the cluster's state. Clusters of one kind can run at the same time in different directories.
func (c *Cluster) Relocate(dir string) {
	c.Dir, c.Ledger = dir, Ledger(filepath.Join(dir, "acknowledged"))
}

// Up creates the hosts and forms a cluster. The options depend on the product.
func (c *Cluster) Up(ctx context.Context, size int, options ...string) error {
	hosts := size
	if c.isSingleHost {
		hosts = 1
	}
	if p, ok := c.product.(provisioner); ok {
		if err := p.provision(ctx, options); err != nil {
			return err
		}
	}
	if err := c.Create(ctx, hosts); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 20*time.Minute)
	defer cancel()
	return c.product.form(ctx, size, options)
}

func (c *Cluster) hostNames() (names []string) {
	for _, h := range c.Hosts() {
		names = append(names, h.Name)
	}
	return names
}

// hostsFile returns an /etc/hosts with all hosts.
func (c *Cluster) hostsFile() string {
	file := "127.0.0.1 localhost\n"
	for _, h := range c.Hosts() {
		file += h.Address + " " + h.Name + "\n"
	}
	return file
}

// hostOf returns the host on which the commands for a node run.
func (c *Cluster) hostOf(node string) (*testhost.Host, error) {
	if c.isSingleHost {
		return c.containerHost(node), nil
	}
	hosts, err := c.Named(node)
	if err != nil {
		return nil, err
	}
	return hosts[0], nil
}

// Load writes through all nodes until the context ends or their hosts are off. A failed client reconnects.
func (c *Cluster) Load(ctx context.Context) error {
	return testhost.Each(c.product.nodes(), func(node string) error {
		h, err := c.hostOf(node)
		for err == nil && ctx.Err() == nil && h.IsOn() {
			if failure := c.product.write(ctx, node); errors.Is(failure, errLedger) {
				return failure
			}
			pause(ctx, 500*time.Millisecond)
		}
		return err
	})
}

func pause(ctx context.Context, d time.Duration) {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
}

// Stop shuts the server of a host down cleanly.
func (c *Cluster) Stop(ctx context.Context, h *testhost.Host) error {
	return h.Run(ctx, c.stopCommand())
}

// stopCommand tries twice: a client that reaches the socket during the stop starts the service, which cancels the job.
func (c *Cluster) stopCommand() string {
	return "systemctl stop " + c.units + " || systemctl stop " + c.units
}

// Crash kills the servers of these nodes, or of all, and leaves the hosts running.
func (c *Cluster) Crash(ctx context.Context, nodes []string) error {
	if len(nodes) == 0 {
		nodes = c.product.nodes()
	}
	if p, ok := c.product.(crasher); ok {
		return p.crash(ctx, nodes)
	}
	hosts, err := c.Named(nodes...)
	if err != nil {
		return err
	}
	return testhost.Each(hosts, func(h *testhost.Host) error {
		return h.Run(ctx, "systemctl kill --signal=KILL "+c.serverUnit(), c.stopCommand())
	})
}

// Wake boots hosts and starts their cluster manager, as after a power failure.
func (c *Cluster) Wake(ctx context.Context, hosts []*testhost.Host) error {
	m, ok := c.product.(manager)
	if !ok {
		return errors.New("this cluster has no manager that starts its servers")
	}
	if err := testhost.Each(hosts, func(h *testhost.Host) error { return h.Boot(ctx) }); err != nil {
		return err
	}
	return m.wake(ctx, hosts)
}

func (c *Cluster) serverUnit() string { return strings.Fields(c.units)[0] }

// Export writes each host's database files to DIR/HOST.tar and returns the file names.
// It then saves the hosts, so that every recovery starts from the exported state.
func (c *Cluster) Export(ctx context.Context, dir string) (archives []string, err error) {
	archive := func(h *testhost.Host) string { return filepath.Join(dir, h.Name+".tar") }
	isServing := "systemctl --quiet is-active " + c.serverUnit()
	if c.isSingleHost {
		isServing = "pgrep --exact mariadbd"
	}
	for _, h := range c.Hosts() {
		if h.Run(ctx, isServing) == nil {
			return nil, fmt.Errorf("a server is running on %s: stop or kill it first", h.Name)
		}
		archives = append(archives, archive(h))
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	return archives, testhost.Each(c.Hosts(), func(h *testhost.Host) error {
		if err := h.Boot(ctx); err != nil {
			return err
		}
		if err := c.Stop(ctx, h); err != nil {
			return err
		}
		f, err := os.Create(archive(h))
		if err != nil {
			return err
		}
		tar := h.Command(ctx, "cd / && tar --create --sparse "+c.backup)
		tar.Stdout, tar.Stderr = f, os.Stderr
		if err := errors.Join(tar.Run(), f.Close()); err != nil {
			return fmt.Errorf("archiving %s: %w", h.Name, err)
		}
		if p, ok := c.product.(memoryKeeper); ok {
			err = p.saveMemory(ctx, h)
		}
		return errors.Join(err, h.Save(ctx))
	})
}

// Report waits for the cluster, and prints how many acknowledged writes each node has.
func (c *Cluster) Report(ctx context.Context, w io.Writer) error {
	fmt.Fprintln(w, c.product.awaitRecovery(ctx))
	acknowledged, err := c.Ledger.Read()
	if err != nil {
		return err
	}
	for _, node := range c.product.nodes() {
		ctx, cancel := context.WithTimeout(ctx, time.Minute)
		stored, err := c.product.storedWrites(ctx, node)
		cancel()
		if err != nil {
			fmt.Fprintf(w, "%s is not back: %v\n", node, err)
			continue
		}
		fmt.Fprintf(w, "%s: %d of %d acknowledged writes are there\n", node, len(acknowledged)-len(Missing(acknowledged, stored)), len(acknowledged))
	}
	return nil
}

// describe returns the output of a status command, or its error.
func describe(ctx context.Context, h *testhost.Host, command string) string {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	out, err := h.Output(ctx, command)
	if err != nil {
		return err.Error()
	}
	return out
}
