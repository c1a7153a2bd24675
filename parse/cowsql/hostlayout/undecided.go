package hostlayout

import (
	"path"
	"slices"
	"strings"
)

// The notes of a directory whose files fit two products.
const (
	incusOrLXD       = "Incus and LXD share this layout and no file tells which it is; taken for Incus"
	eitherKubernetes = "MicroK8s and Canonical Kubernetes share these files and none tells which it is"
)

// Alternatives returns the products that a directory may also belong to, given the product and the note that Detect found.
func Alternatives(product, note string) []string {
	switch {
	case product == Incus && strings.Contains(note, incusOrLXD):
		return []string{Incus, LXD}
	case product == K8sDqlite && strings.Contains(note, eitherKubernetes), product == GoApp, product == Bare:
		return []string{K8sDqlite, MicroK8s}
	}
	return nil
}

// Decide returns the alternative that the operator has named, or that the path of the directory shows; "" if there is none.
func Decide(alternatives []string, named, dir string) string {
	switch {
	case named == "canonical-kubernetes":
		named = K8sDqlite
	case slices.Contains(alternatives, named):
	case strings.Contains(dir+"/", "/kubernetes/backend/"):
		named = MicroK8s
	case strings.Contains(dir+"/", "/snap/lxd/"), strings.Contains(dir+"/", "/var/lib/lxd/"):
		named = LXD
	case path.Base(dir) == K8sDqlite:
		named = K8sDqlite
	}
	if !slices.Contains(alternatives, named) {
		return ""
	}
	return named
}
