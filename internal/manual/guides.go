package manual

import (
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/docs"
)

// overview is the page that holds for all families.
const overview = "README"

// Guide returns the walk-through of a recovery for a family, or the overview for "". It is
// Markdown. ok is false if there is no such family.
func Guide(family string) (page string, ok bool) {
	if family != "" && !slices.Contains(Families(), family) {
		return "", false
	}
	if family == "" {
		family = overview
	}
	data, err := docs.FS.ReadFile("recovery/" + family + ".md")
	return string(data), err == nil
}

// Families returns the families that have a walk-through, sorted.
func Families() []string {
	entries, _ := docs.FS.ReadDir("recovery") // an embedded folder can be read
	var out []string
	for _, e := range entries {
		if family := strings.TrimSuffix(e.Name(), ".md"); family != overview {
			out = append(out, family)
		}
	}
	return out
}
