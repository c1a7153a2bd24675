package shapes

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// The load of an undo or a dump fills and drops staging tables. Those statements are rare and large, like a mistake.

var stagingName = regexp.MustCompile(`^lastwrite_[0-9a-f]{8}_`)

func isStagingName(name string) bool {
	return strings.HasPrefix(name, "lastwrite_") && stagingName.MatchString(name)
}

func isStaging(database, table string) bool { return isStagingName(database) || isStagingName(table) }

// writesOnlyStaging is false for the RENAME TABLE that gives a table its final name.
func writesOnlyStaging(effects ddl.EffectList, change *ddl.Statement) bool {
	names := effects.Names()
	if change != nil { // also its triggers and procedures
		names = append(names, change.Targets...)
	}
	return len(names) > 0 && !slices.ContainsFunc(names, func(n ddl.Name) bool { return !isStaging(n.Database, n.Object) })
}

// isRepair recognizes the statements with which such a load changes live rows, by a variable that all of them use.
func isRepair(text []byte) bool { return bytes.Contains(text, []byte("@lastwrite_run")) }

// An undo states in the log what it reverses. One from row events sets a savepoint with the name of each claim, which the server logs
// with its transaction (MariaDB/server sql/log.cc binlog_savepoint_set). A staged one has them in the comment of its summary table,
// which gets its rows in the transaction that changes the live ones.

const (
	claimPrefix = "lastwrite_reverses_"
	// NoClaim is the savepoint of an undo that reverses nothing entirely.
	NoClaim    = claimPrefix + "a_part"
	mostClaims = 40 // the comment of a table has at most 2,048 characters
)

var (
	claimSyntax  = regexp.MustCompile(claimPrefix + `([0-9a-f]{8})_([0-9a-f]{8})_([0-9a-f]{8})\b`)
	summaryTable = regexp.MustCompile(`^lastwrite_[0-9a-f]{8}_results\.summary$`)
)

// A claim covers the statements of one shape from one transaction to another, which it names by their keys.
type claim struct{ shape, first, last string }

// An occurrence tells a statement from the others of its shape. It is the same in a binary log and in the cache of a Galera node.
type occurrence struct {
	time uint32
	xid  uint64
}

func (s *Statement) occurrence(xid uint64) occurrence {
	if len(s.rows) == 0 && s.isSchemaChange {
		xid = 0 // only the cache has the seqno of a schema change
	}
	return occurrence{s.time, xid}
}

func (o occurrence) key(shape string) string { return idOf(shape, fmt.Sprint(o.time, " ", o.xid)) }

// Claims collects what an undo reverses.
type Claims struct{ list []reversedRange }

// A reversedRange is a claim whose keys are not computed yet.
type reversedRange struct {
	shape       string
	first, last occurrence
}

func (r reversedRange) name() string {
	return claimPrefix + r.shape + "_" + r.first.key(r.shape) + "_" + r.last.key(r.shape)
}

// Add takes the statements of the next reversed transaction. xid is its seqno, or the XID in its log.
func (c *Claims) Add(statements []*Statement, xid uint64) {
	for _, s := range statements {
		i := slices.IndexFunc(c.list, func(known reversedRange) bool { return known.shape == s.ID })
		switch {
		case !s.IsSelected:
		case i >= 0:
			c.list[i].last = s.occurrence(xid)
		case len(c.list) < mostClaims: // the others stay among the suggestions
			c.list = append(c.list, reversedRange{s.ID, s.occurrence(xid), s.occurrence(xid)})
		}
	}
}

// Names returns the claims as identifiers of SQL.
func (c *Claims) Names() []string { return lists.Map(c.list, reversedRange.name) }

func parseClaims(text []byte) []claim {
	return lists.Map(claimSyntax.FindAllStringSubmatch(string(text), mostClaims), func(m []string) claim { return claim{m[1], m[2], m[3]} })
}

// An ownWork is what the events of a transaction show of a load.
type ownWork struct {
	isOwn  bool
	claims []claim
}

// noteOwnQuery takes the claims from a statement of an undo.
func (r *Reader) noteOwnQuery(st *rowlog.Statement) {
	if !bytes.Contains(st.Text, []byte(claimPrefix)) {
		return
	}

	if st.IsSavepoint() {
		r.own.isOwn = true
		r.own.claims = append(r.own.claims, parseClaims(st.Text)...)
		return
	}
	for _, e := range ddl.Effects(string(st.Text), st.Database) {
		if name := e.Table.Name().String(); e.Kind == ddl.Created && summaryTable.MatchString(name) {
			r.promised[name] = parseClaims(st.Text)
		}
	}
}

// noteOwnRows recognizes the transaction of a staged load, also if the texts of its statements are not logged.
func (r *Reader) noteOwnRows(m *rowlog.TableMap) {
	if !isStagingName(m.Database) {
		return
	}

	r.own.isOwn = true
	r.own.claims = append(r.own.claims, r.promised[m.Name()]...)
	delete(r.promised, m.Name())
}
