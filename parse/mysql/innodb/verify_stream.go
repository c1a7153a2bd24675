package innodb

import (
	"maps"
	"slices"
)

// A Checker is Verify for a file that arrives in pieces and cannot be read at random.
type Checker struct {
	verifier
	partial []byte // the beginning of the next page
	visit   func(page []byte, offset int64, inUse bool)
}

// NewChecker returns a checker for the file that begins with head, which has MaxPageSize bytes or is
// the whole file. It returns nil if the first page does not tell the format. visit sees each page
// during Add.
func NewChecker(head []byte, visit func(page []byte, offset int64, inUse bool)) *Checker {
	s, _, isGood := declaredSpace(head)
	if !isGood {
		return nil
	}
	return &Checker{verifier: verifier{result: Result{Space: s, Kinds: map[Kind]uint64{}}}, visit: visit}
}

// Add checks the next bytes of the file. The first ones are those of the head.
func (c *Checker) Add(p []byte) {
	size := c.result.Space.Physical
	for len(p) > 0 {
		if len(c.partial) == 0 && len(p) >= size {
			c.check(p[:size])
			p = p[size:]
			continue
		}
		n := min(size-len(c.partial), len(p))
		c.partial = append(c.partial, p[:n]...)
		p = p[n:]
		if len(c.partial) == size {
			c.check(c.partial)
			c.partial = nil // visit may still refer to it
		}
	}
}

func (c *Checker) check(page []byte) {
	offset := c.offset
	c.page(page)
	c.visit(page, offset, c.inUse(uint32(c.result.Pages-1)))
}

// Finish returns the result after the last byte. It names no file.
func (c *Checker) Finish() *Result {
	c.end(len(c.partial))
	result := c.result
	return &result
}

// A Checked file was checked while it was unpacked. Verify then takes that result instead of reading it.
type Checked interface {
	// CheckResult returns what Checker.Finish gave, or nil if the file has to be read.
	CheckResult() *Result
}

// named returns a copy of the result for a file of that name.
func (r Result) named(file string) Result {
	r.File = file
	r.Kinds = maps.Clone(r.Kinds)
	r.BadPages = slices.Clone(r.BadPages)
	r.Damage = slices.Clone(r.Damage)
	for i := range r.Damage {
		r.Damage[i].File = file
	}
	return r
}
