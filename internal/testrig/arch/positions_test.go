package arch_test

import (
	"go/ast"
	"go/token"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// ownNumber is a position that a sentence formats itself.
var ownNumber = regexp.MustCompile(`(?i)\b(index|indexes|entry|entries|seqnos?|TIDs?|transactions?|write sets?) (%s to )?%d`)

// TestPositionsAreWrittenInOnePlace: prose.Number decides how people read a seqno or
// an index. The loader of cowsql is left out: its sentences are those of the C library.
func TestPositionsAreWrittenInOnePlace(t *testing.T) {
	speak := []string{"analyze", "report", "internal/repair", "cmd", "internal/rows/rebuild"}
	for _, f := range files(t) {
		speaks := slices.ContainsFunc(speak, func(dir string) bool { return below(f.name, dir) })
		if f.isTest() || !speaks || strings.HasPrefix(f.name, "analyze/cowsql/ondisk/loader") {
			continue
		}
		ast.Inspect(f.syntax, func(n ast.Node) bool {
			if text, ok := n.(*ast.BasicLit); ok && text.Kind == token.STRING {
				if found := ownNumber.FindString(text.Value); found != "" {
					t.Errorf("%s: %q: write the number with prose.Number, prose.Range or prose.Places", f.set.Position(text.Pos()), strings.TrimSpace(found))
				}
			}
			return true
		})
	}
}
