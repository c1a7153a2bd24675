package tablediff

import (
	"context"
	"math/bits"

	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/internal/rows/tables"
)

// Summaries keep the first pass over the tables of a catalog, for its comparison with further nodes.
type Summaries map[*tables.Entry]*summary

// A summary is the first pass over one table of one node.
type summary struct {
	openErr    error
	definition uint64 // a hash
	codec      *codec
	rows       int64
	sums       bucketSums
	doubts     []string
}

// bucketSums are the sums of the row digests by key. Their number is a power of two, up to buckets.
type bucketSums []uint64

// leafBytesPerBucket keeps the summaries of many small tables small.
const leafBytesPerBucket = 256 << 10

func newBucketSums(leafBytes int64) bucketSums {
	return make(bucketSums, 1<<bits.Len64(uint64(min(leafBytes/leafBytesPerBucket, buckets-1))))
}

// folded returns the sums for fewer buckets.
func (s bucketSums) folded(count int) bucketSums {
	out := make(bucketSums, count)
	for i, sum := range s {
		out[i%count] += sum
	}
	return out
}

// summarize reads a table, unless an earlier comparison has.
func (c *comparison) summarize(ctx context.Context, side int, e *tables.Entry) (*summary, error) {
	kept := c.Summaries[side]
	if s := kept[e]; s != nil {
		return s, nil
	}
	t, err := c.Sides[side].Open(ctx, e)
	if err != nil {
		return &summary{openErr: err}, ctx.Err()
	}
	defer t.Close()

	s := &summary{definition: murmur3.StringSum64(definitionOf(t)), codec: c.codecOf(t), sums: newBucketSums(t.Bytes())}
	if t.Definition.IsSequence {
		return s, nil
	}
	result, err := c.digest(ctx, t, nil, func(d digest) { s.sums[d.key&uint64(len(s.sums)-1)] += d.row })
	if err != nil {
		return nil, err
	}
	s.rows, s.doubts = result.Rows, result.Doubts
	if len(result.Losses) > 0 { // their keys are row content
		s.doubts = append(s.doubts, "some rows are unreadable; lastwrite dump lists them")
	}

	if kept != nil {
		kept[e] = s
	}
	return s, nil
}

// definitionOf leaves AUTO_INCREMENT out, which differs between healthy nodes.
func definitionOf(t *tables.Table) string {
	d := *t.Definition
	d.AutoIncrement = 0
	text, _ := d.CreateStatement() // the columns are compared even without it
	return text
}
