package pathlist

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/input/source"
)

func TestOnlyANoteWithoutAKindIsJudgedByItsWords(t *testing.T) {
	for note, want := range map[bundle.Note]source.StrangerKind{
		{Text: "archive member below a file, refused"}:           source.Stray,
		{Text: "FIFO, not opened"}:                               source.Stray,
		{Text: "this is a link to /srv, which was not copied"}:   source.OutwardLink,
		{Text: "file that cannot be opened: input/output error"}: "",
		{Text: "other words", Kind: "stray"}:                     source.Stray,
		{Text: "a file, refused", Kind: bundle.OtherNote}:        "",
	} {
		assert.Equal(t, want, strangerKind(note), note.Text)
	}
}
