package recovery

import "regexp"

// Docker hosts run a container for each server.
const Docker Kind = "docker"

var OnDocker = &container{
	name: Docker, Program: "docker", Root: "/var/lib/docker/volumes", descriptions: dockerContainers,
	note: "If the Docker daemon is off, the first docker command starts it, and with it all containers that have a restart policy. " +
		"recover.sh prevents that. With typed steps, stop the containers and analyze again.",
	copies: []*regexp.Regexp{collectedBindMount,
		regexp.MustCompile(`(?:^|/)docker/volumes/([^/]+)/_data(?:/|$)`),
		regexp.MustCompile(`(?:^|/)([^/]+)/_data(?:/|$)`),
	},
}

// collectedVolume is where collect mounts a volume of a daemon with another data-root. It captures the path on the host.
var collectedVolume = regexp.MustCompile(`(?:^|/)docker-data-root((?:/.+)?/volumes/[^/]+/_data)(?:/|$)`)

// VolumeDirectory is the absolute path of a volume under any data-root. It captures the name.
var VolumeDirectory = regexp.MustCompile(`^(?:/.+)?/volumes/([^/]+)/_data$`)

// Podman hosts run a container for each server, as Docker hosts do.
const Podman Kind = "podman"

var OnPodman = &container{
	name: Podman, Program: "podman", Root: "/var/lib/containers/storage/volumes", // of root: containers-storage.conf(5)
	copies: []*regexp.Regexp{regexp.MustCompile(`(?:^|/)containers/storage/volumes/([^/]+)/_data(?:/|$)`)},

	descriptions: podmanContainers,
}
