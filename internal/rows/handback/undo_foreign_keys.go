package handback

import (
	"context"
	"errors"
	"slices"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// Binary logs have no rows of a cascade, and the files may lack its foreign key: there may be none, or a running MySQL has not
// written them yet. The logs still have two signs of it. And the script asks the server before it commits.

// loggedKeys has the foreign keys that the logs have created before the selection, by their child.
type loggedKeys map[ddl.Name][]ddl.ForeignKey

// errReached ends the reading of the logs.
var errReached = errors.New("the selection begins")

// readLoggedKeys reads the logs up to the first selected transaction.
func readLoggedKeys(ctx context.Context, binlogs *logs.Sequence, isSelected func(*logs.EventGroup) bool) (loggedKeys, error) {
	r := &keyReader{keys: loggedKeys{}, isSelected: isSelected}
	if err := binlogs.ReadEvents(ctx, r); err != nil && !errors.Is(err, errReached) {
		return nil, err
	}
	return r.keys, nil
}

// A keyReader is a logs.SequenceVisitor.
type keyReader struct {
	keys       loggedKeys
	isSelected func(*logs.EventGroup) bool
}

func (*keyReader) BeginLog(*logs.Log)        {}
func (*keyReader) Gap(*logs.Gap, bool)       {}
func (*keyReader) Describe(rowlog.Format)    {}
func (*keyReader) EndGroup(*logs.EventGroup) {}

func (r *keyReader) Event(e *binlog.Event, g *logs.EventGroup) error {
	if r.isSelected(g) {
		return errReached
	}
	if e.Type == binlog.QueryType {
		r.keys.add(e)
	}
	return nil
}

// add takes a query event. It forgets all keys of a table that has lost one.
func (k loggedKeys) add(e *binlog.Event) {
	st, err := rowlog.ParseStatement(e)
	if err != nil || st.IsBoundary() {
		return
	}
	p := ddl.SchemaChange(st.Text, st.Database)
	if p == nil || p.IsTemporary || p.Kind != "TABLE" && p.Kind != "DATABASE" {
		return
	}

	words := ddl.NewPhrase(string(st.Text))
	dropsKey := words.Has("DROP", "FOREIGN") || words.Has("DROP", "CONSTRAINT")
	if p.OnTables.Has(ddl.Dropped, ddl.Renamed) || dropsKey {
		for _, name := range p.OnTables.Names() {
			delete(k, name)
			if p.Kind == "DATABASE" {
				k.forgetDatabase(name.Database)
			}
		}
	}
	for _, key := range p.ForeignKeys {
		k[key.Child] = append(k[key.Child], key)
	}
}

func (k loggedKeys) forgetDatabase(name string) {
	for child := range k {
		if child.Database == name {
			delete(k, child)
		}
	}
}

// childrenOf returns the tables that a delete from a parent cascades into.
func (k loggedKeys) childrenOf(parent ddl.Name) (children []ddl.Name) {
	for child, keys := range k {
		if slices.ContainsFunc(keys, func(key ddl.ForeignKey) bool { return key.Parent == parent && key.OnDelete != ddl.Restrict }) {
			children = append(children, child)
		}
	}
	return children
}

// lockedChildren returns the tables that a statement of t has locked for the cascades of its deletes, by the table of those deletes.
// MariaDB logs a table map for each, and a second one for a table that is its own child (measured with 10.11). It does the same for the
// tables of triggers, and a multi-table DELETE may match no row of one, so this is only a sign.
func (u *undoer) lockedChildren(t *transaction) (children map[ddl.Name][]ddl.Name, err error) {
	children = map[ddl.Name][]ddl.Name{}
	var idle, parents []ddl.Name // of the current statement
	hasRows := map[ddl.Name]bool{}
	hasTriggers := false
	err = u.decoder.events(t, func(e *binlog.Event, m *tableMap) error {
		if e.Type == binlog.TableMapType {
			mapped := u.decoder.byID[rowlog.TableID(e)]
			idle, hasTriggers = append(idle, mapped.folded), hasTriggers || mapped.HasTriggers
		}
		if m == nil {
			return nil
		}

		rows, _ := rowlog.ParseRows(e) // inspect has parsed it
		if i := slices.Index(idle, m.folded); i >= 0 && !hasRows[m.folded] {
			idle, hasRows[m.folded] = slices.Delete(idle, i, i+1), true
		}
		if rows.Operation == rowlog.Delete && !slices.Contains(parents, m.folded) {
			parents = append(parents, m.folded)
		}
		if rows.Flags&rowlog.EndOfStatement == 0 {
			return nil
		}

		u.hasIdleTables = u.hasIdleTables || len(idle) > 0
		for _, parent := range parents {
			if !hasTriggers {
				children[parent] = append(children[parent], idle...)
			}
		}
		idle, parents, hasTriggers = nil, nil, false
		clear(hasRows)
		return nil
	})
	return children, err
}

// A changedParent is a table in which the selection has deleted or updated rows, with foreign key checks on.
type changedParent struct {
	name       ddl.Name
	known      []ddl.Name // the children whose cascades the files show
	logged     []ddl.Name // those that loggedKeys has; only with hasDeletes
	hasDeletes bool

	updated         []int // columns, from 1
	knownForUpdates []ddl.Name
}

// noteParent takes a row of the selection, in binary logs.
func (r *reversal) noteParent(original independence.Row) error {
	i := slices.IndexFunc(r.changedParents, func(p *changedParent) bool { return p.name == original.Name })
	if i < 0 {
		p := &changedParent{name: original.Name}
		for _, link := range original.Children {
			if link.Constraint.OnDelete != ddl.Restrict {
				p.known = append(p.known, link.Constraint.Child)
			}
			if link.Constraint.OnUpdate != ddl.Restrict {
				p.knownForUpdates = append(p.knownForUpdates, link.Constraint.Child)
			}
		}
		i, r.changedParents = len(r.changedParents), append(r.changedParents, p)
	}

	p := r.changedParents[i]
	for column, v := range original.After {
		if !v.Equal(original.Before[column]) && !slices.Contains(p.updated, column+1) {
			p.updated = append(p.updated, column+1)
		}
	}
	if len(original.After) > 0 || r.isReported[p.name] {
		return nil
	}

	if !p.hasDeletes {
		keys, err := r.lost.spool.keys()
		if err != nil {
			return err
		}
		p.logged = keys.childrenOf(p.name)
	}

	p.hasDeletes, r.isReported[p.name] = true, true
	for _, child := range slices.Concat(p.logged, r.locked[p.name]) {
		if !slices.Contains(p.known, child) {
			r.likelyTables[child] = true
		}
	}
	return nil
}

// mayHaveSetNull spares the load a query that opens all tables of MariaDB, which locks the children of an update too.
func (u *undoer) mayHaveSetNull() bool {
	return u.hasIdleTables || !u.decoder.outputFormat().IsMariaDB()
}

// requireNoCascades asks the server for the foreign keys that the files do not show. It precedes the only COMMIT.
// A write set shows its cascades itself, and so a gcache has no changedParents.
func (u *undoer) requireNoCascades() {
	for _, p := range u.changedParents {
		if p.hasDeletes {
			u.sql.RequireNoCascade(p.name, p.known)
		}
		if len(p.updated) > 0 && u.mayHaveSetNull() {
			u.sql.RequireNoNulledChild(p.name, p.updated, p.knownForUpdates)
		}
	}
}
