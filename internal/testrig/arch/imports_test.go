package arch_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// floors are the top-level folders, the lowest first. A package imports its own floor or a lower one.
var floors = []string{"docs", "fixtures", "kit", "parse", "analyze", "report", "internal", "cmd"}

// floor returns the number of a package's floor, from 1, and 0 if it has none.
func floor(dir string) int {
	top, _, _ := strings.Cut(dir, "/")
	return 1 + slices.Index(floors, top)
}

// familyLayers are the folders of each family, the lowest first. The family's own package lies above them all.
var familyLayers = []string{"ondisk", "state", "checks", "plans"}

// TestFamiliesHaveTheSameFolders: who knows one family finds the way in the others.
func TestFamiliesHaveTheSameFolders(t *testing.T) {
	folders := map[string][]string{}
	for _, f := range files(t) {
		if name := family(f.dir()); name != "" && f.dir() != "analyze/"+name {
			folders[name] = append(folders[name], strings.TrimPrefix(f.dir(), "analyze/"+name+"/"))
		}
	}

	require.Len(t, folders, 4)
	for name, found := range folders {
		assert.ElementsMatch(t, familyLayers, slices.Compact(slices.Sorted(slices.Values(found))), name)
	}
}

// Above the decoders, only the catalog reads the indexes and the dictionary of InnoDB.
const tableCatalog = "internal/rows/tables"

var dictionaryReaders = []string{"parse/mysql/btree", "parse/mysql/innodict", "parse/mysql/sdi"}

// A rule says what the packages below a directory may import from outside the module.
type rule struct {
	dir       string
	theirs    []string // packages of other modules
	forbidden []string // of the standard library
}

// outside is what a package that only computes has no business with.
var outside = []string{"os", "net", "syscall", "unsafe", "log", "path/filepath"}

