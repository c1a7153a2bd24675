package recovery

import "regexp"

// Podman hosts run a container for each server, as Docker hosts do.
const Podman Kind = "podman"

var onPodman = &container{
	name: Podman, program: "podman", root: "/var/lib/containers/storage/volumes", // of root: containers-storage.conf(5)
	copies: []*regexp.Regexp{regexp.MustCompile(`(?:^|/)containers/storage/volumes/([^/]+)/_data(?:/|$)`)},

	descriptions: podmanContainers,
}
