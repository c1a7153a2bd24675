package tablediff

import (
	"cmp"
	"context"
	"encoding/binary"
	"hash/maphash"
	"slices"
	"unsafe"

	"github.com/twmb/murmur3"

	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/tabledef"
)

const (
	buckets    = 4096
	digestSize = 16
)

// A digest stands for the values of a row and of its key, which do not depend on the row format.
// Without a primary key, the whole row is the key.
type digest struct{ key, row uint64 }

// A codec has the columns that the digests of a table cover.
type codec struct {
	definition   *tabledef.Table
	key, columns []tables.Column
}

// newCodec leaves generated columns out. They follow from the others, and MariaDB 11.8 omits them from the images of updates and deletes.
func newCodec(t *tables.Table) *codec {
	return &codec{t.Definition, t.Key(), lists.Where(t.Columns, func(c tables.Column) bool { return c.IsInserted })}
}

// codecOf is newCodec without the columns that the request omits.
func (c *comparison) codecOf(t *tables.Table) *codec {
	codec := newCodec(t)
	if c.omits == nil {
		return codec
	}

	for _, omitted := range c.omits(t) {
		codec.columns = slices.DeleteFunc(codec.columns, func(column tables.Column) bool { return column.Name == omitted.Name })
	}
	return codec
}

func (c *codec) matches(other *codec) bool {
	sameName := func(a, b tables.Column) bool { return a.Name == b.Name }
	return slices.EqualFunc(c.key, other.key, sameName) && slices.EqualFunc(c.columns, other.columns, sameName)
}

// hashTuple hashes SQL literals, as the digests in bundles do. It uses the space after buffer, and returns buffer with the capacity that this took.
func hashTuple(buffer []byte, columns []tables.Column, value func(tables.Column) []byte) (uint64, []byte, error) {
	text, err := tables.AppendTuple(buffer, columns, value)
	if err != nil {
		return 0, buffer, err
	}
	return murmur3.Sum64(text[len(buffer):]), text[:len(buffer)], nil
}

// longString is the length from which a string is hashed where it lies, and not quoted. A date or a UUID is shorter, and so equals its text.
const longString = 48

// No SQL literal starts with these bytes.
const stringMark, integerMark = 0, 1

var rowSeed = maphash.MakeSeed()

// fastHash views the bytes as a string for the length of the call: maphash.Bytes takes 128 bytes at a time, at a fraction of the speed.
func fastHash(b []byte) uint64 {
	return maphash.Comparable(rowSeed, unsafe.String(unsafe.SliceData(b), len(b)))
}

// hashValues is a faster hashTuple whose result differs in each process.
func hashValues(buffer []byte, columns []tables.Column, value func(tables.Column) []byte) (_ uint64, _ []byte, err error) {
	text := buffer
	for _, c := range columns {
		if stored := value(c); stored == nil {
			text = append(text, "NULL"...)
		} else if n, isInteger := c.Integer(stored); isInteger {
			text = binary.LittleEndian.AppendUint64(append(text, integerMark), uint64(n))
		} else if content := c.StringContent(stored); len(content) >= longString {
			text = binary.LittleEndian.AppendUint64(append(text, stringMark), fastHash(content))
		} else if text, err = c.AppendSQL(text, stored); err != nil {
			return 0, buffer, err
		}
		text = append(text, ',')
	}
	return fastHash(text[len(buffer):]), text[:len(buffer)], nil
}

func (c *comparison) hashKey(buffer []byte, columns []tables.Column, value func(tables.Column) []byte) (uint64, []byte, error) {
	if c.ShownRows > 0 { // the order of the keys decides which rows are shown, and that must be the same in each run
		return hashTuple(buffer, columns, value)
	}
	return hashValues(buffer, columns, value)
}

