package pipeline

import (
	"path"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
)

// NewPageBudget returns a budget of time for runs that follow each other.
func NewPageBudget(limit time.Duration) analyze.PageBudget {
	return analyze.PageBudget{Bytes: analyze.AllPages, Left: &limit}
}

// An IdleSource is an input that knows whether a server may write to the tables of a data directory.
type IdleSource interface {
	IsIdle(dir string) bool
}

// forNode returns the budget for one data directory. It allows no check where a server could write unnoticed.
func forNode(b analyze.PageBudget, src analyze.Source, c analyze.Candidate) analyze.PageBudget {
	source, ok := src.(IdleSource)
	if !ok || b.Bytes == 0 {
		return analyze.PageBudget{}
	}

	b.Idle = func() bool { return source.IsIdle(path.Join(c.Dir, c.Data)) }
	return b
}
