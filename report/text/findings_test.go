package text_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/report/internal/example"
	"github.com/lastwrite/lastwrite/report/text"
)

func TestErrorsAreInTheBlockAndNoWarningIsHidden(t *testing.T) {
	d := example.Damaged()
	out := render(t, d, text.Options{})
	answer, _, _ := strings.Cut(out, "\n\n")
	for _, f := range d.Clusters[0].Findings {
		title := "(" + f.ID + ")"
		if f.Severity != analyze.Info {
			assert.Equal(t, 1, strings.Count(out, title), f.ID)
		}
		assert.Equal(t, f.Severity == analyze.Error, strings.Contains(answer, title), f.ID)
	}
}

func TestSeveralClustersAreAnnounced(t *testing.T) {
	first, _, _ := strings.Cut(render(t, example.Several(), text.Options{}), "\n")
	assert.Contains(t, first, "2 clusters")
}
