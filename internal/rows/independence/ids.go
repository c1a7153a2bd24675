package independence

import (
	"bytes"
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// IDs has the identifiers of withheld rows. On the kept side each names another row, or will once a counter
// gets there. Applications refer to rows without foreign keys, so any column may hold such a reference.
type IDs struct {
	values map[string]Origin
	drawn  []drawnRange
}

// An Origin is the withheld change that introduced an ID.
type Origin struct {
	Table ddl.Name
	Seqno int64
}

// A drawnRange includes the numbers that withheld transactions took from one sequence.
type drawnRange struct {
	Origin
	low, high float64
}

// AddCollision records the value of a key of one column, which another row has taken.
func (x *IDs) AddCollision(r Row, c Claim, seqno int64) {
	isKey := c.role == owns && len(c.Columns) == 1 && len(r.unique) > 0
	if isKey && len(r.Before) == 0 && !r.isReference(c.Columns[0]) {
		x.add(r, c.Columns[0], seqno)
	}
}

// AddGenerated records the values that a withheld insert took from a counter or a sequence.
func (x *IDs) AddGenerated(r Row, seqno int64) {
	if len(r.Before) > 0 || len(r.current(r.After)) == 0 {
		return
	}
	if r.Definition == nil { // by convention the first column is the ID
		if r.columns[0].IsInteger() {
			x.add(r, 0, seqno)
		}
		return
	}
	if q, ok := replay.SequenceOf(r.After); ok && r.Definition.IsSequence {
		x.addDrawn(q, Origin{r.Name, seqno})
	}
	for i, c := range r.Definition.Logged {
		if c.IsAutoIncrement {
			x.add(r, i, seqno)
		}
	}
}

func (x *IDs) add(r Row, column int, seqno int64) {
	if x.values == nil {
		x.values = map[string]Origin{}
	}
	if text := r.idText(column); len(text) > 0 {
		x.values[string(text)] = Origin{r.Name, seqno}
	}
}

// idText returns a new value in a form that is the same for a number and for its digits in a string.
func (r *Row) idText(column int) []byte {
	c, v := &r.columns[column], r.After[column]
	switch {
	case v.Null || v.Absent || c.Type == rowlog.Enum || c.Type == rowlog.Set:
		return nil
	case c.IsString():
		return v.Bytes
	}
	r.scratch, _ = c.AppendNumber(r.scratch[:0], v, r.Definition != nil && r.Definition.Logged[column].IsUnsigned)
	return r.scratch
}

// addDrawn records the block of numbers that a write to a sequence reserved.
func (x *IDs) addDrawn(q replay.Sequence, o Origin) {
	const largestCluster = 16 // INCREMENT BY 0 steps by the number of nodes
	step := float64(cmp.Or(q.Increment, largestCluster))
	first, last := float64(q.Next)-step*float64(max(q.Cache, 1)), float64(q.Next)-math.Copysign(1, step)
	low, high := max(min(first, last), float64(q.Min)), min(max(first, last), float64(q.Max))
	if step > 0 && q.Round == 0 && q.Next > q.Start {
		low = max(low, float64(q.Start))
	}
	if i := slices.IndexFunc(x.drawn, func(d drawnRange) bool { return d.Table == o.Table }); i >= 0 {
		x.drawn[i].low, x.drawn[i].high = min(x.drawn[i].low, low), max(x.drawn[i].high, high)
		return
	}
	x.drawn = append(x.drawn, drawnRange{o, low, high})
}

var (
	structured = regexp.MustCompile(`^([\[{]|a:\d+:\{|[\d, ]+$)`) // JSON, an array of PHP, or a list of numbers
	element    = regexp.MustCompile(`"[^"]*"|\d+`)
)

// Find visits the columns in which a change writes one of the IDs.
func (x *IDs) Find(r Row, visit func(Claim, Origin)) {
	if len(x.values)+len(x.drawn) == 0 || r.Definition != nil && r.Definition.IsSequence {
		return
	}
	for i := range r.After {
		isComputed := r.Definition != nil && (r.Definition.Logged[i].IsAutoIncrement || r.Definition.Logged[i].IsGenerated)
		if isComputed || !r.differsIn(i) || r.isReference(i) {
			continue
		}
		texts := [][]byte{r.idText(i)}
		if r.columns[i].IsString() && structured.Match(texts[0]) {
			texts = append(texts, element.FindAll(texts[0], -1)...)
		}
		for _, text := range texts {
			if o, cause := x.lookUp(string(bytes.Trim(text, `"`))); o.Seqno > 0 {
				visit(Claim{Cause: cause, Key: o.Table.String(), Columns: []int{i}, Image: r.After}, o)
			}
		}
	}
}

func (x *IDs) lookUp(text string) (Origin, Cause) {
	if o, ok := x.values[text]; ok || len(x.drawn) == 0 {
		return o, WithheldID
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		for _, d := range x.drawn {
			if float64(n) >= d.low && float64(n) <= d.high {
				return d.Origin, Sequence
			}
		}
	}
	return Origin{}, ""
}