// The nearest rule above a package counts.
var rules = []rule{
	{dir: "kit", theirs: []string{"golang.org/x/sys", "golang.org/x/term"}},
	{dir: "kit/escape", forbidden: outside},
	{dir: "kit/lists", forbidden: outside},
	{dir: "kit/prose", theirs: []string{"github.com/dustin/go-humanize"}, forbidden: outside},
	{dir: "kit/secret", forbidden: outside},
	{dir: "kit/sieve", forbidden: outside},

	{dir: "parse", forbidden: outside},
	{dir: "parse/compression", forbidden: outside, theirs: []string{
		"github.com/klauspost/compress", "github.com/mikelolasagasti/xz", "github.com/pierrec/lz4/v4",
	}},
	{dir: "parse/cowsql", theirs: []string{"github.com/pierrec/lz4/v4", "golang.org/x/sys/cpu"}, forbidden: outside},
	{dir: "parse/cowsql/hostlayout", theirs: []string{"github.com/goccy/go-yaml"}, forbidden: outside},
	{dir: "parse/cowsql/sqlite", theirs: []string{"modernc.org/sqlite"}, forbidden: outside},
	{dir: "parse/galera", theirs: []string{"github.com/twmb/murmur3"}, forbidden: outside},
	{dir: "parse/logs/journal", theirs: []string{"github.com/pierrec/lz4/v4"}, forbidden: outside},
	{dir: "parse/mysql", theirs: []string{"github.com/klauspost/compress", "golang.org/x/text"}, forbidden: outside},
	{dir: "parse/mysql/serverstart", forbidden: []string{"net", "syscall", "unsafe", "log"}}, // os.Expand only computes
	// Page compression has six algorithms.
	{dir: "parse/mysql/innodb", forbidden: outside, theirs: []string{
		"github.com/anchore/go-lzo", "github.com/klauspost/compress", "github.com/mikelolasagasti/xz", "github.com/pierrec/lz4/v4",
	}},
	{dir: "parse/text/plain", theirs: []string{"golang.org/x/text"}, forbidden: outside},
	// Blocks of extents are compressed.
	{dir: "parse/wesql/smartengine", theirs: []string{"github.com/klauspost/compress/zstd", "github.com/pierrec/lz4/v4"}, forbidden: outside},

	{dir: "analyze", forbidden: outside},
	// A view hands out the content of compressed snapshots.
	{dir: "analyze/cowsql", theirs: []string{"github.com/pierrec/lz4/v4"}, forbidden: outside},
	{dir: "analyze/internal/plan/plantest", theirs: []string{"github.com/stretchr/testify"}},
	{dir: "analyze/analyzetest", theirs: []string{"github.com/stretchr/testify"}},

	{dir: "report", forbidden: outside, theirs: []string{
		"github.com/dustin/go-humanize", "github.com/olekukonko/tablewriter", "github.com/clipperhouse/displaywidth",
	}},

	{dir: "internal", theirs: []string{
		"github.com/dustin/go-humanize", "github.com/klauspost/compress", "github.com/mikelolasagasti/xz", "golang.org/x/sync", "golang.org/x/sys", "golang.org/x/term",
		"golang.org/x/text", "modernc.org/sqlite",
	}},
	{dir: "internal/backups/verify", forbidden: outside},
	{dir: "internal/input/source", theirs: []string{
		"github.com/klauspost/compress", "github.com/mikelolasagasti/xz", "github.com/pierrec/lz4/v4", "golang.org/x/sync", "golang.org/x/sys", "golang.org/x/text",
	}},
	{dir: "internal/input/collect", theirs: []string{"github.com/klauspost/compress", "golang.org/x/sync"}},
	{dir: "internal/repair", theirs: []string{"golang.org/x/sys", "modernc.org/sqlite"}},
	{dir: "internal/repair/repaired"},
	{dir: "internal/rows/dump"},
	{dir: "internal/rows/handback"},
	{dir: "internal/rows/independence", theirs: []string{"github.com/twmb/murmur3", "golang.org/x/text"}},
	{dir: "internal/rows/replay", forbidden: outside},
	{dir: "internal/rows/shapes", forbidden: outside},
	{dir: "internal/rows/tablediff", theirs: []string{"github.com/twmb/murmur3"}},
	{dir: "internal/testrig/realserver", theirs: []string{"github.com/go-sql-driver/mysql"}},
	{dir: "internal/testrig/testhost", theirs: []string{"golang.org/x/sys", "golang.org/x/tools/txtar"}},
	{dir: "internal/testrig/trials/operator", theirs: []string{"github.com/creack/pty", "github.com/stretchr/testify"}},
	{dir: "internal/testrig/schema", theirs: []string{"github.com/santhosh-tekuri/jsonschema/v6"}},

	{dir: "docs", forbidden: outside},
	{dir: "fixtures", theirs: []string{"github.com/klauspost/compress/zstd", "github.com/pierrec/lz4/v4", "modernc.org/sqlite"}},
	{dir: "cmd", theirs: []string{
		"github.com/agnivade/levenshtein", "github.com/dustin/go-humanize", "github.com/spf13/cobra", "github.com/spf13/pflag", "github.com/yuin/goldmark",
		"golang.org/x/term",
	}},
}

// independentOfProduct must not share a mistake with the parsers that they test.
var independentOfProduct = []string{"fixtures", "internal/testrig/postmortem", "internal/testrig/realserver", "internal/testrig/testhost"}

// testSupport are the packages that only tests import.
var testSupport = []string{"fixtures", "analyze/analyzetest", "internal/testrig", "report/internal/example", "analyze/internal/plan/plantest"}

func ruleFor(dir string) (best rule, ok bool) {
	for _, r := range rules {
		if below(dir, r.dir) && len(r.dir) > len(best.dir) {
			best, ok = r, true
		}
	}
	return best, ok
}

func TestImports(t *testing.T) {
	for _, f := range files(t) {
		if f.isTest() {
			continue
		}
		r, ok := ruleFor(f.dir())
		if !ok || floor(f.dir()) == 0 {
			t.Errorf("%s: no rule says what this package may import", f.name)
			continue
		}
		for _, imported := range f.imports() {
			if problem := r.problem(f.dir(), imported); problem != "" {
				t.Errorf("%s imports %s: %s", f.name, imported, problem)
			}
		}
	}
}

