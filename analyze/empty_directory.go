package analyze

import "io/fs"

// An EmptyFinder is a System that knows an empty data directory by the option files of its host.
type EmptyFinder interface {
	FindEmpty(fsys fs.FS) (Candidate, bool)
}

// An ArbitratorFinder is a System with a kind of member that needs no files.
type ArbitratorFinder interface{ Arbitrator() Candidate }

// A ServerDirectory is a Source that can tell whether it is the data directory of a server of this machine.
type ServerDirectory interface{ IsServerDirectory() bool }

// findCandidates returns the directories of a family in a source. An empty directory is a node
// only on its own host: an empty copy may be a failed one.
func findCandidates(sys System, src Source) ([]Candidate, error) {
	if s, ok := src.(DataLessSource); ok {
		if family, product := s.MissingData(); family == sys.Name() {
			if finder, ok := sys.(ArbitratorFinder); ok && finder.Arbitrator().Product == product {
				return []Candidate{finder.Arbitrator()}, nil
			}
			return []Candidate{{Dir: ".", Data: ".", Product: product, Layout: layoutNoData}}, nil
		}
	}
	candidates, err := sys.Find(src.FS())
	if err != nil || len(candidates) > 0 {
		return dataDirectories(sys, src, candidates), err
	}
	finder, canFind := sys.(EmptyFinder)
	if own, canTell := src.(ServerDirectory); canFind && canTell && own.IsServerDirectory() {
		if c, ok := finder.FindEmpty(src.FS()); ok {
			return []Candidate{c}, nil
		}
	}
	return nil, nil
}
