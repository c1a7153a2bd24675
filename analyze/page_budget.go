package analyze

import (
	"context"
	"math"
	"time"
)

// How much of the tables of each stopped Galera node a command checks. A limit in bytes gives the same answer in every run.
const (
	MaxCheckedBytes int64 = 1 << 30
	AllPages        int64 = math.MaxInt64
)

// A PageBudget limits the check of the tables of stopped Galera nodes. The zero value allows no check.
type PageBudget struct {
	Bytes int64          // for each node
	Left  *time.Duration // which all copies of the budget share; nil for no limit
	Idle  func() bool    // of the node that is being read
}

// IsIdle reports whether no server has the node's tables open now.
func (b PageBudget) IsIdle() bool { return b.Idle != nil && b.Idle() }

// Spend calls work with a context that ends with the time of the budget.
func (b PageBudget) Spend(ctx context.Context, work func(context.Context)) {
	if b.Left == nil {
		work(ctx)
		return
	}

	limited, cancel := context.WithTimeout(ctx, *b.Left)
	defer cancel()

	begun := time.Now()
	work(limited)
	*b.Left -= time.Since(begun)
}
