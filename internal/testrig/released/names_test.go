package released

import (
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze/catalog"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
)

var record = flag.Bool("record", false, "add the present names to the released ones; nothing is ever removed")

const repository = "../../../"

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	data, err := os.ReadFile(name)
	require.NoError(t, err)
	return data
}

// releasedNames returns the lines of a list in testdata.
func releasedNames(t *testing.T, list string, present []string) []string {
	file := filepath.Join("testdata", list)
	names := strings.FieldsFunc(string(readFile(t, file)), func(c rune) bool { return c == '\n' || c == '\r' })
	if *record {
		names = slices.Compact(slices.Sorted(slices.Values(append(names, present...))))
		require.NoError(t, os.WriteFile(file, []byte(strings.Join(names, "\n")+"\n"), 0o644))
	}
	require.NotEmpty(t, names)
	return names
}

func assertAllRemain(t *testing.T, released, present []string) {
	t.Helper()
	slices.Sort(present)
	missing := slices.DeleteFunc(released, func(name string) bool { _, remains := slices.BinarySearch(present, name); return remains })
	assert.Empty(t, missing, "these were released, and have to remain")
}

// completions returns the commands or flags that the shell would offer.
func completions(t *testing.T, args ...string) []string {
	_, out, _ := cli.Run(t, append([]string{"__complete"}, args...)...)
	return regexp.MustCompile(`(?m)^[\w-]+`).FindAllString(string(out), -1)
}

// A flag may leave the help, as long as it is still accepted.
func TestCommandsAndFlags(t *testing.T) {
	commands, present := completions(t, ""), completions(t, "-")
	for _, command := range commands {
		for _, name := range completions(t, command, "-") {
			present = append(present, command+" "+name)
		}
	}

	isRefused := func(line string) bool {
		args := strings.Fields(line)
		_, _, stderr := cli.Run(t, append(args, "1", "--help")...)
		return len(args) > 1 && !slices.Contains(commands, args[0]) || regexp.MustCompile(`unknown (shorthand )?flag`).MatchString(stderr)
	}
	require.True(t, isRefused("analyze --no-such-flag") && isRefused("no-such-command --help"))

	for _, line := range releasedNames(t, "flags.txt", present) {
		assert.True(t, slices.Contains(present, line) || !isRefused(line), "lastwrite %s was released", line)
	}
}

func TestArgumentsOfTheScript(t *testing.T) {
	script := filepath.Join(t.TempDir(), "recover.sh")
	status, _, stderr := cli.Run(t, "plan", repository+"fixtures/harms/galera/joint-start-has-no-floor/nodes.tar.zst", "-o", script)
	require.Zero(t, status, stderr)

	var labels []string
	for _, arm := range regexp.MustCompile(`(?m)^\s*([a-z| -]+)\)`).FindAllStringSubmatch(string(readFile(t, script)), -1) {
		labels = append(labels, strings.Fields(strings.ReplaceAll(arm[1], "|", " "))...)
	}

	// The script also has flags for its own calls, so -record adds none.
	assertAllRemain(t, releasedNames(t, "script-arguments.txt", nil), labels)
}

// A finding that is no longer reported keeps its explanation.
func TestFindingIDs(t *testing.T) {
	var present []string
	for _, entry := range catalog.All() {
		present = append(present, entry.ID)
	}

	for _, id := range releasedNames(t, "findings.txt", present) {
		if !slices.Contains(present, id) {
			status, _, stderr := cli.Run(t, "explain", id)
			assert.Zero(t, status, "%s was released: %s", id, stderr)
		}
	}
}

// A schema is the part of a JSON Schema that leads to keys.
type schema struct {
	Ref          string             `json:"$ref"`
	Definitions  map[string]*schema `json:"$defs"`
	Properties   map[string]*schema
	Items, Then  *schema
	AnyOf, AllOf []*schema
}

// UnmarshalJSON also accepts the schema "true".
func (s *schema) UnmarshalJSON(data []byte) error {
	if string(data) == "true" {
		return nil
	}
	type plain schema
	return json.Unmarshal(data, (*plain)(s))
}

// keys returns the paths below s. open has the definitions around it, at which a recursion ends.
func (s *schema) keys(root *schema, path string, open []string) (paths []string) {
	if s == nil || slices.Contains(open, s.Ref) {
		return nil
	}
	if name, isReference := strings.CutPrefix(s.Ref, "#/$defs/"); isReference {
		paths = root.Definitions[name].keys(root, path, append(open, s.Ref))
	}

	for name, property := range s.Properties {
		paths = append(append(paths, path+"."+name), property.keys(root, path+"."+name, open)...)
	}
	for _, variant := range slices.Concat(s.AnyOf, s.AllOf, []*schema{s.Then}) {
		paths = append(paths, variant.keys(root, path, open)...)
	}
	return append(paths, s.Items.keys(root, path+"[]", open)...)
}

// The published schema has the keys that no stored case shows, too. TestPublished compares it with the types.
func TestKeysOfTheReport(t *testing.T) {
	var root schema
	require.NoError(t, json.Unmarshal(readFile(t, repository+"docs/report.schema.json"), &root))
	present := root.keys(&root, "", nil)
	assertAllRemain(t, releasedNames(t, "report-keys.txt", present), present)
}
