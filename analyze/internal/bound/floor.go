package bound

import (
	"cmp"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// A Floor is a position that a node has provably reached. It has no operators, not even ==, and it prints as a bound.
// That a node is behind another follows only from its Ceiling.
type Floor struct {
	_     [0]func()
	index uint64
}

// AtLeast returns the floor that evidence of a commit proves.
func AtLeast(index uint64) Floor { return Floor{index: index} }

// Reaches reports whether the node provably has index. False proves nothing.
func (f Floor) Reaches(index uint64) bool { return f.index >= index }

// Exceeds reports whether the node provably has something after index. False proves nothing.
func (f Floor) Exceeds(index uint64) bool { return f.index > index }

// Covers reports whether the node provably has every position that a node with this ceiling can have.
func (f Floor) Covers(c Ceiling) bool { return c.AtMost(f.index) }

// IsAbove reports whether the node is provably ahead of one with this ceiling.
func (f Floor) IsAbove(c Ceiling) bool { return c.Below(f.index) }

// ProvesMoreThan orders the evidence, not the nodes: the other one may still be ahead.
func (f Floor) ProvesMoreThan(other Floor) bool { return f.index > other.index }

// CompareProven is ProvesMoreThan for sorting.
func CompareProven(a, b Floor) int { return cmp.Compare(a.index, b.index) }

// LastProven returns the end of the range that the node has for certain.
func (f Floor) LastProven() uint64 { return f.index }

// FirstUnproven returns the start of the range that the node may lack.
func (f Floor) FirstUnproven() uint64 { return f.index + 1 }

// String returns a text such as "at least 711".
func (f Floor) String() string { return "at least " + prose.Number(f.index) }
