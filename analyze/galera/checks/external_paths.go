package checks

import (
	"fmt"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkExternalPaths reports parts of a node that are outside its data directory and were not copied.
func checkExternalPaths(_ *state.Comparison, m *state.Model) (found check.Problems) {
	list := m.Wanting()
	if len(list) == 0 {
		return found
	}
	shown := list[:min(len(list), ondisk.MaxNamed)]
	text := strings.Join(lists.Map(shown, ondisk.Place.String), "; ")
	if rest := len(list) - len(shown); rest > 0 {
		text += fmt.Sprintf("; and %d more", rest)
	}
	it, is := prose.Verb(len(list), "it", "them"), prose.Verb(len(list), "is", "are")
	text += fmt.Sprintf(". The copy does not include %s", it)
	if m.Awaits() {
		text += prose.Either(m.Engine.Clean, "", ", and the server was killed") + fmt.Sprintf(": without %s the node's position cannot be determined. "+
			"Copy %s too.", it, it)
	} else {
		text += fmt.Sprintf(", so it is not a complete backup. The host is fine as long as %s %s there; check that the disk is mounted.", it, is)
	}
	found = append(found, check.New("LWG068", m.Name(), analyze.Gather(shown, func(p ondisk.Place) []analyze.Evidence { return m.At(p.At, p.Quote) }),
		"%s", text).With(state.ExternalPaths))
	return found
}
