package pipeline

import "github.com/lastwrite/lastwrite/analyze"

// A ServerDirectory is a Source that can tell whether it is the data directory of a server of this machine.
type ServerDirectory interface{ IsServerDirectory() bool }

// findCandidates returns the directories of a family in a source. An empty directory is a node
// only on its own host: an empty copy may be a failed one.
func findCandidates(sys analyze.System, src analyze.Source) ([]analyze.Candidate, error) {
	if s, ok := src.(DataLessSource); ok {
		if family, product := s.MissingData(); family == sys.Name() {
			if finder, ok := sys.(analyze.ArbitratorFinder); ok && finder.Arbitrator().Product == product {
				return []analyze.Candidate{finder.Arbitrator()}, nil
			}
			return []analyze.Candidate{{Dir: ".", Data: ".", Product: product, Layout: layoutNoData}}, nil
		}
	}
	candidates, err := sys.Find(src.FS())
	if err != nil || len(candidates) > 0 {
		return dataDirectories(sys, src, candidates), err
	}
	finder, canFind := sys.(analyze.EmptyFinder)
	if own, canTell := src.(ServerDirectory); canFind && canTell && own.IsServerDirectory() {
		if c, ok := finder.FindEmpty(src.FS()); ok {
			return []analyze.Candidate{c}, nil
		}
	}
	return nil, nil
}
