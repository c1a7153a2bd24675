package handback

import (
	"context"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/replay"
	"github.com/lastwrite/lastwrite/kit/escape"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// How many rows the conflict report shows of a withheld transaction, and of a kept one
// that conflicts through another row: a unique key, a foreign key or a schema change.
const (
	maxRows    = 1000
	maxRelated = 5
)

// A rowChange is a changed row or a schema change for people. Its text is escaped for terminals.
type rowChange struct {
	Seqno         int64
	Table         string // "" for a schema change
	Before, After string // After is the statement of a schema change

	identities []string // of both versions
}

// String returns the change on one line.
func (c *rowChange) String() string {
	switch {
	case c.Table == "":
		return "ran " + c.After
	case c.Before == "":
		return fmt.Sprintf("inserted into %s: %s", c.Table, c.After)
	case c.After == "":
		return fmt.Sprintf("deleted from %s: %s", c.Table, c.Before)
	}
	return fmt.Sprintf("updated %s: %s (was: %s)", c.Table, c.After, c.Before)
}

// rowChanges visits the schema changes and the rows of a transaction.
func (s *side) rowChanges(t *transaction, visit func(*rowChange)) error {
	for _, text := range t.statements {
		visit(&rowChange{Seqno: t.seqno, After: escape.Text(replay.Shorten(text))})
	}
	var change rowlog.Change
	return s.decoder.events(t, func(e *binlog.Event, m *tableMap) error {
		if m == nil {
			return nil
		}
		rows, _ := rowlog.ParseRows(e) // inspect has parsed it
		err := rows.Each(m.TableMap, &change, func() { visit(s.describeChange(m, t.seqno, &change)) })
		if err != nil {
			visit(&rowChange{Seqno: t.seqno, Table: escape.Text(m.name), Before: "?", After: "rows that cannot be decoded"})
		}
		return nil
	})
}

func (s *side) describeChange(m *tableMap, seqno int64, change *rowlog.Change) *rowChange {
	table, c := s.table(m, seqno), &rowChange{Seqno: seqno, Table: escape.Text(m.name)}
	describe := func(row []rowlog.Value) string {
		if len(row) == 0 {
			return ""
		}
		c.identities = append(c.identities, table.Identity(row))
		return escape.Text(table.Describe(row))
	}
	c.Before, c.After = describe(change.Before), describe(change.After)
	return c
}

// explain says what a transaction conflicts with.
func (x *Extraction) explain(c *conflict) string {
	if len(c.with) == 0 {
		return "depends on the withheld " + prose.Places("seqno", c.dependsOn)
	}
	return fmt.Sprintf("conflicts with %s of %s", prose.Places("seqno", c.with), x.kept.node.Name)
}

// keptRows are the changes of the kept side that the report shows.
type keptRows struct {
	latest  map[string]*rowChange  // by identity; nil if the kept side did not change the row
	related map[int64][]*rowChange // the first rows of a transaction
}

// eachConflict visits the conflicts with their transactions.
func (x *Extraction) eachConflict(ctx context.Context, visit func(*conflict, *transaction) error) error {
	left := x.fork.conflicts
	return x.lost.walk(ctx, left[0].seqno, left[len(left)-1].seqno, func(r *record) error {
		if r.transaction == nil || r.first != left[0].seqno {
			return nil
		}
		c := &left[0]
		left = left[1:]
		return visit(c, r.transaction)
	})
}

func (x *Extraction) findKeptRows(ctx context.Context) (*keptRows, error) {
	k := &keptRows{map[string]*rowChange{}, map[int64][]*rowChange{}}
	err := x.eachConflict(ctx, func(c *conflict, t *transaction) error {
		for _, seqno := range c.with {
			k.related[seqno] = nil
		}
		n := 0
		return x.lost.rowChanges(t, func(row *rowChange) {
			if n++; n <= maxRows {
				for _, id := range row.identities {
					k.latest[id] = nil
				}
			}
		})
	})
	if err != nil {
		return nil, err
	}
	return k, x.kept.walk(ctx, x.fork.first, x.kept.node.Upper, func(r *record) error {
		if _, wanted := k.related[r.first]; !wanted || r.transaction == nil {
			return nil
		}
		return x.kept.rowChanges(r.transaction, func(row *rowChange) {
			if len(k.related[r.first]) < maxRelated {
				k.related[r.first] = append(k.related[r.first], row)
			}
			for _, id := range row.identities {
				if _, wanted := k.latest[id]; wanted {
					k.latest[id] = row
				}
			}
		})
	})
}

// A conflictEntry is one transaction of the report.
type conflictEntry struct {
	Heading, Why prose.Text
	Cause        string
	LostNode     string
	KeptNode     string
	Rows         []rowPair
	More         string // about the rows that are not shown
}

// A rowPair has the two versions of a row. One is nil if only the other side changed it.
type rowPair struct {
	Lost, Kept *rowChange
	Collides   bool // it has the key of the cause
}

func (x *Extraction) conflictEntry(c *conflict, t *transaction, k *keptRows) (*conflictEntry, error) {
	e := &conflictEntry{
		Heading: escape.Text(x.lost.heading(t)), Why: escape.Text(x.explain(c)), Cause: escape.Text(c.collision.String()),
		LostNode: escape.Text(x.lost.node.Name), KeptNode: escape.Text(x.kept.node.Name),
	}
	shown, count := map[int64]bool{}, 0
	err := x.lost.rowChanges(t, func(row *rowChange) {
		if count++; count > maxRows && count != c.row {
			return
		}
		pair := rowPair{Lost: row, Collides: count == c.row}
		if i := slices.IndexFunc(row.identities, func(id string) bool { return k.latest[id] != nil }); i >= 0 {
			pair.Kept = k.latest[row.identities[i]]
			shown[pair.Kept.Seqno] = true
		}
		e.Rows = append(e.Rows, pair)
	})
	for _, seqno := range c.with[:min(len(c.with), maxRows)] {
		for _, row := range k.related[seqno] {
			if !shown[seqno] {
				e.Rows = append(e.Rows, rowPair{Kept: row})
			}
		}
	}
	e.More = prose.If(count > maxRows, "Not shown: %s. See %s.sql.", prose.Count(count-maxRows, "more row"), WithheldFiles)
	return e, err
}
