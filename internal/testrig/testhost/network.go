// Package testhost runs disposable Debian hosts on one Linux machine, for tests with real servers.
//
// A host is a systemd in its own namespaces, on an overlay of a root file system that
// all hosts share. Hosts reach each other through a bridge in a private network
// namespace, and nothing else. All state is in files, so several processes can
// operate the same hosts. docs/dev/test-hosts.md lists the requirements and limits.
package testhost

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// The switch has two bridges. Partition moves hosts to the second one.
const (
	mainBridge   = "main"
	islandBridge = "island"
)

// WorkDir returns the directory for root file systems and hosts. It must not be on an overlay.
func WorkDir() string {
	dir := cmp.Or(os.Getenv("REALHOSTS"), filepath.Join(os.TempDir(), "realhosts"))
	if absolute, err := filepath.Abs(dir); err == nil {
		return absolute
	}
	return dir
}

// A Network is a set of hosts on one switch.
type Network struct {
	Dir    string // holds the state of the switch and the hosts
	Root   RootFS
	Prefix string // of the host names, which end in the host's number
	// EngineDirs are the storage directories of a container engine. They bypass the
	// overlay, because the engine needs them as upper layers of its own overlays.
	EngineDirs []string
	// HasImages gives each host a file system in an image file, which CutPower needs.
	HasImages bool
	// Files are written to each new host, by absolute name, before its first boot.
	Files map[string]string

	origin *Network // of a clone: the first original, which has the container images
}

// Host returns the host with a number, starting at 1. It need not exist yet.
func (n *Network) Host(number int) *Host {
	name := n.Prefix + strconv.Itoa(number)
	return &Host{Name: name, Address: fmt.Sprintf("10.0.0.%d", number), network: n, dir: filepath.Join(n.Dir, name)}
}

// Hosts returns the existing hosts in order.
func (n *Network) Hosts() (hosts []*Host) {
	for {
		next := n.Host(len(hosts) + 1)
		if _, err := os.Stat(next.dir); err != nil {
			return hosts
		}
		hosts = append(hosts, next)
	}
}

// Named returns the hosts with these names, or all hosts if there is no name.
func (n *Network) Named(names ...string) (hosts []*Host, err error) {
	all := n.Hosts()
	if len(names) == 0 {
		return all, nil
	}
	for _, name := range names {
		i := slices.IndexFunc(all, func(h *Host) bool { return h.Name == name })
		if i < 0 {
			return nil, fmt.Errorf("unknown host %q", name)
		}
		hosts = append(hosts, all[i])
	}
	return hosts, nil
}

// Create completes the root file system, starts the switch and boots new hosts.
func (n *Network) Create(ctx context.Context, count int) error {
	if err := n.Root.Ensure(ctx); err != nil {
		return err
	}
	if err := n.createSwitch(ctx); err != nil {
		return err
	}
	for range count {
		if _, err := n.AddHost(); err != nil {
			return err
		}
	}
	return Each(n.Hosts(), func(h *Host) error { return h.Boot(ctx) })
}

func (n *Network) createSwitch(ctx context.Context) error {
	if err := os.Mkdir(n.Dir, 0o755); err != nil {
		return fmt.Errorf("cannot create the hosts (remove earlier ones first): %w", err)
	}
	if err := startSwitch(n.switchProcess()); err != nil {
		return fmt.Errorf("starting the switch: %w", err)
	}
	return n.configureSwitch(ctx, "link add "+mainBridge+" up type bridge", "link add "+islandBridge+" up type bridge")
}

// Clone copies the disks of all hosts, as they are at one moment, to hosts with the same names and addresses on a switch of their own.
// The clones are powered off. The caller destroys them before the originals, also after an error.
func (n *Network) Clone(ctx context.Context, dir string) (*Network, error) {
	clone := &Network{Dir: dir, Root: n.Root, Prefix: n.Prefix, EngineDirs: n.EngineDirs, Files: n.Files, origin: cmp.Or(n.origin, n)}
	clone.HasImages = n.HasImages
	if n.HasImages && slices.ContainsFunc(n.Hosts(), (*Host).IsOn) { // the image lacks what is in the page cache
		return clone, errors.New("hosts with images can be cloned only while they are off")
	}
	if err := clone.createSwitch(ctx); err != nil {
		return clone, err
	}

	running := slices.DeleteFunc(n.Hosts(), func(h *Host) bool { return !h.IsOn() })
	return clone, Suspend(ctx, running, func() error {
		for i, h := range n.Hosts() {
			if err := h.copyDisk(ctx, clone.Host(i+1)); err != nil {
				return err
			}
		}
		return nil
	})
}

// AddHost creates one more host, which is powered off.
func (n *Network) AddHost() (*Host, error) {
	h := n.Host(len(n.Hosts()) + 1)
	id := make([]byte, 16)
	_, _ = rand.Read(id) // never fails
	// An empty machine-id would make systemd apply its first-boot presets and enable all units.
	identity := map[string]string{"/etc/machine-id": fmt.Sprintf("%x\n", id), "/etc/hostname": h.Name + "\n"}
	if err := os.MkdirAll(h.upperDir(), 0o755); err != nil {
		return h, err
	}
	return h, errors.Join(writeFiles(h.upperDir(), identity), writeFiles(h.upperDir(), n.Files))
}

// Partition lets these hosts reach only each other. Without hosts it heals the network.
// A host that boots joins the main side.
func (n *Network) Partition(ctx context.Context, isolated ...*Host) error {
	var commands []string
	for _, h := range n.Hosts() {
		bridge := mainBridge
		if slices.ContainsFunc(isolated, func(other *Host) bool { return other.Name == h.Name }) {
			bridge = islandBridge
		}
		if h.IsOn() {
			commands = append(commands, "link set dev "+h.Name+" master "+bridge)
		}
	}
	return n.configureSwitch(ctx, commands...)
}

// Shutdown ends all processes of the network. Its hosts can still be cloned.
func (n *Network) Shutdown() error {
	return errors.Join(Each(n.Hosts(), (*Host).PowerOff), n.switchProcess().kill())
}

// Destroy ends all processes of the network and deletes its hosts. The root file system stays.
func (n *Network) Destroy() error {
	if err := n.Shutdown(); err != nil {
		return err
	}
	return os.RemoveAll(n.Dir)
}

func (n *Network) switchProcess() pidFile { return pidFile(filepath.Join(n.Dir, "switch.pid")) }

// configureSwitch runs commands of ip(8) in the network namespace of the switch.
func (n *Network) configureSwitch(ctx context.Context, commands ...string) error {
	pid, running := n.switchProcess().lookup()
	if !running {
		return fmt.Errorf("the switch of %s is not running", n.Dir)
	}
	cmd := exec.CommandContext(ctx, "nsenter", "--net", "--target", strconv.Itoa(pid), "ip", "-batch", "-")
	cmd.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
	return runQuietly(cmd)
}
