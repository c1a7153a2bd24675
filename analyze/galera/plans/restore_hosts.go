package plans

import (
	"cmp"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/restore"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// The names of servers of which nothing was provided.
const (
	firstNode        = "first node"
	OtherNodes       = "every other node"
	standaloneServer = "the server"
)

// The names of their volumes.
const (
	firstVolume = "VOLUME"
	otherVolume = "OTHER_VOLUME"
)

// PlainMySQL is the product of a server without Galera that has the programs of MySQL, as Percona Server does.
const PlainMySQL = "mysql"

// A RestorePlace is what is known of the servers that receive a backup.
type RestorePlace struct {
	Product  string
	Options  string // for recovery.NewHost
	IsGalera bool
	Onto     []string         // as in analyze.Options
	members  []*recovery.Host // the hosts that were provided

	hasMissingMembers bool
}

func (p RestorePlace) isNamed() bool { return len(p.members)+len(p.Onto) > 0 }

func (p RestorePlace) hasVolumes() bool { return restore.FindsContainerByVolume(p.Options) }

// needsOtherNodes reports whether one name has to stand for an unknown number of members.
func (p RestorePlace) needsOtherNodes() bool {
	return p.IsGalera && (!p.isNamed() || len(p.members) > 0 && p.hasMissingMembers)
}

func (p RestorePlace) lacksVolumes() bool {
	return p.hasVolumes() && (!p.isNamed() || p.needsOtherNodes())
}

// Assign gives a restore its hosts. Its Host is that of the backup so far.
func (p RestorePlace) Assign(r *restore.Restore) {
	source := r.Host
	hosts := p.members
	addUnanalyzed := func(node, volume string) {
		hosts = append(hosts, p.newHost(source, node, volume))
		r.Unanalyzed = append(r.Unanalyzed, node)
	}
	if !p.isNamed() {
		addUnanalyzed(prose.Either(p.IsGalera, firstNode, standaloneServer), firstVolume)
	}
	for _, target := range p.usedTargets() {
		node, volume, hasNode := strings.Cut(target, "=")
		addUnanalyzed(prose.Either(hasNode, node, path.Base(target)), cmp.Or(volume, target))
	}
	if r.HasUnnamedMembers = p.needsOtherNodes(); r.HasUnnamedMembers {
		addUnanalyzed(OtherNodes, otherVolume)
	}
	r.Host = hosts[0]
	r.Others = hosts[1:]
	r.Host.Standalone = !p.IsGalera
}

func (p RestorePlace) usedTargets() []string {
	switch {
	case len(p.members) > 0:
		return nil
	case !p.IsGalera:
		return p.Onto[:min(len(p.Onto), 1)]
	}
	return p.Onto
}

// newHost takes the programs from the backup, and all else from the kind of host.
func (p RestorePlace) newHost(source *recovery.Host, node, volume string) *recovery.Host {
	product := prose.Either(!p.IsGalera && ondisk.IsFromMySQL(p.Product), PlainMySQL, p.Product)
	h := recovery.NewHost(node, product, "", p.Options, "")
	if p.hasVolumes() {
		h = restore.NewVolumeHost(node, product, p.Options, volume)
	}
	if product == p.Product {
		h.Service = source.Service
	}
	if product == ondisk.Codership { // its packages name the unit as those of MySQL do
		h.Service.Unit = recovery.NewHost("", PlainMySQL, "", "", "").Service.Unit
	}
	return h
}

// preface explains the placeholders of volumes.
func (p RestorePlace) preface(r restore.Restore) []recovery.Action {
	if !p.lacksVolumes() {
		return nil
	}
	names := lists.Where([]string{prose.If(!p.isNamed(), firstVolume), prose.If(p.IsGalera, otherVolume)}, func(name string) bool { return name != "" })
	task := "Replace " + prose.Join(names) + " below with the volume of each node" + prose.If(!p.isNamed(), ", or add --onto VOLUME,...")
	return []recovery.Action{do.Run{Text: analyze.Task(task)}.With(step.Reads).On(r.Host)}
}

func (p RestorePlace) advice() string {
	switch {
	case p.isNamed():
		return ""
	case p.hasVolumes():
		return "no volumes named. Add --onto " + prose.Either(p.IsGalera, "VOLUME,...", "VOLUME")
	case p.IsGalera:
		return "the hosts on which you run the script. To reach them from here, write it with --ssh db1,db2,db3; for containers, with --host docker"
	}
	return "the host on which you run the script. For another one, plan with --ssh HOST; for a container, with --host docker"
}

func (p RestorePlace) warnings() (texts []string) {
	if unused := p.Onto[len(p.usedTargets()):]; len(unused) > 0 && len(p.members) == 0 {
		texts = append(texts, "The backup is of a standalone server, so no step is for "+prose.Join(unused)+".")
	}
	if p.IsGalera && ondisk.IsFromMySQL(p.Product) {
		texts = append(texts, "If the data directory of a joining node is a mount point, its SST replaces the old data. Take a snapshot of it first.")
	}
	return texts
}
