package analyze

import (
	"io/fs"
	"path"
	"slices"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/listing"
)

// A nameReader is a family for which the names of files are evidence.
type nameReader interface {
	// HasOnlyNames reports whether a directory has the names of its data files, and none of their content.
	HasOnlyNames(Listing) bool
}

// HasOnlyNames reports whether the excerpt is a data directory whose files are empty, and not a text.
func (e *Excerpt) HasOnlyNames() bool {
	hasSize := func(f listing.File) bool { return f.Size >= 0 }
	isDirectory := !e.Pasted && e.Listing != nil && e.Log == nil
	return isDirectory && len(e.Listing.Files) > 0 && !slices.ContainsFunc(e.Listing.Files, hasSize)
}

// readAsListing makes an excerpt of a directory that has only names.
func (f *found) readAsListing(src Source) {
	family, ok := f.system.(nameReader)
	if !ok || f.excerpt != nil || f.stored != nil {
		return
	}
	dir := path.Join(f.candidate.Dir, f.candidate.Data)
	entries := List(src.FS(), dir)
	if !family.HasOnlyNames(entries) {
		return
	}
	files := lists.Map(entries, func(e fs.DirEntry) listing.File { return listing.File{Name: e.Name(), Size: -1, IsDir: e.IsDir()} })
	f.excerpt = &Excerpt{Path: path.Join(src.Path(), dir), Input: f.source, Listing: &listing.Directory{Path: dir, Files: files}, dir: dir}
}
