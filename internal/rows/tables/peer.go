package tables

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/prose"
)

// Label names the node with its position.
func (c *Catalog) Label() string {
	p := c.Snapshot.Position
	return c.Node + prose.If(!p.UUID.IsZero() && p.Seqno >= 0, " at %s", prose.Seqno(p.Seqno))
}

// PositionDoubt says why the rows may not be exactly those of the position, "" if they are.
func (c *Catalog) PositionDoubt() string {
	return prose.If(c.storage.PositionDoubt != "", "the position of %s is not exact: %s", c.Node, c.storage.PositionDoubt)
}

// LookUp adds to each loss and each partial row of another node's table what this node has of it.
func (c *Catalog) LookUp(ctx context.Context, damaged *Entry, result *Result) error {
	wanted := slices.Clone(result.Losses)
	for _, row := range result.Partial {
		wanted = append(wanted, Loss{After: row.Key, Before: row.Key})
	}
	answer, err := c.lookUp(ctx, damaged, wanted)
	if err != nil {
		return err
	}
	for i, loss := range wanted {
		text := c.Label() + " " + answer(loss)
		if partial := i - len(result.Losses); partial >= 0 {
			result.Partial[partial].Peers = append(result.Partial[partial].Peers, text)
		} else {
			result.Losses[i].Peers = append(result.Losses[i].Peers, text)
		}
	}
	return nil
}

// lookUp finds the rows around each loss by their keys. Counting the rows between them needs no collation.
func (c *Catalog) lookUp(ctx context.Context, damaged *Entry, losses []Loss) (answer func(Loss) string, err error) {
	always := func(text string) func(Loss) string { return func(Loss) string { return text } }
	e := c.Find(damaged.Database, damaged.Table)
	if c.Snapshot.Unrecovered != "" {
		return always("was not searched: " + c.Snapshot.Unrecovered), nil
	} else if e == nil {
		return always("does not have the table"), nil
	}
	t, err := c.Open(ctx, e)
	if err != nil {
		return always("has no readable copy of the table: " + err.Error()), ctx.Err()
	}
	defer t.Close()
	ordinals, count := map[string]int64{}, int64(0) // from 1
	if len(t.key) > 0 {                             // each node assigns its own row IDs
		for _, l := range losses {
			ordinals[l.After], ordinals[l.Before] = 0, 0
		}
	}
	result, err := Scan{
		Encode: func(out []byte, row *Row) ([]byte, error) { return append(row.AppendKey(out), 0), nil },
		Write: func(chunk []byte) error {
			for key := range bytes.SplitSeq(chunk[:len(chunk)-1], []byte{0}) {
				count++
				if _, isBound := ordinals[string(key)]; isBound {
					ordinals[string(key)] = count
				}
			}
			return nil
		},
		Progress: func(int64) {},
	}.Run(ctx, t)
	return func(l Loss) string { return result.within(l, ordinals) }, err
}

func (r *Result) within(l Loss, ordinals map[string]int64) string {
	if l.After != "" && l.After == l.Before { // one row
		return prose.Either(ordinals[l.After] > 0, "has the whole row", "has no readable row with this key")
	}
	from, to, isFound := r.partitionRange(l.Partition)
	if l.After != "" {
		from, isFound = ordinals[l.After], isFound && ordinals[l.After] > 0
	}
	if l.Before != "" {
		to = ordinals[l.Before] - 1
	}
	if !isFound || to < from {
		state := prose.Either(len(r.Losses) == 0, "an undamaged", "a damaged")
		return fmt.Sprintf("has %s copy of the table with %s, in which this range cannot be located", state, prose.Count(r.Rows, "row"))
	}
	isDamaged := slices.ContainsFunc(r.Losses, func(own Loss) bool {
		return own.Partition == l.Partition && from <= own.rowsBefore && own.rowsBefore <= to
	})
	return fmt.Sprintf("has %s in this range%s", prose.Count(to-from, "row"), prose.If(isDamaged, ", and is damaged there too"))
}

// partitionRange returns how many rows precede the start and the end of a partition.
func (r *Result) partitionRange(name string) (from, to int64, isFound bool) {
	to = r.Rows
	for _, start := range slices.Backward(r.starts) {
		if start.name == name {
			return start.rowsBefore, to, true
		}
		to = start.rowsBefore
	}
	return 0, 0, false
}
