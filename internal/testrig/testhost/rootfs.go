package testhost

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// completeMarker holds the suite of a root file system whose bootstrap has finished.
const completeMarker = ".suite"

// A RootFS is a Debian installation that hosts use as their read-only lower layer.
type RootFS struct {
	Dir      string
	Suite    string
	Packages []string
	// Backports are the packages that come from the backports of the suite, with the dependencies that they need from there.
	Backports []string
}

// SharedRoot returns the root file system for a kind of cluster in WorkDir.
func SharedRoot(suite, kind string, packages ...string) RootFS {
	return RootFS{Dir: filepath.Join(WorkDir(), "roots", suite+"-"+kind), Suite: suite, Packages: packages}
}

// Ensure bootstraps the root file system if it is missing, and installs missing packages.
func (r RootFS) Ensure(ctx context.Context) error {
	if err := os.MkdirAll(filepath.Dir(r.Dir), 0o755); err != nil {
		return err
	}
	lock, err := lockFile(r.Dir + ".lock")
	if err != nil {
		return err
	}
	defer lock.Close()
	suite, err := os.ReadFile(filepath.Join(r.Dir, completeMarker))
	if err != nil {
		if err := r.bootstrap(ctx); err != nil {
			return err
		}
	} else if found := strings.TrimSpace(string(suite)); found != r.Suite {
		return fmt.Errorf("%s is Debian %s, not %s", r.Dir, found, r.Suite)
	}
	database, err := os.ReadFile(filepath.Join(r.Dir, "var/lib/dpkg/status"))
	if err != nil {
		return err
	}
	if missing := missingPackages(string(database), r.Packages); len(missing) > 0 {
		if err := r.install(ctx, missing); err != nil {
			return err
		}
	}
	if missing := missingPackages(string(database), r.Backports); len(missing) > 0 {
		return r.installBackports(ctx, missing)
	}
	return nil
}

// installBackports uses the mirror that debootstrap has configured.
func (r RootFS) installBackports(ctx context.Context, packages []string) error {
	sources, err := os.ReadFile(filepath.Join(r.Dir, "etc/apt/sources.list"))
	if err != nil {
		return err
	}

	suite := r.Suite + "-backports"
	backports := strings.ReplaceAll(string(sources), " "+r.Suite+" ", " "+suite+" ")
	if err := writeFiles(r.Dir, map[string]string{"/etc/apt/sources.list.d/backports.list": backports}); err != nil {
		return err
	}
	return r.install(ctx, append([]string{"--target-release", suite}, packages...))
}

// bootstrap builds the base system under another name, so that an interrupted run is simply repeated.
func (r RootFS) bootstrap(ctx context.Context) error {
	if entries, _ := os.ReadDir(r.Dir); len(entries) > 0 {
		return fmt.Errorf("%s is not a complete root file system: remove it", r.Dir)
	}
	partial := r.Dir + ".partial"
	if err := os.RemoveAll(partial); err != nil {
		return err
	}
	args := append([]string{"debootstrap", "--variant=minbase", r.Suite, partial}, machineMirror(ctx)...)
	if err := runQuietly(installer(ctx, args...)); err != nil {
		return err
	}
	for name, content := range map[string]string{
		"usr/sbin/policy-rc.d":             "#!/bin/sh\n# Packages must not start their services.\nexit 101\n",
		"etc/dpkg/dpkg.cfg.d/no-documents": "path-exclude=/usr/share/doc/*\npath-exclude=/usr/share/man/*\npath-exclude=/usr/share/locale/*\n",
		completeMarker:                     r.Suite + "\n",
	} {
		if err := os.WriteFile(filepath.Join(partial, name), []byte(content), FileMode(content)); err != nil {
			return err
		}
	}
	return errors.Join(os.RemoveAll(r.Dir), os.Rename(partial, r.Dir))
}

// machineMirror returns the Debian mirror of this machine's apt. Without one, debootstrap uses its default.
func machineMirror(ctx context.Context) []string {
	out, _ := exec.CommandContext(ctx, "apt-get", "indextargets", "--format", "$(REPO_URI)", "Identifier: Packages", "Label: Debian").Output()
	mirrors := strings.Fields(string(out))
	return mirrors[:min(len(mirrors), 1)]
}

func (r RootFS) install(ctx context.Context, packages []string) error {
	const script = `root=$1; shift
		for file in /etc/hosts /etc/resolv.conf; do cp --dereference --remove-destination $file "$root$file"; done
		mount --types proc proc "$root/proc"
		mount --rbind /dev "$root/dev"
		chroot "$root" sh -ec 'dpkg --configure --pending || true
			apt-get update
			apt-get install --yes --fix-broken --no-install-recommends "$@"
			apt-get clean
			find /var/lib/apt/lists -type f -delete' sh "$@"`
	return runQuietly(installer(ctx, append([]string{"sh", "-ec", script, "sh", r.Dir}, packages...)...))
}

// installer prepares a command whose mounts and child processes cannot outlive it.
func installer(ctx context.Context, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, "unshare", append([]string{"--mount", "--pid", "--kill-child", "--"}, args...)...)
	cmd.Env = append(os.Environ(), SearchPath, "LC_ALL=C", "TMPDIR=/tmp", "DEBIAN_FRONTEND=noninteractive", "DPKG_FORCE=unsafe-io")
	return cmd
}

// missingPackages returns the wanted packages that dpkg's status file does not list as fully installed.
func missingPackages(database string, wanted []string) []string {
	installed := map[string]bool{}
	name := ""
	for line := range strings.SplitSeq(database, "\n") {
		if value, ok := strings.CutPrefix(line, "Package: "); ok {
			name = value
		} else if line == "Status: install ok installed" {
			installed[name] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(wanted), func(name string) bool { return installed[name] })
}
