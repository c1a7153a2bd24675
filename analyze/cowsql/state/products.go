package state

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/cowsql/ondisk"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/parse/cowsql/hostlayout"
)

// A shipment is the dqlite that releases of a product come with.
type shipment struct {
	product, releases, dqlite string
	runs                      string // the implementation that stands for it
}

// shipments are the products that pin their dqlite, the newest releases first. LXD
// and Juju take whatever is newest when they are built.
var shipments = []shipment{
	// canonical/microk8s build-scripts/components/k8s-dqlite/version.sh names the
	// release of k8s-dqlite, whose hack/env.sh names that of dqlite.
	{hostlayout.MicroK8s, "1.34 to 1.36", "1.18.2", "dqlite-1.17"},
	{hostlayout.MicroK8s, "1.32 and 1.33", "1.17.1", "dqlite-1.17"},
	{hostlayout.MicroK8s, "1.28 to 1.31", "1.15.1 to 1.16.7", "raft"},
	// canonical/k8s-snap build-scripts/components/k8s-dqlite/version of each branch,
	// canonical/k8sd hack/env.sh
	{hostlayout.K8sDqlite, "1.34 and 1.35", "1.18.2", "dqlite-1.17"},
	{hostlayout.K8sDqlite, "1.32 and 1.33", "1.17.1", "dqlite-1.17"},
	{hostlayout.K8sd, "1.34 to 1.36", "1.18.2", "dqlite-1.17"},
	{hostlayout.K8sd, "1.32 and 1.33", "1.17.1", "dqlite-1.17"},
	// snap/snapcraft.yaml of canonical/microceph, canonical/microovn and
	// canonical/microcloud, part dqlite
	{hostlayout.Microceph, "squid and tentacle", "1.17.0 to 1.18.0", "dqlite-1.17"},
	{hostlayout.Microovn, "24.03 and 25.03", "1.17.1", "dqlite-1.17"},
	{hostlayout.Microovn, "22.03", "1.15.1", "raft"},
	{hostlayout.Microcloud, "2", "1.17.1", "dqlite-1.17"},
}

// shipped is the implementation that the newest releases of the node's product come
// with. Older ones than 1.17 left their mark in the snapshots.
func (m *Model) shipped() (im ondisk.Implementation, why string, ok bool) {
	old := slices.ContainsFunc(m.Files, HasWAL)
	for _, s := range shipments {
		if s.product == m.Layout.Name && (s.runs == "raft") == old {
			im, ok = ondisk.ImplementationNamed(s.runs)
			return im, fmt.Sprintf("%s %s comes with dqlite %s", s.product, s.releases, s.dqlite), ok
		}
	}
	return im, "", false
}

// HasWAL reports whether the file is a snapshot that holds a write-ahead log beside the
// pages of a database, as dqlite up to 1.16 wrote it.
func HasWAL(f *ondisk.File) bool {
	return f.Snapshot != nil && slices.ContainsFunc(f.Snapshot.Databases, func(d cowsql.DatabaseImage) bool { return d.WALSize > 0 })
}

// decideProduct applies --system and the path of the input, where the files fit several products.
func (r *Reading) decideProduct() {
	l := r.layout
	r.decidedProduct = cmp.Or(r.decidedProduct, hostlayout.Decide(hostlayout.Alternatives(l.Product, l.Note), r.Options.Product, r.Candidate.Path))
	if r.decidedProduct == "" {
		return
	}
	l.Product, l.Name = r.decidedProduct, r.decidedProduct
	if !l.Stale {
		l.Note = ""
	}
}
