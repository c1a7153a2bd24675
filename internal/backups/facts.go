package backups

import (
	"context"
	"io"
	"path"
	"path/filepath"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/report"
)

// HoldsFacts reports whether an entry is a file of accepted facts.
func HoldsFacts(e *pathlist.Entry) bool {
	return e.Kind == pathlist.Other && !e.IsDir && accepted.IsFileName(path.Base(cleanPath(e)))
}

// readFacts reads a file of accepted facts. What cannot be read accepts nothing, so it must not keep anyone from a restore.
func (f *Folder) readFacts(ctx context.Context, e *pathlist.Entry) {
	dir := path.Dir(cleanPath(e))
	err := e.Read(ctx, func(content io.Reader, _ []string) error {
		facts, err := accepted.Read(content)
		f.facts[dir] = append(f.facts[dir], facts...)
		return err
	})
	if err != nil {
		f.UnreadFacts = append(f.UnreadFacts, report.Note{Severity: analyze.Warning, Path: e.Path, Text: "not all of it applies: " + err.Error()})
	}
}

// Accepted returns the facts of the files in the directories above a backup. Those of one server's folder say nothing about another's.
func (f *Folder) Accepted(b *Backup) (all accepted.Facts) {
	for name := cleanPath(b.Entry); len(f.facts) > 0 && name != path.Dir(name); name = path.Dir(name) {
		all = append(append(accepted.Facts{}, f.facts[path.Dir(name)]...), all...)
	}
	return all
}

// FactsFile returns the file in which the owner can accept the alarms of a series.
func (f *Folder) FactsFile(s *Series) string {
	e := s.Backups[0].Entry
	for e.In != nil && e.In.Archive != nil {
		e = e.In.Archive
	}
	if e.IsArgument() {
		return filepath.Join(filepath.Dir(filepath.Clean(e.Path)), accepted.FileName)
	}
	return filepath.Join(f.List.Paths[e.Argument].Path, accepted.FileName)
}
