package vocabulary

import (
	"bytes"
	"flag"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	update  = flag.Bool("update", false, "write reserved.txt and own.txt again")
	servers = flag.String("servers", "", "add the words of these programs, scripts and data directories to servers.txt (comma-separated patterns)")
)

const root = "../../.."

var (
	// speaking are the trees whose text reaches evidence or reports, and deciding those of them that interpret evidence.
	speaking = []string{
		"analyze", "parse", "report", "cmd", "kit/prose", "internal/analysis", "internal/backups", "internal/input", "internal/inspect", "internal/logs", "internal/rows",
		"internal/repair/repaired", "docs/messages/pages", "docs/findings",
	}
	deciding = []string{"analyze", "parse"}
	// silent are the packages whose words stay in the program, or in SQL. Each word on a list reveals the tables and hosts of that name.
	silent = []string{
		"audit", "shell", "step", "statetable", "tableread", "findings", "pseudonym",
		"appobjects", "aria", "btree", "charset", "compression", "ddl", "frm", "innodict", "journal", "loghistory", "mariabackup", "mydumper",
		"objectdef", "rowlog", "sdi", "searchlog", "serverstart", "sqldump", "sqltext", "tabledef", "undolog", "xbstream",
	}
	// testSupport holds the names of examples.
	testSupport = []string{"testdata", "analyzetest", "plantest", "example"}

	wordPattern = regexp.MustCompile(`[A-Za-z0-9_]+`)
	escape      = regexp.MustCompile(`%[-+#0-9.*\[\]]*[a-zA-Z]|\\[a-zA-Z]`)
	// exampleName matches the hosts and digests of examples, which sites have too.
	exampleName = regexp.MustCompile(`^(?:(?:[a-uw-z]|db|node|host|galera|incus)\d+|\d.*|[0-9a-f]*\d[0-9a-f]*\d[0-9a-f]*)$`)
)

type wordSet map[string]bool

func (s wordSet) add(text string) {
	for _, word := range wordPattern.FindAllString(strings.ToLower(text), -1) {
		for _, part := range append(strings.Split(word, "_"), word) {
			if part != "" && !exampleName.MatchString(part) {
				s[part] = true
			}
		}
	}
}

func (s wordSet) write(t *testing.T, file string) {
	t.Helper()
	require.NoError(t, os.WriteFile(file, []byte(strings.Join(slices.Sorted(maps.Keys(s)), "\n")+"\n"), 0o644))
}

// readCauseIDs returns the IDs of the message catalogue. The analysis assigns them and never finds them in evidence,
// so reserving their words would only reveal the tables and paths with such names.
func readCauseIDs(t *testing.T) wordSet {
	pages, err := filepath.Glob(filepath.Join(root, "docs/messages/pages/*.md"))
	require.NoError(t, err)

	ids := wordSet{}
	for _, page := range pages {
		text, err := os.ReadFile(page)
		require.NoError(t, err)
		for _, line := range regexp.MustCompile(`(?m)^ID: (\w+-[\w-]+)$`).FindAllSubmatch(text, -1) {
			ids[string(line[1])] = true
		}
	}
	return ids
}

// addSource adds the string literals of a Go file. Those without a space, and patterns, can be compared with evidence.
func addSource(t *testing.T, name string, causeIDs, own, reserved wordSet) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
	require.NoError(t, err)
	tags := map[*ast.BasicLit]bool{}
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.ImportSpec:
			return false
		case *ast.Field:
			tags[n.Tag] = true
		case *ast.BasicLit:
			if text, err := strconv.Unquote(n.Value); err == nil && n.Kind == token.STRING {
				text = escape.ReplaceAllString(text, "|")
				own.add(text)
				if !tags[n] && !causeIDs[text] && (!strings.Contains(text, " ") || strings.HasPrefix(n.Value, "`") && strings.ContainsAny(text, "|^")) {
					reserved.add(text)
				}
			}
		}
		return true
	})
}

