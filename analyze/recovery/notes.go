package recovery

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
)

// packagesNotRun are the products whose packages were only read, by the names that people
// know them by. Keep this and the table in docs/limits.md in step.
var packagesNotRun = map[string]string{
	"percona-xtradb-cluster": "Percona XtraDB Cluster",
	"mysql-wsrep":            "MySQL with Galera",
	"wesql":                  "WeSQL",
	"juju":                   "Juju",
	"k3s":                    "K3s",
}

// derivedFrom names the software from whose source the commands of a host were derived. It
// is "" if they were run on the real system, or if a person starts and stops the server.
func (h *Host) derivedFrom() string {
	switch {
	case h.operator() != nil:
		return h.operator().title()
	case h.inBlocks():
		return "KubeBlocks"
	case h.Kind == Kolla || h.Kind == KollaPodman:
		return "kolla-ansible"
	case h.Kind == Pacemaker && h.Object == bundle:
		return "TripleO"
	case h.Service.Snap != "" && (h.Kind == Snap || h.Service.Unit == ""):
		return "the snap"
	case h.product == "wesql" && h.Standalone:
		return "MySQL"
	case h.product == "manticore" && h.Kind != Systemd:
		return "Manticore's image and chart"
	}
	return packagesNotRun[h.product]
}

// notes are what an operator has to know about the environment before the first command.
func (h *Host) notes() []string {
	var out []string
	if from := h.derivedFrom(); from != "" {
		out = append(out, "These steps were derived from the source of "+from+", not run on the real system.")
	}
	if h.Kind == Kubernetes && h.claim().namespace == "" {
		out = append(out, "The namespace is not known, so kubectl uses that of your current context. To name it, add --namespace.")
	}
	if h.inBlocks() {
		out = append(out, "To start a server under KubeBlocks, the commands delete and recreate pods. The volumes are kept.")
	}
	if h.Kind == Docker {
		out = append(out, "If the Docker daemon is off, the first docker command starts it, and with it all containers that have a restart policy. "+
			"recover.sh prevents that. With typed steps, stop the containers and analyze again.")
	}
	return out
}

// addNotes adds the notes of the environments to the warnings of each plan, each note once.
func addNotes(c *analyze.Cluster) {
	for i := range c.Plans {
		p := &c.Plans[i]
		for _, note := range analyze.Notes(p.Commands) {
			if !slices.Contains(p.Warnings, note) {
				p.Warnings = append(p.Warnings, note)
			}
		}
	}
}
