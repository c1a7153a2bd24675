package testhost

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// lockFile waits for an exclusive lock, which lasts until the file is closed.
func lockFile(name string) (*os.File, error) {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_RDONLY, 0o644)
	if err != nil {
		return nil, err
	}
	if err := unix.Flock(int(f.Fd()), unix.LOCK_EX); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// startSwitch starts an idle process that keeps a new network namespace alive.
func startSwitch(record pidFile) error {
	cmd := exec.Command("sleep", "infinity")
	cmd.Dir = "/"
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Cloneflags: unix.CLONE_NEWNET}
	if err := cmd.Start(); err != nil {
		return err
	}
	return record.record(cmd.Process)
}

// onDisposableThread runs a function on a thread that ends with it, so the function may change the thread's namespaces.
func onDisposableThread(do func() error) error {
	result := make(chan error)
	go func() {
		runtime.LockOSThread()
		if unix.Gettid() != unix.Getpid() {
			result <- do()
			return
		}
		defer runtime.UnlockOSThread() // the main thread never ends: occupy it, and use another
		result <- onDisposableThread(do)
	}()
	return <-result
}

// initScript runs as process 1, because these mounts depend on the namespaces of the mounting process.
// It protects the settings of the shared kernel, and hides the trigger with which a cluster manager resets its machine.
const initScript = `
mount --types proc proc /proc
mount --types cgroup2 cgroup2 /sys/fs/cgroup
mount --bind --read-only /proc/sys /proc/sys
if [ -e /proc/sysrq-trigger ]; then mount --bind --read-only /dev/null /proc/sysrq-trigger; fi
if [ "$1" = engine ]; then
	mount --bind /proc/sys/net /proc/sys/net
	mount --options remount,bind,rw /proc/sys/net
	mount --make-rshared /
fi
exec /lib/systemd/systemd --unit=basic.target`

// startInit builds the host's namespaces on one thread, and forks its systemd from there.
func (h *Host) startInit(ctx context.Context) error {
	switchPID, running := h.network.switchProcess().lookup()
	if !running {
		return errors.New("the switch is not running")
	}
	cgroup, err := h.createCgroup()
	if err != nil {
		return err
	}
	defer cgroup.Close()
	console, err := os.Create(filepath.Join(h.dir, "console.log"))
	if err != nil {
		return err
	}
	defer console.Close()

	role := "server"
	if len(h.network.EngineDirs) > 0 {
		role = "engine"
	}
	systemd := exec.Command("/bin/sh", "-ec", initScript, "init", role)
	systemd.Env = []string{SearchPath, "container=testhost"}
	systemd.Stdout, systemd.Stderr = console, console
	systemd.SysProcAttr = &syscall.SysProcAttr{
		Setsid: true, Cloneflags: unix.CLONE_NEWPID, Unshareflags: unix.CLONE_NEWCGROUP, UseCgroupFD: true, CgroupFD: int(cgroup.Fd()),
	}
	err = onDisposableThread(func() error {
		if err := unix.Unshare(unix.CLONE_NEWNS | unix.CLONE_NEWNET | unix.CLONE_NEWUTS | unix.CLONE_NEWIPC); err != nil {
			return fmt.Errorf("creating namespaces: %w", err)
		}
		unix.Umask(0o022)
		cable := exec.CommandContext(ctx, "ip", "-batch", "-")
		cable.Stdin = strings.NewReader(fmt.Sprintf("link add eth0 type veth peer name %s netns %d\naddress add %s/24 dev eth0\nlink set eth0 up\nlink set lo up\n",
			h.Name, switchPID, h.Address))
		if err := errors.Join(unix.Sethostname([]byte(h.Name)), runQuietly(cable)); err != nil {
			return err
		}
		if err := h.enterRoot(ctx); err != nil {
			return err
		}
		return systemd.Start()
	})
	if err != nil {
		return err
	}
	return h.init().record(systemd.Process)
}

// A mount is one entry of a host's mount table. The target is relative to its root.
type mount struct {
	source, target, fsType string
	flags                  uintptr
	options                string
}