// TestWriteOurWords writes the lists again. They need not be current: see the comment of the package.
func TestWriteOurWords(t *testing.T) {
	if !*update {
		t.Skip("-update is not set")
	}
	own, causeIDs := wordSet{}, readCauseIDs(t)
	reserved := wordSet{}
	reserved.add("a b c d e f g h i j k l m n o p q r s t u v w x y z") // commands of sed, flags
	for _, tree := range speaking {
		require.NoError(t, filepath.WalkDir(filepath.Join(root, tree), func(name string, e fs.DirEntry, err error) error {
			isDeciding := slices.ContainsFunc(deciding, func(dir string) bool { return strings.HasPrefix(name, filepath.Join(root, dir)) })
			switch {
			case err != nil:
				return err
			case e.IsDir() && slices.Contains(testSupport, e.Name()):
				return fs.SkipDir
			case strings.HasSuffix(name, ".md") && e.Name() != "README.md":
				text, err := os.ReadFile(name)
				if filepath.Base(filepath.Dir(name)) == "findings" { // reports have only the title
					text, _, _ = bytes.Cut(text, []byte("\n"))
				}
				own.add(string(text))
				return err
			case !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go"):
			case slices.Contains(silent, filepath.Base(filepath.Dir(name))):
			case filepath.Base(name) == "names_server.go": // its words are those of sites, such as "production"
			case isDeciding:
				addSource(t, name, causeIDs, own, reserved)
			default:
				addSource(t, name, causeIDs, own, wordSet{})
			}
			return nil
		}))
	}
	isFindingID := regexp.MustCompile(`^lw[a-z]\d+$`).MatchString // they have a rule of their own
	maps.DeleteFunc(reserved, func(word string, _ bool) bool { return isFindingID(word) })
	maps.DeleteFunc(own, func(word string, _ bool) bool { return reserved[word] || isFindingID(word) })
	reserved.write(t, "reserved.txt")
	own.write(t, "own.txt")
}

// TestListsLackTheNamesOfSites: examples in the source must not make these public.
func TestListsLackTheNamesOfSites(t *testing.T) {
	for word := range strings.FieldsSeq("db1 node1 n1 payroll salaries invoices patients acme alice paris") {
		assert.False(t, Has(word), word)
	}
	assert.True(t, IsReserved("Grastate"))
	assert.True(t, Has("corrupted"))
}

// TestAddServerWords takes the words of messages from programs and scripts, the options from a server's help, and file names from directories.
func TestAddServerWords(t *testing.T) {
	if *servers == "" {
		t.Skip("-servers is not set")
	}
	message := regexp.MustCompile(`[ -~]{12,}`)
	plainWord := regexp.MustCompile(`^['"(]?([A-Za-z][a-z]+|[A-Z]{2,}|[A-Za-z]+(?:_[A-Za-z]+)+)(?:\(\))?['").,:;!]*$`)
	found := wordSet{}
	found.add(serverList)
	for pattern := range strings.SplitSeq(*servers, ",") {
		names, err := filepath.Glob(pattern)
		require.NoError(t, err)
		require.NotEmpty(t, names, pattern)
		for _, name := range names {
			if entries, err := os.ReadDir(name); err == nil {
				for _, e := range entries {
					found.add(strings.ReplaceAll(e.Name(), "@0024", " "))
				}
				continue
			}
			if filepath.Base(name) == "mariadbd" {
				help, _ := exec.Command(name, "--no-defaults", "--help", "--verbose").Output() // its status depends on the user
				for _, option := range regexp.MustCompile(`(?m)^ +(?:-\w, )?--([\w-]+)`).FindAllSubmatch(help, -1) {
					found.add(strings.ReplaceAll(string(option[1]), "-", "_"))
				}
			}
			data, err := os.ReadFile(name)
			require.NoError(t, err)
			for _, text := range message.FindAll(data, -1) {
				var plain []string
				fields := strings.Fields(string(text))
				for _, field := range fields {
					if match := plainWord.FindStringSubmatch(field); match != nil {
						plain = append(plain, match[1])
					}
				}
				if len(plain) >= 3 && 3*len(plain) >= 2*len(fields) && !strings.HasPrefix(fields[0], "#") && strings.ContainsAny(string(text), "aeiou") {
					found.add(strings.Join(plain, " "))
				}
			}
		}
	}
	found.write(t, "servers.txt")
}
