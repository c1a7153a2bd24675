package analyze

import (
	"cmp"
	"context"
	"io/fs"
	"slices"
	"time"
)

// A Source is one opened input.
type Source interface {
	Name() string // NAME= of the command line, "" if none was given
	Path() string // as given
	FS() fs.FS    // read-only; regular files also implement io.ReaderAt
	// Found is told, before anything is read in bulk, which directories hold
	// databases. An error ends the run: a running server holds one of them.
	Found(dirs []string) error
	// Sweep reads every regular file once and hands its bytes to take(name)
	// where that is not nil. It may call take concurrently.
	Sweep(ctx context.Context, take func(name string) Take) error
	// Unread returns the paths of files that are there and could not be read.
	Unread() []string
}

// A Problem is something that kept Run from reading all there is.
type Problem struct {
	Path string
	Err  error
}

// SortFindings orders findings by severity, ID, node and detail.
func SortFindings(list []Finding) {
	rank := map[Severity]int{Error: 0, Warning: 1, Info: 2}
	slices.SortStableFunc(list, func(a, b Finding) int {
		return cmp.Or(cmp.Compare(rank[a.Severity], rank[b.Severity]), cmp.Compare(a.ID, b.ID), cmp.Compare(a.Node, b.Node), cmp.Compare(a.Detail, b.Detail))
	})
}

// Unread describes why a cluster has neither a verdict nor a plan.
type Unread struct {
	Summary string // "Cannot read 3 files of n1 (permission denied)."
	Denied  bool   // root could read all of them
	Bundled bool   // it happened when a bundle was made
}

// An OmittedBackup was provided, and is not among the analyzed nodes.
type OmittedBackup struct {
	Name     string   `json:"name"`
	System   string   `json:"system" redact:"keep"` // "" if it was not read
	Position Position `json:"position"`             // its History is "" for a raft log

	// Time is only shown. Unless IsTimeStated, it is taken from the name or the file of the backup.
	Time         time.Time `json:"time,omitzero"`
	IsTimeStated bool      `json:"is_time_stated,omitempty"`
	IsLocalTime  bool      `json:"local_time,omitempty"` // Time is the reading of a clock whose zone is unknown
}
