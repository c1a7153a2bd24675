package cases

import (
	"crypto/sha256"
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// maxFolderSize limits what fixtures/cases adds to each clone.
const maxFolderSize = 24 << 20

func TestEachCaseIsStoredOnceAndDescribed(t *testing.T) {
	files := os.DirFS("../../../fixtures")
	archives := map[[sha256.Size]byte]string{}
	size := 0

	require.NoError(t, fs.WalkDir(files, ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.Name() != "nodes.tar.zst" {
			return err
		}
		data, err := fs.ReadFile(files, name)
		digest := sha256.Sum256(data)
		assert.Empty(t, archives[digest], `%s is a copy: name the other file as "archive" in truth.json`, name)
		archives[digest] = name

		if strings.HasPrefix(name, "cases/") {
			size += len(data)
		}
		return err
	}))
	assert.LessOrEqual(t, size, maxFolderSize)

	dirs, err := fs.Glob(files, "cases/*/*")
	require.NoError(t, err)
	require.NotEmpty(t, dirs)
	for _, dir := range dirs {
		for _, name := range []string{"README.md", "truth.json"} {
			_, err := fs.Stat(files, path.Join(dir, name))
			assert.NoError(t, err)
		}
	}
}

// All stored cases pass, so they cannot show that a check is able to fail.
func TestExpectationsCanFail(t *testing.T) {
	const report = value(`{"nodes":[{"name":"n1","id":18446744073709551615},{"name":"n2","id":7,"run":"a \u0026\u0026 b, c"}]}`)
	for _, c := range []struct{ path, holds, fails string }{
		{"nodes[name=n1].id", `{"is": 18446744073709551615}`, `{"is": 18446744073709551614}`},
		{"nodes[-1].name", `{"one_of": ["n2", "n3"]}`, `{"one_of": ["n1"]}`},
		{"nodes[1].id", `{"at_least": 7}`, `{"at_least": 8}`},
		{"nodes[1].id", `{"at_most": 7}`, `{"at_most": 6}`},
		{"nodes[1].id", `{"is": 7}`, `{"is": null}`},
		{"nodes[2].id", `{"is": null}`, `{"at_most": 6}`},
		{"nodes", `{"count": 2}`, `{"count": 0}`},
		{"nodes", `{"has": "\"id\": 7, \"run\": \"A && b, c"}`, `{"has": "n2.*n1"}`},
		{"nodes", `{"lacks": "n1(?!.*n2)"}`, `{"lacks": "n2(?!.*n1)"}`},
		{"nodes", `{"lacks": "\\("}`, `{"lacks": "("}`},
	} {
		for text, failures := range map[string]int{c.holds: 0, c.fails: 1} {
			var parsed check
			var res result
			require.NoError(t, json.Unmarshal([]byte(text), &parsed))
			parsed.compare(&res, c.path, report.at(c.path))
			assert.Len(t, res.failures, failures, "%s: %s", c.path, text)
		}
	}
	assert.Error(t, json.Unmarshal([]byte(`{"hass": "x"}`), new(check)))
}