// problem says why a package in dir must not import another, "" if it may.
func (r rule) problem(dir, imported string) string {
	allowed := func(list []string, name string) bool {
		return slices.ContainsFunc(list, func(p string) bool { return below(name, p) })
	}
	if name, ok := strings.CutPrefix(imported, module+"/"); ok {
		switch {
		case allowed(testSupport, name) && !allowed(testSupport, dir):
			return "that is for tests"
		case allowed(independentOfProduct, dir) && !allowed(independentOfProduct, name):
			return "a mistake in a parser must not hide in a fixture"
		case allowed(testSupport, dir):
		case floor(name) > floor(dir):
			return "imports point down only"
		case allowed(dictionaryReaders, name) && floor(dir) > floor(name) && dir != tableCatalog:
			return "ask " + tableCatalog + " for tables"
		case family(dir) != "" && family(name) != "" && family(dir) != family(name):
			return "families of databases do not know each other"
		}
		return ""
	}
	if first, _, _ := strings.Cut(imported, "/"); strings.Contains(first, ".") {
		if !allowed(r.theirs, imported) {
			return "not on the short list of modules for this package"
		}
		return ""
	}
	if allowed(r.forbidden, imported) && imported != "net/netip" { // which only computes
		return "this package reads what it is given, and nothing else of the machine"
	}
	return ""
}

// family is the database family that a package of analyze belongs to, "" for
// those that all families share. A family has its System in system.go.
func family(dir string) string {
	rest, ok := strings.CutPrefix(dir, "analyze/")
	name, _, _ := strings.Cut(rest, "/")
	if _, err := os.Stat(filepath.Join(root, "analyze", name, "system.go")); !ok || err != nil {
		return ""
	}
	return name
}

func TestRules(t *testing.T) {
	for _, tt := range []struct {
		dir, imported string
		ok            bool
	}{
		{"parse", "io/fs", true},
		{"parse", "os", false},
		{"parse/cowsql", module + "/parse/sqlite", true},
		{"parse/cowsql", module + "/analyze", false},
		{"parse/cowsql/sqlite", "github.com/pierrec/lz4/v4", false},
		{"analyze/cowsql", module + "/parse/cowsql", true},
		{"analyze/cowsql", module + "/analyze/galera", false},
		{"analyze/cowsql/plans", module + "/analyze/galera/state", false},
		{"analyze/cowsql", module + "/analyze/catalog", true},
		{"analyze/systems", module + "/analyze/cowsql", true},
		{"analyze/cowsql", "os/exec", false},
		{"report/text", module + "/internal/repair", false},
		{"report/text", module + "/report/internal/example", false},
		{"fixtures/damage", module + "/fixtures/raftlog", true},
		{"fixtures/raftlog", module + "/parse/cowsql", false},
		{"cmd/lastwrite/command", module + "/fixtures", false},
		{"cmd/lastwrite/command", module + "/internal/repair", true},
		{"internal/input/source", module + "/cmd/lastwrite/command", false},
		{"analyze/galera", module + "/parse/mysql/frm", true},
		{"analyze/galera", module + "/internal/feature/tables", false},
		{"kit/progress", module + "/kit/prose", true},
		{"kit/progress", module + "/analyze", false},
		{"kit/progress", module + "/parse", false},
		{"kit/progress", module + "/internal/steps/shell", false},
		{"analyze/diagnosis/health", module + "/internal/feature/incident", false},
		{"internal/rows/tables", module + "/parse/mysql/btree", true},
		{"internal/rows/handback", module + "/parse/mysql/sdi", false},
	} {
		r, ok := ruleFor(tt.dir)
		if !ok {
			t.Fatalf("no rule for %s", tt.dir)
		}
		if problem := r.problem(tt.dir, tt.imported); (problem == "") != tt.ok {
			t.Errorf("%s imports %s: %q", tt.dir, tt.imported, problem)
		}
	}
}
