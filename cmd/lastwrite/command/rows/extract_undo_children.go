package rows

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/choice"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/dump"
	"github.com/lastwrite/lastwrite/internal/rows/pointintime"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/sqldump"
)

// An undoStage is the backups from which an undo builds its tables.
type undoStage struct {
	*dumpInput
	source *dump.Source
	plan   *pointintime.Plan
	paths  []string // of the backups
	notes  []string
}

// openStage chooses the backups for the mistake in the options of an input.
func (in *dumpInput) openStage(ctx context.Context, args []string) (undoStage, error) {
	s := undoStage{dumpInput: in}
	var err error
	s.source, s.plan, err = in.prepareWithPages(ctx, args)
	if _, isUndecided := errors.AsType[*invocation.UndecidedError](err); isUndecided {
		if joined, ok := s.ofEachDatabase(ctx, args); ok {
			return joined, nil
		}
	}
	if err != nil {
		return s, err
	}

	s.paths = []string{in.choice.Point.Backup.Path}
	return s.withChildren(ctx, args), nil
}

// ofEachDatabase is for a mistake whose events name several databases, of which no backup has all. That includes a cascade (measured with MySQL 9.6).
func (s undoStage) ofEachDatabase(ctx context.Context, args []string) (_ undoStage, ok bool) {
	written := lists.Map(s.options.mistake.Tables, func(p ddl.Place) sqldump.TableName { return sqldump.TableName{Database: p.Database, Table: p.Object} })
	others := lists.Where(written, func(n sqldump.TableName) bool { return n.Database != written[0].Database })
	if len(others) == 0 || s.options.Node != "" {
		return s, false
	}

	first := undoStage{dumpInput: s.sibling(s.options)}
	first.choice = choice.Tables{Through: s.options.mistake.End, Others: others}
	first.choice.Matches = func(database, table string) bool {
		return database == written[0].Database && slices.Contains(written, sqldump.TableName{Database: database, Table: table})
	}
	search := s.options.InputOptions
	search.Chooser = first.choice.Choose
	a, err := invocation.Analyse(ctx, first.env, invocation.Arguments(args), &search)
	if err != nil {
		return s, false
	}
	first.closers = append(first.closers, a.Close)
	if first.choice.Dump == nil {
		return s, false
	}

	joined, err := first.joinedWith(ctx, slices.Concat(others, first.childrenOf(written)), args)
	return joined, err == nil
}

// withChildren returns a stage that also has the tables of other backups into which the mistake may have cascaded. If there is none, that is s.
// The load asks the server for the children that no stage has, and stops at them.
func (s undoStage) withChildren(ctx context.Context, args []string) undoStage {
	// All tables of such a backup have one position, so no event between two positions can stand in its way.
	children, r := s.childrenOf(lists.Map(s.plan.Origins(), dumpedName)), s.choice.Relatives
	if r.HasPhysical || r.HasWhole && len(children) > 0 {
		if whole, err := s.ofWholeServer(ctx, args); err == nil && s.isPartOf(whole) {
			return whole
		}
	}

	if len(children) == 0 {
		return s
	}
	joined, err := s.joinedWith(ctx, children, args)
	if err != nil {
		names := lists.Map(children, func(n sqldump.TableName) string { return n.Database + "." + n.Table })
		s.notes = append(s.notes, fmt.Sprintf("Foreign keys lead from %s to these tables, but %s is not used: %s. If a delete cascades there, the load stops.",
			prose.JoinFirst(names, shownLines), prose.Verb(len(names), "its backup", "their backup"), strings.ReplaceAll(err.Error(), "\n", "; ")))
	} else if s.isPartOf(joined) {
		return joined
	}
	return s
}

