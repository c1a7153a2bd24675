package arch_test

import (
	"path"
	"regexp"
	"strings"
	"testing"
)

// TestFindingsComeFromChecks: reading, comparing and ranking know no finding by its ID.
func TestFindingsComeFromChecks(t *testing.T) {
	id := regexp.MustCompile(`"LW[A-Z][0-9]{3}"`)
	for _, f := range files(t) {
		layer := path.Base(f.dir())
		allowed := layer == "checks" || layer == "plans" || strings.HasPrefix(path.Base(f.name), "excerpt")
		if f.isTest() || allowed || family(f.dir()) == "" {
			continue
		}
		if found := id.FindString(read(t, f.name)); found != "" {
			t.Errorf("%s names %s: report it from the family's checks, and read its effects here", f.name, found)
		}
	}
}
