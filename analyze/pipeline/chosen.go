package pipeline

import (
	"cmp"

	"github.com/lastwrite/lastwrite/analyze"
)

// A ChosenDirectory is a node directory that the caller of Run has found and selected.
type ChosenDirectory struct {
	System string
	Name   string // of the node; "" to derive it from the path
	analyze.Candidate
}

// A NamedSource knows what its directory is called, also if it was given as "." or "..".
type NamedSource interface {
	analyze.Source
	Base() string
}

// A ChoosingSource knows its node directories, so Run does not search it for more.
type ChoosingSource interface {
	// Chosen returns the directories, and the error of the search for them.
	Chosen() ([]ChosenDirectory, error)
}

// FindDirectories asks each family for its node directories in a source.
func FindDirectories(src analyze.Source, systems []analyze.System) (dirs []ChosenDirectory, err error) {
	for _, sys := range systems {
		candidates, failure := findCandidates(sys, src)
		err = cmp.Or(err, failure)
		for _, c := range candidates {
			dirs = append(dirs, ChosenDirectory{System: sys.Name(), Candidate: c})
		}
	}
	return dirs, err
}

func directoriesOf(src analyze.Source, systems []analyze.System) ([]ChosenDirectory, error) {
	if choosing, ok := src.(ChoosingSource); ok {
		return choosing.Chosen()
	}
	return FindDirectories(src, systems)
}

// dumpOf returns nil unless a source stands for an SQL dump that is to be restored.
func dumpOf(src analyze.Source) *analyze.BackupSet {
	if backups, ok := src.(analyze.BackupSource); ok {
		if set := backups.BackupSetOf("."); set != nil && set.Dump != nil {
			return set
		}
	}
	return nil
}

func (r *run) judgeDumps(sys analyze.System) (clusters []analyze.Cluster) {
	restorer, ok := sys.(analyze.DumpRestorer)
	for i, src := range r.sources {
		if set := dumpOf(src); ok && set != nil {
			c := restorer.JudgeDump(set, r.options.Of(sys))
			c.Nodes[0].Input = i
			c.Nodes[0].Dir = "."
			c.Nodes[0].BackupSet = set
			clusters = append(clusters, c)
		}
	}
	return clusters
}
