package testhost

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// SearchPath is root's PATH on Debian.
const SearchPath = "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

const bootTimeout = 3 * time.Minute

// A Host is one machine of a Network.
type Host struct {
	Name    string
	Address string
	network *Network
	dir     string
}

func (h *Host) init() pidFile    { return pidFile(filepath.Join(h.dir, "init.pid")) }
func (h *Host) diskDir() string  { return filepath.Join(h.dir, "disk") }
func (h *Host) savedDir() string { return filepath.Join(h.dir, "saved") }
func (h *Host) upperDir() string { return filepath.Join(h.diskDir(), "upper") }

// Network returns the network of the host.
func (h *Host) Network() *Network { return h.network }

// IsOn reports whether the host is powered on.
func (h *Host) IsOn() bool {
	_, running := h.init().lookup()
	return running
}

// Boot powers the host on, unless it is on. It boots to basic.target: socket units listen, but no server starts.
func (h *Host) Boot(ctx context.Context) error {
	lock, err := lockFile(filepath.Join(h.dir, "power.lock"))
	if err != nil {
		return err
	}
	defer lock.Close()
	if h.IsOn() {
		return nil
	}
	if err := h.ensureImage(ctx); err != nil {
		return err
	}
	// The kernel removes the port of the previous boot in its own time.
	_ = h.network.configureSwitch(ctx, "link delete dev "+h.Name)
	if err := h.startInit(ctx); err != nil {
		return fmt.Errorf("booting %s: %w", h.Name, err)
	}
	if err := h.network.configureSwitch(ctx, "link set dev "+h.Name+" master "+mainBridge+" up"); err != nil {
		return err
	}
	err = Retry(ctx, bootTimeout, func(ctx context.Context) error {
		if !h.IsOn() {
			return nil
		}
		if _, err := os.Stat(h.Path("/run/systemd/private")); err != nil {
			return err
		}
		return h.Run(ctx, "systemctl start basic.target")
	})
	if err != nil || !h.IsOn() {
		console, _ := os.ReadFile(filepath.Join(h.dir, "console.log"))
		return errors.Join(fmt.Errorf("%s did not boot: %s", h.Name, console), err)
	}
	return nil
}

// PowerOff kills all processes of the host. Their writes survive, synced or not.
func (h *Host) PowerOff() error {
	if err := h.init().kill(); err != nil {
		return fmt.Errorf("powering off %s: %w", h.Name, err)
	}
	return h.removeCgroup()
}

// Suspend freezes the services of hosts while a function runs, as a storage snapshot does.
func Suspend(ctx context.Context, hosts []*Host, during func() error) error {
	err := Each(hosts, func(h *Host) error { return h.setFrozen(ctx, true) })
	if err == nil {
		err = during()
	}
	return errors.Join(err, Each(hosts, func(h *Host) error { return h.setFrozen(ctx, false) }))
}

// Save powers the host off and keeps a copy of its disk for Restore.
func (h *Host) Save(ctx context.Context) error {
	return h.replaceOffline(ctx, h.diskDir(), h.savedDir())
}

// Restore powers the host off and reverts its disk to the last Save.
func (h *Host) Restore(ctx context.Context) error {
	if _, err := os.Stat(h.savedDir()); err != nil {
		return fmt.Errorf("%s has no saved state: %w", h.Name, err)
	}
	return h.replaceOffline(ctx, h.savedDir(), h.diskDir())
}

func (h *Host) replaceOffline(ctx context.Context, source, target string) error {
	if h.network.HasImages {
		return fmt.Errorf("%s has an image, which cannot be saved or restored", h.Name)
	}
	if err := h.PowerOff(); err != nil {
		return err
	}
	if err := os.RemoveAll(target); err != nil {
		return err
	}
	return Copy(ctx, source, target)
}

// Path returns the name under which this machine sees a file of the running host.
// The file must not be reached through an absolute symbolic link.
func (h *Host) Path(name string) string {
	pid, _ := h.init().lookup() // /proc/0 does not exist
	return fmt.Sprintf("/proc/%d/root%s", pid, name)
}

// WriteFiles writes files, by absolute name, on the running host.
func (h *Host) WriteFiles(files map[string]string) error {
	return writeFiles(h.Path("/"), files)
}

// Overlay copies the files of a directory of this machine over the root of the running host.
func (h *Host) Overlay(ctx context.Context, dir string) error {
	copying := exec.CommandContext(ctx, "cp", "-a", "--remove-destination", dir+"/.", h.Path("/")+"/")
	if out, err := copying.CombinedOutput(); err != nil {
		return fmt.Errorf("copy %s to %s: %w: %s", dir, h.Name, err, out)
	}
	return nil
}

func writeFiles(dir string, files map[string]string) error {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return err
	}
	defer root.Close()
	for name, content := range files {
		name = strings.TrimPrefix(name, "/")
		err = errors.Join(err, root.MkdirAll(path.Dir(name), 0o755), root.WriteFile(name, []byte(content), FileMode(content)))
	}
	return err
}

// FileMode returns the permissions for a generated file: scripts are executable.
func FileMode(content string) fs.FileMode {
	if strings.HasPrefix(content, "#!") {
		return 0o755
	}
	return 0o644
}

// Command prepares a bash script that runs on the host as root, in root's home directory.
func (h *Host) Command(ctx context.Context, script string) *exec.Cmd {
	pid, running := h.init().lookup()
	cmd := exec.CommandContext(ctx, "nsenter", "--all", "--root", "--wd", "--target", strconv.Itoa(pid), "/bin/bash", "-c", "umask 022; cd /root\n"+script)
	cmd.Env = []string{SearchPath, "HOME=/root", "LC_ALL=C.UTF-8"}
	if !running {
		cmd.Err = fmt.Errorf("%s is powered off", h.Name)
	}
	// nsenter does not pass signals on to the script.
	cmd.Cancel = func() error { return killDescendants(cmd.Process) }
	cmd.WaitDelay = 10 * time.Second
	return cmd
}

// Output runs a script and returns its trimmed standard output. An error includes all output.
func (h *Host) Output(ctx context.Context, script string) (string, error) {
	var stdout, stderr strings.Builder
	cmd := h.Command(ctx, script)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return "", fmt.Errorf("on %s: %s: %w\n%s%s", h.Name, script, err, &stdout, &stderr)
	}
	return strings.TrimSpace(stdout.String()), nil
}

// Run runs scripts in order, up to the first that fails.
func (h *Host) Run(ctx context.Context, scripts ...string) error {
	for _, script := range scripts {
		if _, err := h.Output(ctx, script); err != nil {
			return err
		}
	}
	return nil
}
