package pipeline

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
)

// An ExcerptSource is a StoredSource that may have excerpts.
type ExcerptSource interface {
	StoredExcerpts() []analyze.StoredExcerpt
}

// storedExcerpts returns the excerpts of a stored source that the systems know.
func storedExcerpts(src analyze.Source, number int, systems []analyze.System, o analyze.Options) (out []*found) {
	stored, ok := src.(ExcerptSource)
	if !ok {
		return nil
	}
	for _, s := range stored.StoredExcerpts() {
		i := slices.IndexFunc(systems, func(sys analyze.System) bool { return sys.Name() == s.System })
		if i >= 0 && (o.System == "" || o.System == s.System) {
			out = append(out, &found{system: systems[i], source: number, candidate: analyze.Candidate{Dir: "."}, stored: &analyze.StoredNode{Name: s.Name}, excerpt: excerpt(&s, number)})
		}
	}
	return out
}

func excerpt(s *analyze.StoredExcerpt, input int) *analyze.Excerpt {
	e := &analyze.Excerpt{
		Path: s.Path, Input: input, Host: s.Host, Origin: s.Origin, Pasted: s.Pasted, Listing: s.Listing, Status: s.Status,
		Dir: s.Dir, TextFiles: s.TextFiles, IsHost: s.IsHost, IsNamedByFile: s.IsNamedByFile, IsWholeText: s.IsWholeText, Facts: s.Facts,
	}
	if s.State != nil {
		e.State = []byte(*s.State)
	}
	if s.View != nil {
		e.View = []byte(*s.View)
	}
	if s.Log != nil {
		e.Log = []byte(strings.Join(s.Log, "\n") + "\n")
	}
	return e
}
