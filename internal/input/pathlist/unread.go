package pathlist

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/pipeline"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// UnreadFiles implements analyze.DiagnosingSource.
func (in *Input) UnreadFiles() (files []pipeline.UnreadFile) {
	if in.partial != nil {
		files = append(files, pipeline.UnreadFile{Path: ".", Cause: "the archive is incomplete"})
	}
	for _, s := range in.tree.Strangers() {
		if s.Unread && s.Kind != source.OutwardLink { // the families ask for the targets of links
			files = append(files, unreadFile(s.Path, s.Reason, s.Kind))
		}
	}
	return files
}

// DoWithout implements analyze.TolerantSource.
func (in *Input) DoWithout(name string) { in.tree.DoWithout(name) }

// UnreadFiles implements analyze.DiagnosingSource. A bundle has them among its notes.
func (s *StoredInput) UnreadFiles() (files []pipeline.UnreadFile) {
	root := path.Clean(s.Path())
	isDirectory := s.From.Manifest.Inputs[s.Number].Kind == string(source.Directory)
	for _, n := range s.From.Manifest.Notes {
		name, below := strings.CutPrefix(path.Clean(n.Path), root+"/")
		kind := strangerKind(n)
		wasListed := len(s.Manifest.Files) > 0 || isDirectory && !source.IsDenied(n.Text)
		switch {
		case n.Severity != analyze.Error || kind == source.OutwardLink:
		case path.Clean(n.Path) == root && wasListed && len(s.Stored()) == 0: // it was read, and held no node
		case path.Clean(n.Path) == root:
			files = append(files, unreadFile(".", n.Text, kind))
		case below || root == ".":
			files = append(files, unreadFile(name, n.Text, kind))
		}
	}
	// A parser's error is noted again for the directory of the node, or for the input.
	return lists.Where(files, func(dir pipeline.UnreadFile) bool {
		return !dir.Denied || !slices.ContainsFunc(files, func(f pipeline.UnreadFile) bool {
			return f.Path != dir.Path && (dir.Path == "." || strings.HasPrefix(f.Path, dir.Path+"/"))
		})
	})
}

func unreadFile(name string, reason prose.Text, kind source.StrangerKind) pipeline.UnreadFile {
	f := pipeline.UnreadFile{Path: name, Cause: reason, Denied: source.IsDenied(reason), Stray: kind == source.Stray}
	if f.Denied {
		f.Cause = "permission denied"
	}
	return f
}

// UnreadBelow returns a clause about the first file in a directory that could not be read so far, "" if there is none.
func (in *Input) UnreadBelow(dir string) string {
	for _, f := range in.UnreadFiles() {
		if IsWithin(f.Path, dir) && !f.Stray {
			return fmt.Sprintf("%s cannot be read (%s); %s", f.Path, f.Cause, prose.Either(f.Denied, "run with sudo", "check the disk, and try again"))
		}
	}
	return ""
}
