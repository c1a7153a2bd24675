package pathlist

import (
	"strings"

	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

// strangerKind returns the kind of entry that a note of a bundle is about. Bundles up to 0.38 have only the words of that time.
func strangerKind(n bundle.Note) source.StrangerKind {
	switch {
	case n.Kind == bundle.OtherNote:
		return ""
	case n.Kind != "":
		return source.StrangerKind(n.Kind)
	case strings.HasPrefix(n.Text, "this is a link to "):
		return source.OutwardLink
	case n.Text == "FIFO, not opened", n.Text == "bytes after the end of the archive, not read", strings.Contains(n.Text, ", refused"):
		return source.Stray
	}
	return ""
}