// digestOf returns the digest of one row, and buffer as hashTuple does.
func (c *comparison) digestOf(codec *codec, buffer []byte, value func(tables.Column) []byte) (d digest, _ []byte, err error) {
	if len(codec.key) == 0 {
		d.key, buffer, err = c.hashKey(buffer, codec.columns, value)
		return digest{d.key, d.key}, buffer, err
	}

	if d.row, buffer, err = hashValues(buffer, codec.columns, value); err == nil {
		d.key, buffer, err = c.hashKey(buffer, codec.key, value)
	}
	return d, buffer, err
}

func (c *comparison) scan(ctx context.Context, t *tables.Table, s tables.Scan) (*tables.Result, error) {
	progress := c.Progress(t.Name())
	progress.Start(t.Bytes())
	defer progress.Done()
	s.Progress = progress.Add
	return s.Run(ctx, t)
}

// digest visits the digests of the rows that pass a filter, or of all if it is nil.
func (c *comparison) digest(ctx context.Context, t *tables.Table, filter func(*tables.Row) bool, visit func(digest)) (*tables.Result, error) {
	codec := c.codecOf(t)
	return c.scan(ctx, t, tables.Scan{
		Encode: func(out []byte, row *tables.Row) ([]byte, error) {
			if filter != nil && !filter(row) {
				return out, nil
			}
			d, out, err := c.digestOf(codec, out, row.Value)
			return d.append(out), err
		},
		Write: func(chunk []byte) error {
			for encoded := range slices.Chunk(chunk, digestSize) {
				visit(decodeDigest(encoded))
			}
			return nil
		},
	})
}

func (d digest) append(out []byte) []byte {
	return binary.LittleEndian.AppendUint64(binary.LittleEndian.AppendUint64(out, d.key), d.row)
}

func decodeDigest(b []byte) digest {
	return digest{binary.LittleEndian.Uint64(b), binary.LittleEndian.Uint64(b[8:])}
}

// fetchShown reads the text of the rows that classify has chosen.
func (c *comparison) fetchShown(ctx context.Context, t *Table) error {
	for side := 0; side < len(t.entries) && len(t.Shown) > 0; side++ {
		if err := c.fetchSide(ctx, t, side); err != nil {
			return err
		}
	}
	slices.SortFunc(t.Shown, func(a, b RowPair) int { return cmp.Compare(cmp.Or(a[0], a[1]), cmp.Or(b[0], b[1])) })
	return nil
}

func (c *comparison) fetchSide(ctx context.Context, t *Table, side int) error {
	if t.entries[side] == nil {
		return nil
	}
	open, err := c.Sides[side].Open(ctx, t.entries[side])
	if err != nil {
		return err
	}
	defer open.Close()
	codec, copies := newCodec(open), make([]int, len(t.Shown))
	_, err = c.scan(ctx, open, tables.Scan{
		Encode: func(out []byte, row *tables.Row) ([]byte, error) {
			d, out, err := c.digestOf(codec, out, row.Value)
			pair, isWanted := t.wanted[d.key]
			if err != nil || !isWanted {
				return out, err
			}
			text, err := row.AppendSQL(nil, codec.columns)
			return appendNumbered(out, pair, text), err
		},
		Write: func(chunk []byte) error {
			eachNumbered(chunk, func(pair int, text []byte) {
				copies[pair]++
				t.Shown[pair][side] = string(text) + prose.If(copies[pair] > 1, " %d times", copies[pair])
			})
			return nil
		},
	})
	return err
}

// appendNumbered encodes a text with a number, for eachNumbered.
func appendNumbered(out []byte, number int, text []byte) []byte {
	return append(binary.AppendUvarint(binary.AppendUvarint(out, uint64(number)), uint64(len(text))), text...)
}

func eachNumbered(chunk []byte, visit func(number int, text []byte)) {
	for len(chunk) > 0 {
		number, n := binary.Uvarint(chunk)
		length, m := binary.Uvarint(chunk[n:])
		visit(int(number), chunk[n+m:][:length])
		chunk = chunk[n+m:][length:]
	}
}
