package rows

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/rows/database"
	"github.com/lastwrite/lastwrite/internal/rows/rebuild"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/report"
)

// An extractManifest is the content of MANIFEST.json. The same input gives the
// same bytes.
type extractManifest struct {
	Schema    string              `json:"schema"`
	Tool      report.Tool         `json:"tool"`
	Node      string              `json:"node"`
	Path      string              `json:"path"`
	Index     uint64              `json:"index"`
	Term      uint64              `json:"term"`
	Snapshot  *extractedFrom      `json:"snapshot"` // null if the log reaches back to its beginning
	Entries   uint64              `json:"entries"`  // laid over the snapshot
	Unsafe    []string            `json:"unsafe"`   // why this is no state that ever was
	Sources   []sourceFile        `json:"sources"`
	Databases []extractedDatabase `json:"databases"`
}

type extractedFrom struct {
	File  string `json:"file"`
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
}

type sourceFile struct {
	File   string `json:"file"`
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"`
}

type extractedDatabase struct {
	rebuild.Database
	SHA256    string                `json:"sha256"`
	Integrity integrity             `json:"integrity"`
	Tables    []database.TableCount `json:"tables"`
}

type integrity struct {
	OK       bool     `json:"ok"`
	Messages []string `json:"messages"`
}

// newExtractManifest checks and hashes what was written.
func newExtractManifest(ctx context.Context, n *raftNode, s *rebuild.State, dir string) (*extractManifest, error) {
	m := &extractManifest{
		Schema: "lastwrite.extract/1", Tool: invocation.ReportTool(),
		Node: n.Name, Path: n.Path, Index: s.Index, Term: s.Term, Entries: s.Entries,
		Unsafe: s.Unsafe,
	}
	if s.Snapshot != nil {
		m.Snapshot = &extractedFrom{path.Base(s.Snapshot.File), s.Snapshot.Term, s.Snapshot.Index}
	}
	if s.Dump != "" { // it has neither a term nor an index
		m.Snapshot = &extractedFrom{File: path.Base(s.Dump)}
	}
	used := map[string]bool{}
	for _, f := range s.Files {
		used[path.Join(n.Dir, f)] = true
	}
	for _, f := range n.input.Manifest.Files {
		if used[f.Path] {
			m.Sources = append(m.Sources, sourceFile{f.Path, f.Size, f.Digest()})
		}
	}
	for _, d := range s.Databases {
		name := filepath.Join(dir, d.File)
		f, err := os.OpenFile(name, os.O_RDWR, 0)
		if err != nil {
			return nil, &invocation.Exit{Status: invocation.ExitUsage, Err: err}
		}
		sum, err := pathlist.Digest(f)
		if err := errors.Join(err, f.Sync(), f.Close()); err != nil {
			return nil, &invocation.Exit{Status: invocation.ExitUsage, Err: err}
		}
		check, err := database.Check(ctx, name)
		if err != nil {
			return nil, &invocation.Exit{Status: invocation.ExitUsage, Err: fmt.Errorf("check %s: %w", d.File, err)}
		}
		m.Databases = append(m.Databases, extractedDatabase{d, sum, integrity{check.OK, check.Messages}, check.Tables})
	}
	return report.Complete(m), nil
}

// sound reports whether the databases are a state that was, and SQLite finds
// nothing wrong with it.
func (m *extractManifest) sound() bool {
	return len(m.Unsafe) == 0 && !slices.ContainsFunc(m.Databases, func(d extractedDatabase) bool { return !d.Integrity.OK })
}

// readme warns whoever finds the files later.
func (m *extractManifest) readme() []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, `DO NOT PUT THESE FILES INTO SERVICE.

They were assembled from the remaining files of node %s, as close to log index
%s as possible. They mix states from different times, and no server ever had
them: rows may be missing, stale or wrong even if SQLite reports no error. Use
them to look up individual rows, and verify each against a second source.

Why they are unsafe:
`, escape.Text(m.Node), prose.Number(m.Index))
	for _, why := range m.Unsafe {
		fmt.Fprintf(&b, "- %s\n", escape.Text(why))
	}
	return b.Bytes()
}
