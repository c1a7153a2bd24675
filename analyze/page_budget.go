package analyze

import (
	"context"
	"path"
	"time"
)

// A PageBudget is the time that runs may spend on checking the tables of stopped Galera nodes. Its copies share that time.
// The zero value allows no check.
type PageBudget struct {
	left   *time.Duration
	isIdle func() bool // of the node that is being read
}

// NewPageBudget returns a budget for runs that follow each other.
func NewPageBudget(limit time.Duration) PageBudget { return PageBudget{left: &limit} }

// An IdleSource is an input that knows whether a server may write to the tables of a data directory.
type IdleSource interface {
	IsIdle(dir string) bool
}

// forNode returns the budget for one data directory. It allows no check where a server could write unnoticed.
func (b PageBudget) forNode(src Source, c Candidate) PageBudget {
	source, ok := src.(IdleSource)
	if !ok || b.left == nil {
		return PageBudget{}
	}

	b.isIdle = func() bool { return source.IsIdle(path.Join(c.Dir, c.Data)) }
	return b
}

// IsIdle reports whether no server has the node's tables open now.
func (b PageBudget) IsIdle() bool { return b.isIdle != nil && b.isIdle() }

// Spend calls work with a context that ends with the budget.
func (b PageBudget) Spend(ctx context.Context, work func(context.Context)) {
	if b.left == nil {
		return
	}

	limited, cancel := context.WithTimeout(ctx, *b.left)
	defer cancel()

	begun := time.Now()
	work(limited)
	*b.left -= time.Since(begun)
}
