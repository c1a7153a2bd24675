package galera

import (
	"context"
	"io/fs"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
)

// System is the Galera family.
type System struct{}

var (
	_ analyze.ArbitratorFinder = System{}
	_ analyze.Configurable     = System{}
	_ analyze.DumpRestorer     = System{}
	_ analyze.EmptyFinder      = System{}
	_ analyze.Scattered        = System{}
)

// Name returns "galera".
func (System) Name() string { return "galera" }

// Units returns how Galera counts.
func (System) Units() analyze.Units {
	return analyze.Units{Entry: "transaction", Seqnos: true, Bootstrap: true, Recovery: analyze.RecoveryTraits{SparesServing: true, MayBeAutomatic: true}}
}

// Servers returns nil: the files tell the release.
func (System) Servers() []string { return nil }

// Find returns the data directories of servers and arbitrators. What cannot be
// listed is left out here and reported by whoever reads it; the error is for the
// root.
func (System) Find(fsys fs.FS) ([]analyze.Candidate, error) { return ondisk.Find(fsys) }

// FindEmpty recognizes the empty data directory of a member, which has the option files of its host beside it.
func (System) FindEmpty(fsys fs.FS) (analyze.Candidate, bool) {
	return ondisk.ConfiguredMember(fsys, ".")
}

// Parts implements analyze.Scattered.
func (System) Parts(host fs.FS, data string) []string { return ondisk.Parts(host, data) }

// ConfiguredDirectory implements analyze.Configurable.
func (System) ConfiguredDirectory(machine fs.FS) (dir, product string) {
	return ondisk.ConfiguredDirectory(machine)
}

// IsUnused reports whether a data directory of a host is as a MariaDB package installs it: without a table of an application,
// state files, binary logs, or options for a cluster.
func (System) IsUnused(host fs.FS, data string) bool { return ondisk.IsUnused(host, data) }

// Open begins to read a node.
func (System) Open(name string, dir fs.FS, c analyze.Candidate, o analyze.Options) (analyze.Reading, error) {
	return modelReading{ondisk.NewReading(name, dir, c, o)}, nil
}

// A modelReading gives the node of a reading its model.
type modelReading struct{ *ondisk.Reading }

// Finish implements analyze.Reading.
func (r modelReading) Finish(ctx context.Context) (*analyze.Node, error) {
	n, err := r.Reading.Finish(ctx)
	m := &state.Model{Directory: r.Directory()}
	n.Model = m
	n.Role = state.RoleMember
	if m.Arbitrator {
		n.Role = state.RoleArbitrator
	}
	return n, err
}

// Arbitrator returns the candidate for a host of garbd.
func (System) Arbitrator() analyze.Candidate {
	return analyze.Candidate{Dir: ".", Data: ".", Product: "garbd", Layout: ondisk.LayoutArbitrator}
}
