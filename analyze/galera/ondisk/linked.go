package ondisk

import (
	"context"
	"io/fs"
	"path"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
)

// A linkTree shows what symbolic links of the data directory lead to, where
// that is among what was given, as the server sees it. No other link is followed.
type linkTree struct {
	fs.FS
	to linkTargets
}

// linkTargets are the paths that links lead to, by the path of the link.
type linkTargets map[string]string

// follow lets the node be read with the places that its links lead to.
func (m *Reader) follow(ctx context.Context) error {
	to := map[string]string{}
	for _, p := range m.Layout.Places {
		around := p.Given == "." || m.Data == p.Given || strings.HasPrefix(m.Data, p.Given+"/")
		if p.Link != "" && p.Given != "" && path.Ext(p.Link) != ".isl" && !around { // else it would lead back to itself
			to[p.At.File] = p.Given
		}
	}
	if len(to) == 0 {
		return nil
	}
	m.links = to
	m.FS = linkTree{m.FS, to}
	tree, err := analyze.NewTree(ctx, m.FS)
	m.Tree = tree
	return err
}

// real is the path of a file without links.
func (l linkTargets) real(name string) string {
	for at := name; at != "."; at = path.Dir(at) {
		if to, ok := l[at]; ok {
			return to + name[len(at):]
		}
	}
	return name
}

// GivenPath is the path of a file of the node in what was given.
func (m *Directory) GivenPath(name string) string { return m.links.real(name) }

func (l linkTree) Open(name string) (fs.File, error)      { return l.FS.Open(l.to.real(name)) }
func (l linkTree) Stat(name string) (fs.FileInfo, error)  { return fs.Stat(l.FS, l.to.real(name)) }
func (l linkTree) Lstat(name string) (fs.FileInfo, error) { return fs.Lstat(l.FS, l.to.real(name)) }
func (l linkTree) ReadLink(name string) (string, error)   { return fs.ReadLink(l.FS, l.to.real(name)) }
func (l linkTree) ReadDir(name string) ([]fs.DirEntry, error) {
	list, err := fs.ReadDir(l.FS, l.to.real(name))
	for i, e := range list {
		if to, ok := l.to[path.Join(name, e.Name())]; ok {
			if info, err := fs.Stat(l.FS, to); err == nil {
				list[i] = linkedEntry{fs.FileInfoToDirEntry(info), e.Name()}
			}
		}
	}
	return list, err
}

// A linkedEntry is what a link leads to, under the name of the link.
type linkedEntry struct {
	fs.DirEntry
	name string
}

func (e linkedEntry) Name() string { return e.name }
