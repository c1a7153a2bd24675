package galera

import (
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/fixtures"
)

const ariaBlock = 8192

// stoppedNode returns a copy of a node that was shut down, and a function that changes one of its files. nil deletes it.
func stoppedNode(t *testing.T) (analyzetest.Nodes, func(name string, change func([]byte) []byte)) {
	nodes, _ := analyzetest.Case(t, "galera", "clean-stop-one-by-one")
	files := fstest.MapFS{}
	require.NoError(t, fs.WalkDir(nodes["node3"], ".", func(name string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		data, err := fs.ReadFile(nodes["node3"], name)
		files[name] = &fstest.MapFile{Data: data, Mode: 0o660}
		return err
	}))
	return analyzetest.Nodes{"node3": files}, func(name string, change func([]byte) []byte) {
		var before []byte
		if f := files[name]; f != nil {
			before = f.Data
		}
		delete(files, name)
		if change != nil {
			files[name] = &fstest.MapFile{Data: change(before), Mode: 0o660}
		}
	}
}

func zeroed(from, to int) func([]byte) []byte {
	return func(b []byte) []byte { clear(b[from:min(to, len(b))]); return b }
}

func flipped(at int) func([]byte) []byte { return func(b []byte) []byte { b[at] ^= 1; return b } }

func cutAt(size int) func([]byte) []byte { return func(b []byte) []byte { return b[:size] } }

func TestDeepChecksFilesOutsideInnoDB(t *testing.T) {
	fixtures.FullTier(t)
	for _, tt := range []struct {
		file    string
		change  func([]byte) []byte
		summary string
	}{
		{"mysql/global_priv.MAD", zeroed(0, ariaBlock), "1 of 2 pages"},
		{"mysql/proc.MAD", zeroed(3*ariaBlock, 5*ariaBlock), "2 of 59 pages"},
		{"mysql/proc.MAD", flipped(ariaBlock + 100), "1 of 59 pages"},
		{"mysql/proc.MAI", flipped(ariaBlock + 30), "1 of 1 pages"},
		{"mysql/proc.MAI", zeroed(0, 512), "unreadable header"},
		{"mysql/proc.MAD", cutAt(10 * ariaBlock), "truncated"},
		{"mysql/proc.MAD", nil, "missing or empty"},
		{"mysql/proc.frm", nil, "missing"},
		{"t/a0.frm", zeroed(1024, 1<<20), "unreadable"},
		{"t/view.frm", func([]byte) []byte { return []byte("TYPE=VIEW\nquery=sel\x00\x00\x00") }, "unreadable"},
	} {
		t.Run(tt.file+" "+tt.summary, func(t *testing.T) {
			nodes, change := stoppedNode(t)
			change(tt.file, tt.change)
			found, _ := deep(t, nodes, "node3")
			require.Contains(t, found, "LWG180")
			assert.Contains(t, found["LWG180"].Detail, "Damaged: "+tt.file+" ("+tt.summary+").")
			assert.Equal(t, analyze.Error, found["LWG180"].Severity)
		})
	}
}

func TestZeroedDefinitionIsAnError(t *testing.T) {
	nodes, change := stoppedNode(t)
	change("t/a0.frm", zeroed(0, 1<<20))
	findings := judgedAs(t, nodes, analyze.Options{Deep: true}).Findings
	assert.True(t, slices.ContainsFunc(findings, func(f analyze.Finding) bool {
		return f.Severity == analyze.Error && strings.Contains(f.Detail, "t/a0.frm")
	}), "%v", findings)
}

func TestAriaTableThatTheLogNamesMayBeShort(t *testing.T) {
	nodes, change := stoppedNode(t)
	change("mysql/proc.MAD", cutAt(10*ariaBlock))
	change("aria_log.00000002", func([]byte) []byte { return []byte("./mysql/proc\x00") })
	change("t/._a0.frm", func([]byte) []byte { return []byte("of macOS") })
	found, _ := deep(t, nodes, "node3")
	assert.Empty(t, found)
}

func TestDeepFindsZerosInTheSystemTablespace(t *testing.T) {
	nodes, change := stoppedNode(t)
	change("ibdata1", zeroed(4*pageBytes, 5*pageBytes))
	found, _ := deep(t, nodes, "node3")
	assert.Contains(t, found["LWG049"].Detail, "ibdata1 (1 of 640 pages, all zeros)")
}

func TestDeepReadsTablespacesCreatedDuringABackup(t *testing.T) {
	nodes, change := stoppedNode(t)
	content, err := fs.ReadFile(nodes["node3"], table)
	require.NoError(t, err)
	change("t/late.new", func([]byte) []byte { return flipped(3*pageBytes + 200)(content) })
	found, _ := deep(t, nodes, "node3")
	assert.Empty(t, found, "no server reads it")
	change("backup-my.cnf", func([]byte) []byte { return []byte("[mysqld]\n") })
	found, _ = deep(t, nodes, "node3")
	assert.Contains(t, found["LWG049"].Detail, "t/late.new (1 of 7 pages)")
}
