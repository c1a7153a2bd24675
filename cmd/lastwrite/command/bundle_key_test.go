package command_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/parse/cowsql"
	"github.com/lastwrite/lastwrite/report/pseudonym"
)

// strictBundleOf returns the path of a new strict bundle, and the text of its members.
func strictBundleOf(t *testing.T, inputs ...string) (file, text string) {
	t.Helper()
	file = filepath.Join(t.TempDir(), "ticket.tar.zst")
	status, _, stderr := raftRun(t, nil, append([]string{"bundle", "--redact", "strict", "-o", file}, inputs...)...)
	require.Equal(t, invocation.ExitOK, status, stderr)

	tree, err := source.Open(t.Context(), file, source.Options{})
	require.NoError(t, err)
	defer tree.Close()
	require.NoError(t, fs.WalkDir(tree.FS(), ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		content, err := fs.ReadFile(tree.FS(), name)
		text += string(content)
		return err
	}))
	return file, text
}

// TestGuessesOfNamesCannotBeConfirmed guesses every name rightly, which is the most that a word list can do.
func TestGuessesOfNamesCannotBeConfirmed(t *testing.T) {
	const nodes = "../../../fixtures/harms/cowsql/after-lost-members/nodes.tar.zst"
	file, text := strictBundleOf(t, nodes)
	_, again := strictBundleOf(t, nodes)
	assert.Equal(t, text, again, "the same input gives the same output")
	names, err := os.ReadFile(file + ".private-names.txt")
	require.NoError(t, err)
	require.Contains(t, string(names), "\t10.0.0.2\n")

	withoutKey := pseudonym.NewTable(nil)
	for _, line := range regexp.MustCompile(`(?m)^(anon\w+|2[45]\d\.[\d.]+)\t(.*)$`).FindAllStringSubmatch(string(names), -1) {
		if guess := withoutKey.Text(line[2]); guess != line[2] {
			assert.NotContains(t, text, guess, line[2])
		}
	}
}

func TestKeyDependsOnWhatTheBundleOmits(t *testing.T) {
	dir := fixtures.Copy(t, fixtures.Open(t, "galera", "all-killed-under-load").Dir)
	keyID := func() string {
		_, text := strictBundleOf(t, dir)
		return regexp.MustCompile(`"key_id": "\w+"`).FindString(text)
	}
	before := keyID()

	log, err := os.ReadFile(filepath.Join(dir, "node1/error.log"))
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "node1/error.log"), bytes.Replace(log, []byte("Number of transaction pools: 1"), []byte("Number of transaction pools: 2"), 1), 0o600))
	assert.NotEqual(t, before, keyID())
}

func TestDigestsConfirmNoAddress(t *testing.T) {
	dir := fixtures.Copy(t, fixtures.Open(t, "cowsql", "kill9-under-load").Dir)
	_, text := strictBundleOf(t, dir)
	for _, name := range []string{"n1/info.yaml", "n1/cluster.yaml"} {
		content, err := os.ReadFile(filepath.Join(dir, name))
		require.NoError(t, err)
		assert.NotContains(t, text, fmt.Sprintf("%x", sha256.Sum256(content)), name)
	}

	// The checksum of a membership entry has to be that of the entry with its pseudonyms.
	_, text = strictBundleOf(t, "../../../fixtures/harms/cowsql/after-lost-members/nodes.tar.zst")
	var packed []byte
	for _, match := range regexp.MustCompile(`"base64": ?(\[[^\]]*\])`).FindAllStringSubmatch(text, -1) {
		var runs [][]byte
		require.NoError(t, json.Unmarshal([]byte(match[1]), &runs))
		packed = append(packed, bytes.Join(runs, nil)...)
	}
	payloads := regexp.MustCompile(`"payload": ?"([^"]+)"`).FindAllStringSubmatch(text, -1)
	require.NotEmpty(t, payloads)
	for _, match := range payloads {
		payload, err := base64.StdEncoding.DecodeString(match[1])
		require.NoError(t, err)
		assert.True(t, bytes.Contains(packed, binary.LittleEndian.AppendUint32(nil, cowsql.CRC(0, payload))))
	}
}

func TestAFolderWithOneStrictBundleOpens(t *testing.T) {
	nodes := fixtures.Open(t, "cowsql", "kill9-under-load").Dir
	file, _ := strictBundleOf(t, nodes)
	status, direct, stderr := raftRun(t, nil, "rank", file)
	require.Zero(t, status, stderr)

	outer := folder{t, filepath.Dir(filepath.Dir(file))}
	ticket := filepath.Base(filepath.Dir(file))
	outer.write(ticket+"/README.txt", []byte("Please have a look.\n"))
	opens := func(path string) {
		status, ranking, stderr := raftRun(t, nil, "rank", path)
		assert.Zero(t, status, stderr)
		assert.Equal(t, direct, ranking)
	}
	opens(outer.path(ticket))

	status, _, stderr = raftRun(t, nil, "analyze", outer.path(ticket), filepath.Join(nodes, "n1"))
	assert.Equal(t, invocation.ExitUsage, status, "real names still do not fit")
	assert.Contains(t, stderr, "a key of its own")

	outer.tarball(ticket)
	archives, err := filepath.Glob(outer.path(ticket + ".t*"))
	require.NoError(t, err)
	require.Len(t, archives, 1)
	opens(archives[0])
}

func TestSeparateStrictBundlesSayHowToCombine(t *testing.T) {
	nodes := fixtures.Open(t, "cowsql", "kill9-under-load").Dir
	var strict, ordinary []string
	for _, name := range []string{"n1", "n2", "n3"} {
		file, _ := strictBundleOf(t, filepath.Join(nodes, name))
		strict, ordinary = append(strict, file), append(ordinary, filepath.Join(t.TempDir(), name+".tar.zst"))
		status, _, stderr := raftRun(t, nil, "bundle", filepath.Join(nodes, name), "-o", ordinary[len(ordinary)-1])
		require.Equal(t, invocation.ExitOK, status, stderr)
	}

	for _, args := range [][]string{strict, {strict[0], "--previous", strict[1]}} {
		status, stdout, stderr := raftRun(t, nil, append([]string{"analyze"}, args...)...)
		assert.Equal(t, invocation.ExitUsage, status)
		assert.Empty(t, stdout)
		assert.Contains(t, stderr, "lastwrite bundle BUNDLE... --redact strict")
	}

	combined, _ := strictBundleOf(t, ordinary...)
	status, stdout, _ := raftRun(t, nil, "analyze", combined)
	assert.Equal(t, invocation.ExitOK, status, stdout)
	assert.Contains(t, stdout, "3 nodes analyzed")
}
