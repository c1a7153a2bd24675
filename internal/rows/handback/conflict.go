package handback

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"github.com/lastwrite/lastwrite/internal/rows/independence"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/galera"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A transaction of the lost side is replayed only if it is independent of the kept side and of all
// withheld transactions before it: by the values of its rows, and by the keys with which Galera certified it.

// A collision is the first claim of a transaction that another one opposes.
type collision struct {
	cause independence.Cause
	table string
	key   string // its name and its values
	row   int    // counted from 1 among the statements and rows of the transaction; 0 if it is not known
}

// String describes the collision with its values.
func (c collision) String() string {
	return string(c.cause) + prose.If(c.table != "", " in %s", c.table) + prose.If(c.key != "", " (%s)", c.key)
}

// A conflict is a transaction of the lost side that cannot be replayed.
type conflict struct {
	collision
	seqno     int64
	with      []int64 // on the kept side
	dependsOn []int64 // withheld transactions of its own side
	isNoise   bool
}

// A connection identifies the session of a client.
type connection struct {
	process galera.UUID
	id      uint64
}

// A fork compares the transactions of the lost side with those of the kept side.
type fork struct {
	first     int64 // the first seqno after the shared history
	keptCount int64
	conflicts []conflict

	lost           *side
	schema         *independence.Schema
	kept, withheld independence.Set
	ids            independence.IDs
	serials        independence.Serials // of the kept side
	hasSequences   bool
	// The seqnos of withheld schema changes. Any later write to their databases or by their
	// clients may belong to the same migration, or record it as done.
	migratedDatabases map[string]int64
	migratingClients  map[connection]int64

	keys []galera.Key // reused
}

// begin makes the fork ready for its first claim.
func (f *fork) begin(lost *side, c *catalog) {
	f.lost, f.schema = lost, c.schema()
	f.kept, f.withheld, f.serials = independence.Set{}, independence.Set{}, independence.Serials{}
	f.migratedDatabases, f.migratingClients = map[string]int64{}, map[connection]int64{}
}

// prepareFork reads the kept side, and the transactions of the lost side that precede the selection.
func (x *Extraction) prepareFork(ctx context.Context) error {
	f := x.fork
	x.kept.other, x.kept.shared = x.lost, x.lost.shared
	c, err := newCatalog(ctx, f.first, x.kept, x.lost)
	if err != nil {
		return err
	}
	f.begin(x.lost, c)
	withSequences := map[string]bool{}
	for _, name := range x.kept.own.sequences() {
		withSequences[name.Database] = true
	}
	f.hasSequences = len(withSequences) > 0
	err = x.kept.walk(ctx, f.first, x.kept.node.Upper, func(r *record) (err error) {
		hasKeys := r.kind != gap
		if r.kind == applied {
			if !x.isShared(r.transaction) {
				f.keptCount++
			}
			hasKeys, err = f.claims(x.kept, r.transaction, claimVisitor{
				claim: func(c independence.Claim, _ *claimant) { f.kept.Add(c, r.first) },
				row: func(by *claimant) {
					if withSequences[by.row.Name.Database] {
						f.serials.Add(by.row, r.first)
					}
				},
			})
		}
		if !hasKeys && x.unsafe == "" {
			x.unsafe = fmt.Sprintf("conflicts cannot be excluded: no cache has the keys of %s of %s", prose.Seqno(r.first), x.kept.node.Name)
		}
		return err
	})
	if err != nil {
		return err
	}
	return x.lost.walk(ctx, f.first, min(x.first-1, x.lost.received()), func(r *record) (err error) {
		if r.transaction != nil && !x.isShared(r.transaction) {
			_, _, err = f.check(r.transaction)
			f.conflicts = nil
		}
		return err
	})
}

// A claimant is the statement or the row that makes a claim.
type claimant struct {
	number int
	name   string    // of its table
	table  *tableMap // nil for a statement
	row    independence.Row
}

// A claimVisitor receives the claims of a transaction.
type claimVisitor struct {
	isWithheld bool
	claim      func(independence.Claim, *claimant)
	row        func(*claimant) // may be nil
}

// claims visits the claims of a transaction of s. hasKeys is false if no file has its certification keys.
func (f *fork) claims(s *side, t *transaction, v claimVisitor) (hasKeys bool, err error) {
	if t.isMaintenance() {
		return true, nil
	}
	if f.keys, hasKeys, err = t.keys(f.keys[:0]); err != nil {
		return false, err
	}
	by := &claimant{}
	visit := func(c independence.Claim) { v.claim(c, by) }
	for _, st := range t.parsed {
		if by.number++; len(st.Tables) > 0 {
			by.name = st.Tables[0].String()
		}
		f.schema.StatementClaims(st, visit)
	}
	statement := "" // that caused the next rows
	err = s.decoder.events(t, func(e *binlog.Event, m *tableMap) error {
		if text := rowlog.Annotation(e); f.hasSequences && drawsValue.Match(text) {
			statement = string(text)
		}
		if m == nil {
			return nil
		}
		s.eachRow(f.schema, t, e, m, func(row independence.Row) {
			row.IsWithheld, row.HasCertificationKeys = v.isWithheld, row.HasCertificationKeys && hasKeys
			*by = claimant{by.number + 1, m.name, m, row}
			f.hasSequences = f.hasSequences || row.Definition != nil && row.Definition.IsSequence
			if row.Claims(visit); v.row != nil {
				v.row(by)
			}
		})
		for _, name := range ddl.Parse(statement, m.Database).Mentions {
			visit(independence.DrawClaim(name))
		}
		statement = ""
		return nil
	})
	*by = claimant{} // a hash does not show its table
	for _, k := range f.keys {
		independence.CertificationClaims(k.Hash, k.Write, visit)
	}
	return hasKeys, err
}

