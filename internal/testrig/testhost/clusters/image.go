package clusters

import (
	"archive/tar"
	"bytes"
	"context"
	"crypto/sha256"
	"debug/elf"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost"
)

// An image is a container image made from a root file system, so that the hosts need no registry.
type image struct {
	tag    string
	root   testhost.RootFS
	files  map[string]string // a second layer, by names relative to /; one that ends in / is a directory that group 0 may write to
	config map[string]any    // the "config" object of the OCI image configuration
}

// building lets hosts that need the same image wait for one build, which takes a gigabyte of memory.
var building sync.Mutex

// loadInto pipes the image, in the format of `docker save`, to a command on a host.
func (i image) loadInto(ctx context.Context, h *testhost.Host, loader string) error {
	name, err := i.archive(ctx)
	if err != nil {
		return fmt.Errorf("building the image %s: %w", i.tag, err)
	}
	f, err := os.Open(name)
	if err != nil {
		return err
	}
	defer f.Close()
	cmd := h.Command(ctx, loader)
	cmd.Stdin = f
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", loader, err, out)
	}
	return nil
}

// archive returns the image's file. It is kept next to the root file system, under a name that depends on the definition.
func (i image) archive(ctx context.Context) (string, error) {
	definition := sha256.Sum256(fmt.Append(nil, i.tag, i.files, i.config))
	name := fmt.Sprintf("%s.image-%x.tar", i.root.Dir, definition[:6])

	building.Lock()
	defer building.Unlock()
	if _, err := os.Stat(name); err == nil {
		return name, nil
	}
	if err := i.root.Ensure(ctx); err != nil {
		return "", err
	}
	f, err := os.CreateTemp(filepath.Dir(name), "image-*.partial")
	if err != nil {
		return "", err
	}
	defer os.Remove(f.Name())
	if err := errors.Join(i.write(ctx, f), f.Close()); err != nil {
		return "", err
	}
	return name, os.Rename(f.Name(), name)
}

func (i image) write(ctx context.Context, w io.Writer) error {
	args := []string{"--create", "--numeric-owner", "--directory", i.root.Dir}
	for _, unneeded := range []string{"dev/*", "var/lib/mysql/*", "var/log/*", "var/cache/*", "usr/lib/systemd", "usr/bin/mariadb-test*"} {
		args = append(args, "--exclude=./"+unneeded)
	}
	base, err := exec.CommandContext(ctx, "tar", append(args, ".")...).Output()
	if err != nil {
		return err
	}
	var additions bytes.Buffer
	if err := writeTar(&additions, i.files); err != nil {
		return err
	}
	digest := func(layer []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(layer)) }
	settings := map[string]any{"Env": []string{testhost.SearchPath}}
	maps.Copy(settings, i.config)
	config, configErr := json.Marshal(map[string]any{
		"os": "linux", "architecture": runtime.GOARCH, "config": settings,
		"rootfs": map[string]any{"type": "layers", "diff_ids": []string{digest(base), digest(additions.Bytes())}},
	})
	manifest, manifestErr := json.Marshal([]map[string]any{{"RepoTags": []string{i.tag}, "Config": "config.json", "Layers": []string{"base.tar", "additions.tar"}}})
	return errors.Join(configErr, manifestErr, writeTar(w, map[string]string{
		"manifest.json": string(manifest), "config.json": string(config), "base.tar": string(base), "additions.tar": additions.String(),
	}))
}

func writeTar(w io.Writer, files map[string]string) error {
	archive := tar.NewWriter(w)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		content := files[name]
		header := &tar.Header{Name: name, Size: int64(len(content)), Mode: int64(testhost.FileMode(content))}
		if strings.HasSuffix(name, "/") {
			header.Typeflag = tar.TypeDir
			header.Mode = 0o775
		}
		if name == socketDirectory {
			header.Mode = 0o1777
		}
		if strings.HasPrefix(content, elf.ELFMAG) {
			header.Mode = 0o755
		}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := io.WriteString(archive, content); err != nil {
			return err
		}
	}
	return archive.Close()
}

const (
	mariadbTag   = "real-mariadb:1"
	rootPassword = "real"

	// containerClient connects as root inside a container of the image.
	containerClient = `sh -c 'exec mariadb --user=root --password="$MARIADB_ROOT_PASSWORD" "$@"' mariadb`

	// mariadbEntrypoint has the behaviour of the official image that matters in a recovery: the server runs
	// as user 999, root needs a password, a volume without the directory mysql is initialized and gets a new
	// password for the health check, and no position is recovered (MariaDB/mariadb-docker docker-entrypoint.sh).
	mariadbEntrypoint = `#!/bin/sh -e
case $1 in
-*) set -- mariadbd "$@" ;;
mariadbd) ;;
*) exec "$@" ;;
esac
if [ "$(id --user)" != 999 ]; then
	install --directory --owner=mysql /run/mysqld
	chown --recursive mysql:mysql /var/lib/mysql
	exec setpriv --reuid=999 --regid=999 --clear-groups "$0" "$@"
fi
if [ ! -e /var/lib/mysql/mysql ]; then
	mariadb-install-db --wsrep-on=OFF --skip-test-db --auth-root-authentication-method=normal >/dev/null
	password=$(cat /proc/sys/kernel/random/uuid)
	(umask 077 && printf '[mariadb-client]\nuser=healthcheck\npassword=%s\n' "$password" >/var/lib/mysql/.my-healthcheck.cnf)
	mariadbd --bootstrap --wsrep-on=OFF <<-END
		FLUSH PRIVILEGES;
		SET PASSWORD FOR root@localhost = PASSWORD('$MARIADB_ROOT_PASSWORD');
		CREATE USER healthcheck@localhost IDENTIFIED BY '$password';
	END
fi
exec "$@"
`
)

func mariadbImage(suite string) image {
	return image{
		tag:  mariadbTag,
		root: NewGalera(suite).Root,
		files: map[string]string{
			"usr/local/bin/docker-entrypoint.sh":      mariadbEntrypoint,
			strings.TrimPrefix(galeraOptionFile, "/"): galeraOptions + "innodb_use_native_aio = OFF\nskip_name_resolve = ON\n",
			"etc/passwd": "root:x:0:0::/root:/bin/bash\nmysql:x:999:999::/var/lib/mysql:/bin/sh\nnobody:x:65534:65534::/:/bin/false\n",
			"etc/group":  "root:x:0:\nmysql:x:999:\nnogroup:x:65534:\n",
		},
		config: map[string]any{"Entrypoint": []string{"docker-entrypoint.sh"}, "Cmd": []string{"mariadbd"}, "Volumes": map[string]any{"/var/lib/mysql": struct{}{}}},
	}
}

// recordNodes stores the node names of a single-host cluster for later processes.
func (c *Cluster) recordNodes(format string, first, count int) error {
	var list strings.Builder
	for i := range count {
		fmt.Fprintf(&list, format+"\n", first+i)
	}
	return os.WriteFile(filepath.Join(c.Dir, "nodes"), []byte(list.String()), 0o644)
}

func (c *Cluster) recordedNodes() []string {
	list, _ := os.ReadFile(filepath.Join(c.Dir, "nodes")) // missing until the cluster is formed
	return strings.Fields(string(list))
}