func (m mount) attach(root string) error {
	target := filepath.Join(root, m.target)
	var err error
	if strings.HasPrefix(m.source, "/dev/") && m.flags == unix.MS_BIND && m.source[1:] == m.target {
		err = os.WriteFile(target, nil, 0o644) // a device needs a file as its mount point
	} else {
		err = os.MkdirAll(target, 0o755)
	}
	if err == nil {
		err = unix.Mount(m.source, target, m.fsType, m.flags, m.options)
	}
	if err != nil {
		return fmt.Errorf("mounting %s on /%s: %w", m.source, m.target, err)
	}
	return nil
}

// mountImage mounts the host's image on its disk directory, and records the number of the loop device.
// The kernel releases the device with the host's mount namespace.
func (h *Host) mountImage(ctx context.Context) error {
	lock, err := lockFile(filepath.Join(filepath.Dir(h.network.Dir), "loop.lock")) // mount(8) finds and claims a device in two steps
	if err != nil {
		return err
	}
	defer lock.Close()
	if err := runQuietly(exec.CommandContext(ctx, "mount", "--types", "ext4", "--options", "loop,discard", h.imageFile(), h.diskDir())); err != nil {
		return err
	}
	var stat unix.Stat_t
	if err := unix.Stat(h.diskDir(), &stat); err != nil {
		return err
	}
	return os.WriteFile(h.deviceFile(), fmt.Appendf(nil, "%d:%d", unix.Major(stat.Dev), unix.Minor(stat.Dev)), 0o644)
}

// prepareOverlay returns the mount options of the host's root. Only a host with an image executes its syncs.
func (h *Host) prepareOverlay(ctx context.Context) (string, error) {
	work := filepath.Join(h.dir, "overlay-work")
	durability := ",volatile"
	if h.network.HasImages {
		work = filepath.Join(h.diskDir(), "overlay-work")
		durability = ""
		if err := h.mountImage(ctx); err != nil {
			return "", err
		}
	}
	options := fmt.Sprintf("lowerdir=%s,upperdir=%s,workdir=%s%s", h.network.Root.Dir, h.upperDir(), work, durability)
	return options, errors.Join(os.RemoveAll(work), os.Mkdir(work, 0o700)) // a volatile overlay refuses to reuse it
}

// enterRoot mounts the host's file systems and makes them the root of the calling thread.
func (h *Host) enterRoot(ctx context.Context) error {
	root := filepath.Join(h.dir, "mnt")
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return err
	}
	overlay, err := h.prepareOverlay(ctx)
	if err != nil {
		return err
	}
	table := []mount{
		{"overlay", "", "overlay", 0, overlay},
		{"sysfs", "sys", "sysfs", unix.MS_RDONLY, ""},
		{"tmpfs", "run", "tmpfs", 0, "mode=0755"},
		{"tmpfs", "dev", "tmpfs", 0, "mode=0755"},
		{"tmpfs", "dev/shm", "tmpfs", 0, "mode=1777"},
		{"devpts", "dev/pts", "devpts", 0, "newinstance,ptmxmode=0666"},
	}
	for _, device := range []string{"full", "null", "random", "tty", "urandom", "zero"} {
		table = append(table, mount{source: "/dev/" + device, target: "dev/" + device, flags: unix.MS_BIND})
	}
	for _, dir := range h.network.EngineDirs {
		source := filepath.Join(h.diskDir(), "engine", dir)
		if err := os.MkdirAll(source, 0o755); err != nil {
			return err
		}
		table = append(table, mount{source: source, target: dir, flags: unix.MS_BIND})
	}
	layers, err := h.borrowedLayers()
	if err != nil {
		return err
	}
	for target, source := range layers {
		table = append(table, mount{source: source, target: target, flags: unix.MS_BIND})
	}
	for _, m := range table {
		if err := m.attach(root); err != nil {
			return err
		}
	}
	if err := unix.Chdir(root); err != nil {
		return err
	}
	if err := errors.Join(os.Symlink("pts/ptmx", "dev/ptmx"), os.Symlink("/proc/self/fd", "dev/fd"), unix.PivotRoot(".", ".")); err != nil {
		return err
	}
	return unix.Unmount(".", unix.MNT_DETACH) // the old root, as in the notes of pivot_root(2)
}