// isPartOf reports whether another stage reverses the same transactions, in these tables and more.
func (s undoStage) isPartOf(other undoStage) bool {
	own, theirs := s.plan.Tables(), other.plan.Tables()
	lacks := slices.ContainsFunc(own, func(n pointintime.Name) bool { return !slices.Contains(theirs, n) })
	isSameEnd := other.plan.Origin.GTID == s.plan.Origin.GTID && other.plan.Origin.Start == s.plan.Origin.Start
	return isSameEnd && !lacks && len(theirs) > len(own)
}

func dumpedName(n pointintime.Name) sqldump.TableName {
	return sqldump.TableName{Database: n.Database, Table: n.Object}
}

// childrenOf returns the tables of other dumps that refer to some tables, directly or not.
func (s undoStage) childrenOf(parents []sqldump.TableName) (children []sqldump.TableName) {
	for queue := slices.Clone(parents); len(queue) > 0; queue = queue[1:] {
		for _, child := range s.choice.Relatives.Children[queue[0]] {
			if !slices.Contains(children, child) {
				children, queue = append(children, child), append(queue, child)
			}
		}
	}

	slices.SortFunc(children, func(a, b sqldump.TableName) int {
		return strings.Compare(a.Database+"."+a.Table, b.Database+"."+b.Table)
	})
	return children
}

// sibling returns an input that is closed together with that of s.
func (s undoStage) sibling(o *dumpOptions) *dumpInput {
	in := &dumpInput{env: s.env, options: o}
	in.env.Stderr = io.Discard // s has printed the same remarks on the inputs
	s.closers = append(s.closers, in.close)
	return in
}

func (s undoStage) ofWholeServer(ctx context.Context, args []string) (_ undoStage, err error) {
	options := *s.options
	options.needsWhole = true
	whole := undoStage{dumpInput: s.sibling(&options)}
	if whole.source, whole.plan, err = whole.prepareWithPages(ctx, args); err == nil {
		whole.paths = []string{whole.choice.Point.Backup.Path}
	}
	return whole, err
}

// joinedWith stages the dump of s together with those of some other tables. The replay starts at the earliest of their positions.
func (s undoStage) joinedWith(ctx context.Context, children []sqldump.TableName, args []string) (_ undoStage, err error) {
	points := []*backups.Point{s.choice.Point}
	for _, child := range children {
		p := s.choice.Relatives.Sources[child]
		if p == nil {
			return s, errors.New("no complete dump of " + child.Database + "." + child.Table + " is known to lead to the mistake")
		}
		if !slices.ContainsFunc(points, func(known *backups.Point) bool { return known.Backup == p.Backup }) {
			points = append(points, p)
		}
	}

	joined := undoStage{dumpInput: s.sibling(s.options)}
	joined.choice = s.choice
	for _, p := range points {
		if err := joined.add(ctx, p); err != nil {
			return s, fmt.Errorf("%s: %w", p.Backup.Path, err)
		}
	}

	joined.source.Header.Source, _ = s.choice.Source.Provenance(ctx) // as in prepare, a summary does without it
	joined.plan, err = joined.trace(ctx, joined.source, args)
	return joined, err
}

func (s *undoStage) add(ctx context.Context, p *backups.Point) error {
	order, isComparable := positionOf(p).Compare(positionOf(s.choice.Point))
	if !isComparable {
		return errors.New("its position is in other logs")
	}
	source, closeFile, err := dump.FromSQLDump(ctx, p.Backup, tables.NewSelection(nil), true)
	if err != nil {
		return err
	}
	s.closers = append(s.closers, closeFile)

	source.SetPosition(positionOf(p))
	if s.source == nil {
		s.source = source
	} else {
		s.source.Join(source)
		s.joined = append(s.joined, p.Backup)
	}
	if s.paths = append(s.paths, p.Backup.Path); order < 0 {
		s.choice.Point = p
	}
	return nil
}

func positionOf(p *backups.Point) logs.Offset {
	return logs.Offset{Log: p.Backup.Position.File, Bytes: p.Backup.Position.Offset}
}
