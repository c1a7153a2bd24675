package pipeline

import (
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/text/listing"
)

// This file decides, for all families, whether a folder is a data directory or an excerpt of one. From a
// data directory an absent file is missing. From an excerpt it was only not provided.

// stateFiles are the small files that people send in place of a data directory.
var stateFiles = []string{
	"grastate.dat", "gvwstate.dat",
	"manticore.json", "manticore.json.new", "manticore.json.old",
	"cluster.yaml", "info.yaml",
}

// A HostSource can tell whether it is read on the host or in the container of its server.
type HostSource interface{ IsOnHost() bool }

// dataDirectories returns the candidates of a family that are more than an excerpt.
func dataDirectories(sys analyze.System, src analyze.Source, candidates []analyze.Candidate) []analyze.Candidate {
	// A server's own directory is never an excerpt.
	if host, ok := src.(HostSource); ok && host.IsOnHost() {
		return candidates
	}

	finder, hasArbitrators := sys.(analyze.ArbitratorFinder)
	isArbitrator := func(c analyze.Candidate) bool { return hasArbitrators && c.Product == finder.Arbitrator().Product }
	kept := lists.Where(candidates, func(c analyze.Candidate) bool { return isArbitrator(c) || !isExcerpt(src.FS(), c) })

	// The entire directory of an arbitrator is a state file. Among nothing but state files, it is one more of them.
	hasServer := slices.ContainsFunc(kept, func(c analyze.Candidate) bool { return !isArbitrator(c) })
	if len(kept) > 0 && !hasServer && hasFileNamed(src.FS(), "grastate.dat") {
		return nil
	}

	return kept
}

// isExcerpt reports whether a candidate has state files, and besides them only logs and option files.
func isExcerpt(fsys fs.FS, c analyze.Candidate) bool {
	// The copy of a host has other files than the server's, so only its data directory counts. In any other
	// layout, such as that of a backup, the tables may be next to the directory of the state files.
	root := c.Dir
	if host, _ := hostRoot(c.Data); host == "." {
		root = path.Join(c.Dir, c.Data)
	}

	hasState, hasMore := false, false
	_ = fs.WalkDir(fsys, root, func(name string, e fs.DirEntry, err error) error { // visit returns no error
		switch {
		case err != nil: // what cannot be listed may be data
			hasMore = true
		case e.IsDir(): // an empty one is left of an emptied directory, and not of a selection
			hasMore = len(analyze.List(fsys, name)) == 0
		case slices.Contains(stateFiles, e.Name()):
			hasState = true
		default:
			hasMore = !accompaniesState(name)
		}
		if hasMore {
			return fs.SkipAll
		}
		return nil
	})

	return hasState && !hasMore
}

// accompaniesState reports whether a file is a log, an option file, or an older state file.
func accompaniesState(name string) bool {
	base := path.Base(name)
	isOptionFile := slices.Contains([]string{".cnf", ".conf", ".ini"}, path.Ext(base))
	return isOptionFile || textName.MatchString(base) || kept.MatchString(base) || clutter.Is(name)
}

func hasFileNamed(fsys fs.FS, name string) (found bool) {
	_ = analyze.Directories(fsys, func(_ string, l analyze.Listing) bool { // the search for candidates has reported the error
		found = found || l.File(name)
		return !found
	})
	return found
}

// readAsListing makes an excerpt of a directory that has only names.
func (f *found) readAsListing(src analyze.Source) {
	family, ok := f.system.(analyze.NameReader)
	if !ok || f.excerpt != nil || f.stored != nil {
		return
	}
	dir := path.Join(f.candidate.Dir, f.candidate.Data)
	entries := analyze.List(src.FS(), dir)
	if !family.HasOnlyNames(entries) {
		return
	}
	files := lists.Map(entries, func(e fs.DirEntry) listing.File { return listing.File{Name: e.Name(), Size: -1, IsDir: e.IsDir()} })
	f.excerpt = &analyze.Excerpt{Path: path.Join(src.Path(), dir), Input: f.source, Listing: &listing.Directory{Path: dir, Files: files}, Dir: dir}
}
