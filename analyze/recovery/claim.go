package recovery

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"
)

// A claim is the persistent volume claim of a pod of a stateful set. Its name
// is made of a template of the set and the pod; provisioners add the namespace
// and the volume (kubernetes-sigs/nfs-subdir-external-provisioner,
// rancher/local-path-provisioner).
type claim struct{ namespace, template, set, pod string }

var (
	claimName = regexp.MustCompile(`^(?:(.+?)-)??(data|storage|datadir|` + openStackTemplate + `)-([a-z0-9][a-z0-9.-]*)-([0-9]+)$`)
	volumeID  = regexp.MustCompile(`-?pvc-[0-9a-f-]{36}_?`)
)

// podAddress is the address of a pod of a stateful set within its Kubernetes
// cluster (kubernetes/website docs/concepts/workloads/controllers/statefulset.md).
var podAddress = regexp.MustCompile(`^([a-z0-9.-]+-[0-9]+)\.([a-z0-9-]+)\.([a-z0-9-]+)\.svc(?:[.:]|$)`)

// podVolume returns the name of the volume of a pod, "" if the address is not
// that of a pod.
func podVolume(product, address string) string {
	m := podAddress.FindStringSubmatch(address)
	if m == nil {
		return ""
	}
	template := "data"
	switch {
	case product == "percona-xtradb-cluster" && strings.HasSuffix(m[2], "-pxc"):
		template = "datadir"
	case product == "mariadb" && strings.HasSuffix(m[2], "-internal"): // mariadb-operator
		template = "storage"
	case strings.HasPrefix(m[1], openStackHelmSet+"-") && m[2] == "mariadb-discovery":
		template = openStackHelmTemplate
	}
	return m[3] + "_" + template + "-" + m[1]
}

// parseClaim reads the name of a claim, or of the directory that a provisioner made for it:
// PV_NAMESPACE_CLAIM or NAMESPACE-CLAIM-PV. Only the second has a namespace before a hyphen.
// In all other names what precedes the usual word belongs to the template: mysql-data-db-0.
func parseClaim(name string) (claim, bool) {
	bare := volumeID.ReplaceAllString(name, "")
	namespace, rest, separated := strings.Cut(bare, "_") // Kubernetes has no such character in names
	if !separated {
		namespace, rest = "", bare
	}
	m := claimName.FindStringSubmatch(rest)
	if m == nil {
		return claim{namespace: namespace}, false
	}
	c, prefix := claim{namespace, m[2], m[3], m[3] + "-" + m[4]}, m[1]
	switch {
	case prefix == "":
	case separated || bare == name:
		c.template = prefix + "-" + c.template
	case c.set == openStackHelmSet && strings.HasSuffix(prefix+"-"+c.template, "-"+openStackHelmTemplate):
		c.namespace, c.template = strings.TrimSuffix(prefix+"-"+c.template, "-"+openStackHelmTemplate), openStackHelmTemplate
	default:
		c.namespace = prefix
	}
	return c, true
}

// claim returns the claim of the host's volume. Where no name tells it, the node has the
// name of its pod.
func (h *Host) claim() claim {
	c, ok := parseClaim(cmp.Or(h.Object, h.Node))
	if !ok {
		c.template, c.set, c.pod = "data", h.Node, h.Node
		if i := strings.LastIndexByte(h.Node, '-'); i > 0 {
			c.set = h.Node[:i]
		}
		if h.Object == "" {
			c.namespace = ""
		}
	}
	c.namespace = cmp.Or(h.options.Namespace, c.namespace)
	return c
}

// volume is the name of the claim itself.
func (c claim) volume() string { return c.template + "-" + c.pod }

// qualified is the name of the claim with its namespace, as parseClaim reads it.
func (c claim) qualified() string {
	if c.namespace == "" {
		return c.volume()
	}
	return c.namespace + "_" + c.volume()
}

// numbered returns the claim of the member with that number: another pod of the same
// stateful set, or the pod of another set where each member has its own.
func (c claim) numbered(n int) claim {
	if c.ownSet() {
		c.set = c.set[:strings.LastIndexByte(c.set, '-')+1] + strconv.Itoa(n)
		n = 0
	}
	c.pod = c.set + "-" + strconv.Itoa(n)
	return c
}

// ordinal is the number of a pod in its stateful set.
func ordinal(pod string) int {
	n, _ := strconv.Atoi(pod[strings.LastIndexByte(pod, '-')+1:])
	return n
}

// ownSet reports whether each member is the only pod of a stateful set of its
// own, and the sets have the numbers: "wesql-1-0" is the pod of "wesql-1"
// (wesql/deploy artifact/wesql-server.yaml).
func (c claim) ownSet() bool { return ordinal(c.pod) == 0 && numberedSet.MatchString(c.set) }

var numberedSet = regexp.MustCompile(`^.+-[0-9]+$`)

// SkippedPods returns the pods that none of the hosts is, and whose ordinal is below that of one.
// It is empty unless all hosts are pods of one stateful set.
func SkippedPods(hosts []*Host) (pods []string) {
	if len(hosts) == 0 {
		return nil
	}
	first, present, highest := hosts[0].claim(), map[int]bool{}, 0
	for _, h := range hosts {
		c := h.claim()
		if !h.Kind.HasPods() || c.set != first.set {
			return nil
		}
		present[ordinal(c.pod)], highest = true, max(highest, ordinal(c.pod))
	}
	for n := range min(highest, maxHeldPods) {
		if !present[n] {
			pods = append(pods, first.set+"-"+strconv.Itoa(n))
		}
	}
	return pods
}

// Sibling returns the volume of the pod whose number is higher by that much:
// "data-galera-2" for 1 on the pod galera-1. Where each member has a stateful set of
// its own, the sets are counted: "data-wesql-2-0" for 1 on wesql-1-0. It is "" if there
// is no such number, or if the host is no pod.
func (h *Host) Sibling(by int) string {
	c := h.claim()
	n := ordinal(c.pod) + by
	if c.ownSet() {
		n = ordinal(c.set) + by
	}
	if !h.Together() || c.set == c.pod || n < 0 {
		return ""
	}
	return c.numbered(n).qualified()
}
