package command

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/kit/crash"
)

const repositoryRoot = "../../.."

func readPage(t *testing.T, name string) string {
	t.Helper()
	page, err := fs.ReadFile(os.DirFS(repositoryRoot), name)
	require.NoError(t, err)
	return string(page)
}

// manualPages returns the README and the pages below docs.
func manualPages(t *testing.T) []string {
	t.Helper()
	var pages []string
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md", "docs/dev/rules/*.md"} {
		found, err := fs.Glob(os.DirFS(repositoryRoot), pattern)
		require.NoError(t, err)
		pages = append(pages, found...)
	}
	return pages
}

func TestFactsOfEveryFamilyAreDocumented(t *testing.T) {
	var schema struct {
		Definitions map[string]struct {
			Properties map[string]any `json:"properties"`
		} `json:"$defs"`
	}
	require.NoError(t, json.Unmarshal([]byte(readPage(t, "docs/report.schema.json")), &schema))
	for _, family := range invocation.Families() {
		_, section, _ := strings.Cut(readPage(t, "docs/json-keys.md"), "\n### facts of "+family)
		section, _, _ = strings.Cut(section, "\n#")
		keys := schema.Definitions[family+".Facts"].Properties
		require.NotEmpty(t, keys, family)
		for key := range keys {
			assert.Regexp(t, "`"+key+`(\[\])?`+"`", section, family)
		}
	}
}

func TestExitStatusesAreListedOnce(t *testing.T) {
	var listed []int
	for _, row := range regexp.MustCompile(`(?m)^\| (\d+) \|`).FindAllStringSubmatch(readPage(t, "docs/scripting.md"), -1) {
		status, err := strconv.Atoi(row[1])
		require.NoError(t, err)
		listed = append(listed, status)
	}
	assert.Equal(t, []int{invocation.ExitOK, invocation.ExitFindings, crash.Status, invocation.ExitUsage, invocation.ExitIncomplete, invocation.ExitInterrupted}, listed)
	for _, name := range manualPages(t) {
		assert.Equal(t, name == "docs/scripting.md", strings.Contains(readPage(t, name), "\n| 130 |"), name)
	}
}

func TestLinksInTheManualResolve(t *testing.T) {
	link := regexp.MustCompile(`\]\(([\w./-]*)(?:#([\w-]+))?\)`)
	for _, name := range manualPages(t) {
		for _, m := range link.FindAllStringSubmatch(readPage(t, name), -1) {
			target := path.Join(path.Dir(name), cmp.Or(m[1], path.Base(name)))
			if _, err := fs.Stat(os.DirFS(repositoryRoot), target); !assert.NoError(t, err, name) || m[2] == "" {
				continue
			}
			assert.Contains(t, anchors(readPage(t, target)), m[2], "%s links to %s", name, target)
		}
	}
}

var (
	markdownHeading = regexp.MustCompile(`(?m)^#+ (.*)$`)
	notInAnchor     = regexp.MustCompile(`[^\w -]`)
)

// anchors returns the link targets that GitHub derives from the headings of a page.
func anchors(page string) (names []string) {
	for _, m := range markdownHeading.FindAllStringSubmatch(page, -1) {
		names = append(names, strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(m[1]), ""), " ", "-"))
	}
	return names
}
