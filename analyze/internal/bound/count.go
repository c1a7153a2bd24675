package bound

import "github.com/lastwrite/lastwrite/kit/prose"

// A Count is a number of which only bounds may be known. It cannot be read as a number, and its text names the kind of bound.
type Count struct {
	least uint64
	most  Ceiling
}

// Between returns the count with these bounds.
func Between(least uint64, most Ceiling) Count { return Count{least: least, most: most} }

// IsZero reports whether there provably is nothing.
func (c Count) IsZero() bool { return c.most.AtMost(0) }

// IsPositive reports whether there provably is something.
func (c Count) IsPositive() bool { return c.least > 0 }

// IsBounded reports whether anything is known about the number.
func (c Count) IsBounded() bool { return c.IsPositive() || c.most.isProven }

// Of returns the count of a noun in the singular, such as "up to 3 transactions".
func (c Count) Of(noun string) string {
	switch {
	case c.most.AtMost(c.least):
		return prose.Count(c.least, noun)
	case c.most.isProven:
		return "up to " + prose.Count(c.most.index, noun)
	case c.IsPositive():
		return "at least " + prose.Count(c.least, noun)
	}
	return "an unknown number of " + noun + "s"
}
