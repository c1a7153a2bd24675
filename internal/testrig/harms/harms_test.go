package harms

import (
	"encoding/json"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/internal/testrig/cli"
	"github.com/lastwrite/lastwrite/internal/testrig/gc"
)

const maxFolderSize = 16 << 20

func TestMain(m *testing.M) {
	gc.CollectLessOften()
	m.Run()
}

func TestNoHarmRecurs(t *testing.T) {
	for _, h := range pastHarms {
		t.Run(path.Base(h.folder), func(t *testing.T) {
			t.Parallel()
			got := analyzeNodes(t, fixtures.Unpack(t, h.folder), strings.Fields(h.flags))
			for _, check := range h.checks {
				check(t, got)
			}
		})
	}
}

func TestFolderIsSmallAndListed(t *testing.T) {
	files := os.DirFS("../../../fixtures")
	readme, err := fs.ReadFile(files, "harms/README.md")
	require.NoError(t, err)

	isTested := map[string]bool{}
	for _, h := range pastHarms {
		isTested[h.folder] = true
		assert.Contains(t, string(readme), strings.TrimPrefix(h.folder, "harms/")+"` |")
	}

	var size int64
	require.NoError(t, fs.WalkDir(files, "harms", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}

		size += info.Size()
		assert.True(t, name == "harms/README.md" || isTested[path.Dir(name)], "%s belongs to no row of pastHarms", name)
		return nil
	}))
	assert.LessOrEqual(t, size, int64(maxFolderSize))
}

// A result is the part of a cluster's JSON that the checks read.
type result struct {
	args []string // the inputs and flags that gave it

	Answer struct {
		Kind  string
		Loses struct {
			Known               bool
			Kind, Text, Earlier string
		}
		Now, Then, Never []command
		WaitsFor         []string `json:"waits_for"`
	}
	Findings []struct{ ID string }
	Plans    []plan
	Nodes    []struct {
		Facts struct{ Configuration json.RawMessage }
	}
}

type command struct{ Node, Run, Why string }

type plan struct {
	ID, Base  string
	Fates     []struct{ Node, Fate string }
	Loses     []struct{ Entries int }
	Commands  []command
	Procedure struct {
		NoReturn int `json:"point_of_no_return"`
	}
}

// analyzeNodes analyzes each entry of dir as a node.
func analyzeNodes(t *testing.T, dir string, flags []string) *result {
	t.Helper()
	entries, err := os.ReadDir(dir)
	require.NoError(t, err)

	args := slices.Clone(flags)
	for _, entry := range entries {
		args = append(args, entry.Name()+"="+filepath.Join(dir, entry.Name()))
	}
	return analyzeArgs(t, args...)
}

func analyzeArgs(t *testing.T, args ...string) *result {
	t.Helper()
	status, stdout, stderr := cli.Run(t, append([]string{"analyze", "-o", "json"}, args...)...)
	require.Contains(t, []int{0, 1, 4}, status, stderr)

	var report struct{ Clusters []*result }
	require.NoError(t, json.Unmarshal(stdout, &report))
	require.Len(t, report.Clusters, 1)

	report.Clusters[0].args = args
	return report.Clusters[0]
}
