package analyze

import (
	"context"
	"time"
)

// A PageBudget is the time that runs may spend on checking the tables of stopped Galera nodes. Its copies share that time.
// The zero value allows no check.
type PageBudget struct {
	Left *time.Duration
	Idle func() bool // of the node that is being read
}

// IsIdle reports whether no server has the node's tables open now.
func (b PageBudget) IsIdle() bool { return b.Idle != nil && b.Idle() }

// Spend calls work with a context that ends with the budget.
func (b PageBudget) Spend(ctx context.Context, work func(context.Context)) {
	if b.Left == nil {
		return
	}

	limited, cancel := context.WithTimeout(ctx, *b.Left)
	defer cancel()

	begun := time.Now()
	work(limited)
	*b.Left -= time.Since(begun)
}
