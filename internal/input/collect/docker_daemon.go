package collect

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/input/containerstart"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// requireDockerDaemon fails if the daemon that the docker client would reach is stopped. The client must not be asked: its
// connection to docker.socket starts the daemon, and that starts every container with a restart policy.
// Podman needs no such check: its client has no daemon, and podman.service starts no container.
func requireDockerDaemon(ctx context.Context) error {
	endpoint, err := url.Parse(dockerEndpoint())
	if err != nil {
		return nil // the client rejects it too
	}
	systemctl := []string{"systemctl"}
	dataRoot := containerstart.DockerRoot(os.DirFS("/"))
	switch {
	case endpoint.Scheme == "ssh":
		return requireRemoteDockerDaemon(ctx, endpoint)
	case endpoint.Scheme == "unix" && strings.HasPrefix(endpoint.Path, "/run/user/"): // rootless
		home, _ := os.UserHomeDir() // only the advice has it
		systemctl = append(systemctl, "--user")
		dataRoot = path.Join("/", home, ".local/share/docker")
	case endpoint.Scheme == "unix" && !slices.Contains([]string{"/run/docker.sock", "/var/run/docker.sock"}, endpoint.Path):
		return nil // of Docker Desktop, Podman or a virtual machine
	case endpoint.Scheme == "tcp" && !slices.Contains([]string{"localhost", "127.0.0.1", "::1"}, endpoint.Hostname()):
		return nil // its systemd cannot be asked
	}
	if !isUnitStopped(ctx, systemctl, "docker.service") {
		return nil
	}
	if isProcessRunning("dockerd") && unitProperty(ctx, systemctl, "docker.socket", "ActiveState") != "active" {
		return nil // a snap, or a daemon that was started by hand
	}
	return errDaemonStopped("", readWithoutDaemon(os.DirFS("/"), dataRoot))
}

// readWithoutDaemon returns the command line that analyzes the data directories of all database containers.
func readWithoutDaemon(machine fs.FS, dataRoot string) string {
	stored := containerstart.ReadStored(machine, dataRoot)
	if len(stored) == 0 {
		return recovery.Line("sudo lastwrite analyze %s", path.Join(dataRoot, "volumes")) + "\nBind mounts are not there: name their directories too."
	}
	return analyzeStored(stored)
}

func analyzeStored(stored []containerstart.Stored) string {
	return "sudo lastwrite analyze " + recovery.Words(lists.Distinct(stored, func(s containerstart.Stored) string { return s.Definition.Name + "=" + s.DataDir }))
}

func requireRemoteDockerDaemon(ctx context.Context, endpoint *url.URL) error {
	destination := strings.TrimPrefix(endpoint.User.Username()+"@"+endpoint.Hostname(), "@")
	if !validDestination.MatchString(destination) {
		return fmt.Errorf("the Docker host %q is not [USER@]HOST", destination)
	}
	systemctl := []string{"ssh", "-T", "-o", "ConnectTimeout=15"}
	if port := endpoint.Port(); port != "" {
		systemctl = append(systemctl, "-p", port)
	}
	systemctl = append(systemctl, "--", destination, "systemctl")
	if isUnitStopped(ctx, systemctl, "docker.service") && unitProperty(ctx, systemctl, "docker.socket", "ActiveState") == "active" {
		return errDaemonStopped(" on "+endpoint.Hostname(), recovery.Line("lastwrite collect --ssh %s --out DIR", destination))
	}
	return nil
}

func errDaemonStopped(where, instead string) error {
	return fmt.Errorf("the Docker daemon%s is stopped. Do not start it, and run no docker command: "+
		"the daemon would start the database containers, which change their files. Read the volumes without it:\n%s", where, instead)
}

func isUnitStopped(ctx context.Context, systemctl []string, unit string) bool {
	return slices.Contains([]string{"inactive", "failed", "deactivating"}, unitProperty(ctx, systemctl, unit, "ActiveState")) &&
		unitProperty(ctx, systemctl, unit, "LoadState") != "not-found"
}

// unitProperty returns "" on a host without systemd.
func unitProperty(ctx context.Context, systemctl []string, unit, name string) string {
	out, _ := runClient(ctx, nil, slices.Concat(systemctl, []string{"show", "-p", name, unit})...)
	for line := range strings.Lines(string(out)) {
		if value, ok := strings.CutPrefix(line, name+"="); ok {
			return strings.TrimSpace(value)
		}
	}
	return ""
}

func isProcessRunning(program string) bool {
	files, _ := filepath.Glob("/proc/[0-9]*/comm") // the pattern is valid
	return slices.ContainsFunc(files, func(file string) bool {
		name, _ := os.ReadFile(file) // it may have ended
		return string(name) == program+"\n"
	})
}

// dockerEndpoint returns the address that the client connects to (docker/cli cli/command/cli.go resolveContextName).
func dockerEndpoint() string {
	if host := os.Getenv("DOCKER_HOST"); host != "" {
		return host
	}
	home, _ := os.UserHomeDir() // without one the client has no contexts either
	dir := cmp.Or(os.Getenv("DOCKER_CONFIG"), filepath.Join(home, ".docker"))
	var config struct{ CurrentContext string }
	readOptionalJSON(filepath.Join(dir, "config.json"), &config)
	id := sha256.Sum256([]byte(cmp.Or(os.Getenv("DOCKER_CONTEXT"), config.CurrentContext)))
	var meta struct {
		Endpoints struct{ Docker struct{ Host string } }
	}
	readOptionalJSON(filepath.Join(dir, "contexts", "meta", fmt.Sprintf("%x", id), "meta.json"), &meta)
	return cmp.Or(meta.Endpoints.Docker.Host, "unix:///var/run/docker.sock")
}

// readOptionalJSON leaves the defaults in place if the file is absent or invalid.
func readOptionalJSON(file string, settings any) {
	if text, err := os.ReadFile(file); err == nil {
		_ = json.Unmarshal(text, settings)
	}
}
