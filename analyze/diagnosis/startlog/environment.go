package startlog

import "regexp"

// An Environment is the program that manages a server's container; "" for a server without one.
// Text only suggests it, so it selects hints, and never the commands of a plan.
type Environment string

// The environments with containers.
const (
	Kubectl Environment = "kubectl"
	Podman  Environment = "podman"
	Docker  Environment = "docker"
)

// environmentSigns are tried in order: an image shows Docker only if nothing shows another program.
var environmentSigns = []struct {
	environment Environment
	sign        *regexp.Regexp
}{
	// These servers run on the host, and some of them run containers themselves.
	{"", regexp.MustCompile(`(?i)dqlite|cowsql|\b(?:lxd|incus)|(?:mariadb|mysqld?|manticore)\.service`)},
	{Kubectl, regexp.MustCompile(`(?i)\b(?:kubectl|kubernetes|k8s|helm|(?:mariadb|cluster)-operator|statefulset|crashloopbackoff|pods?|svc\.cluster\.local)\b`)},
	{Podman, regexp.MustCompile(`(?i)\bpodman\b`)},
	{Docker, regexp.MustCompile(`(?i)\bdocker\b|\[Entrypoint\]`)},
}

// EnvironmentOf returns the environment that the beginning of a text shows. family is that of its server, or "".
func EnvironmentOf(family string, text []byte) Environment {
	const sampled = 16 << 10
	if family == "cowsql" {
		return ""
	}

	for _, s := range environmentSigns {
		if s.sign.Match(text[:min(len(text), sampled)]) {
			return s.environment
		}
	}
	return ""
}

// LogCommand returns the command that prints a server's log, with a placeholder for its name.
func (e Environment) LogCommand() string {
	switch e {
	case "":
		return "journalctl -b -u UNIT"
	case Kubectl:
		return "kubectl logs POD"
	}
	return string(e) + " logs CONTAINER 2>&1"
}
