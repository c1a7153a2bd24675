// Package bound has the bounds of a position as types of their own. After a crash most
// evidence is only a lower bound, and code cannot read an upper one as a number without asking whether it exists.
package bound

// A Ceiling is a position that a node has provably not passed. The zero value is no bound at all.
type Ceiling struct {
	index    uint64
	isProven bool
}

// At returns the ceiling that durable evidence proves. The end of an unsynced file is no such evidence.
func At(index uint64) Ceiling { return Ceiling{index: index, isProven: true} }

// Index returns the bound, if there is one.
func (c Ceiling) Index() (index uint64, isProven bool) { return c.index, c.isProven }

// IsProven reports whether there is a bound.
func (c Ceiling) IsProven() bool { return c.isProven }

// AtMost reports whether the node provably has nothing after index.
func (c Ceiling) AtMost(index uint64) bool { return c.isProven && c.index <= index }

// Below reports whether the node provably has not reached index.
func (c Ceiling) Below(index uint64) bool { return c.isProven && c.index < index }

// Lowered returns the ceiling after the further proof that the node has nothing after index.
func (c Ceiling) Lowered(index uint64) Ceiling {
	if c.AtMost(index) {
		return c
	}
	return At(index)
}