var drawsValue = regexp.MustCompile(`(?i)(next|last|curr)val|value\s+for`)

// eachRow visits the rows of an event. Rows that cannot be decoded are one change of a table without a definition.
func (s *side) eachRow(schema *independence.Schema, t *transaction, e *binlog.Event, m *tableMap, visit func(independence.Row)) {
	rows, _ := rowlog.ParseRows(e) // inspect has parsed it
	row := independence.Row{Table: s.claimTable(schema, m, t.seqno), HasCertificationKeys: rows.Flags&rowlog.NoForeignKeyChecks == 0}
	err := rows.Each(m.TableMap, &s.change, func() {
		row.Before, row.After = s.change.Before, s.change.After
		visit(row)
	})
	if err != nil {
		visit(independence.Row{Table: schema.Table(m.TableMap, nil)})
	}
}

// collision describes a claim of the transaction at seqno.
func (s *side) collision(c independence.Claim, by *claimant, seqno int64) collision {
	out := collision{c.Cause, by.name, c.Key, by.number}
	if len(c.Columns) > 0 {
		out.key += prose.If(c.Key != "", ": ") + s.table(by.table, seqno).Describe(c.Image, c.Columns...)
	}
	return out
}

// opponents collects the transactions that oppose one transaction.
type opponents struct {
	seqnos map[int64]bool
	first  collision
}

// check returns the conflict of the next transaction of the lost side, nil if it has none.
// hasKeys is false if its certification keys are in no file.
func (f *fork) check(t *transaction) (_ *conflict, hasKeys bool, err error) {
	var kept, withheld opponents
	add := func(o *opponents, seqno int64, c independence.Claim, by *claimant) {
		if seqno == 0 {
			return
		}
		if o.seqnos == nil {
			o.seqnos, o.first = map[int64]bool{}, f.lost.collision(c, by, t.seqno)
		}
		o.seqnos[seqno] = true
	}
	migration, isNoise := independence.Claim{Cause: afterSchemaChange}, len(t.parsed) == 0
	hasKeys, err = f.claims(f.lost, t, claimVisitor{
		claim: func(c independence.Claim, by *claimant) {
			add(&kept, f.kept.Opponent(c), c, by)
			add(&withheld, f.withheld.Opponent(c), c, by)
		},
		row: func(by *claimant) {
			isNoise = isNoise && isHeartbeat(by)
			f.serials.Find(by.row, func(c independence.Claim, seqno int64) { add(&kept, seqno, c, by) })
			f.ids.Find(by.row, func(c independence.Claim, o independence.Origin) { add(&withheld, o.Seqno, c, by) })
			add(&withheld, max(f.migratedDatabases[by.row.Name.Database], f.migratingClients[t.connection()]), migration, by)
		},
	})
	for _, database := range t.migratedDatabases() {
		add(&withheld, max(f.migratedDatabases[database], f.migratingClients[t.connection()]), migration, &claimant{number: 1, name: database})
	}
	if err != nil || len(kept.seqnos)+len(withheld.seqnos) == 0 {
		return nil, hasKeys, err
	}
	c := conflict{cmp.Or(kept.first, withheld.first), t.seqno, slices.Sorted(maps.Keys(kept.seqnos)), slices.Sorted(maps.Keys(withheld.seqnos)), isNoise}
	f.conflicts = append(f.conflicts, c)
	return &c, true, f.withhold(t)
}

const afterSchemaChange independence.Cause = "after a schema change"

// withhold records what later transactions must not depend on.
func (f *fork) withhold(t *transaction) error {
	for _, database := range t.migratedDatabases() {
		f.migratedDatabases[database], f.migratingClients[t.connection()] = t.seqno, t.seqno
	}
	_, err := f.claims(f.lost, t, claimVisitor{
		isWithheld: true,
		claim: func(c independence.Claim, by *claimant) {
			if f.withheld.Add(c, t.seqno); by.table != nil && f.kept.Opponent(c) > 0 {
				f.ids.AddCollision(by.row, c, t.seqno)
			}
		},
		row: func(by *claimant) { f.ids.AddGenerated(by.row, t.seqno) },
	})
	return err
}

func (t *transaction) isMaintenance() bool {
	return !t.hasRows && len(t.parsed) == 1 && t.parsed[0].IsMaintenance()
}

func (t *transaction) connection() connection {
	if ws := t.parts[0].writeSet; ws != nil {
		return connection{ws.Source, ws.Connection}
	}
	return connection{}
}

// migratedDatabases returns the databases in which t changes definitions.
func (t *transaction) migratedDatabases() (databases []string) {
	for _, st := range t.parsed {
		for _, name := range slices.Concat(st.Targets, st.Tables) {
			if !st.OnTargets.HasOnly(ddl.Emptied) && !st.IsAboutAccounts() {
				databases = append(databases, name.Database)
			}
		}
	}
	return databases
}
