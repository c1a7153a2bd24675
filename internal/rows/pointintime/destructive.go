package pointintime

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/rank"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/internal/rows/shapes"
	"github.com/lastwrite/lastwrite/internal/rows/tables"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/mysql/binlog"
	"github.com/lastwrite/lastwrite/parse/mysql/ddl"
	"github.com/lastwrite/lastwrite/parse/mysql/rowlog"
)

// A Destruction is a statement that destroys data, by the marks of a list of transactions. One that recurs stands for all its runs.
type Destruction struct {
	Mark    string
	Targets []ddl.Place
	Count   int

	// These are of its last run.
	Time  time.Time
	Until logs.Offset // the point before it
}

// FindDestructions returns those that a replay repeats, in its order. selection is nil for all tables.
func FindDestructions(ctx context.Context, r *logs.Replay, selection *tables.Selection) ([]*Destruction, error) {
	f := newDestructionFinder(selection)
	err := r.ReadEvents(ctx, f)

	found := lists.Where(f.found, func(d *Destruction) bool { return d.Count > 0 })
	slices.SortStableFunc(found, compareDestructions)
	return found, err
}

// FirstDestructionAt returns the first one that a replay repeats of those in one second, nil if there is none.
func FirstDestructionAt(ctx context.Context, r *logs.Replay, second time.Time) (*Destruction, error) {
	f := newDestructionFinder(nil)
	f.second = second
	err := r.ReadEvents(ctx, f)
	return f.first, err
}

func newDestructionFinder(selection *tables.Selection) *destructionFinder {
	return &destructionFinder{drops: dropTracker{}, reader: shapes.NewReader(selection), byKey: map[string]*Destruction{}}
}

func compareDestructions(a, b *Destruction) int {
	return rank.Int(b.Until.IsAtOrBefore(a.Until)) - rank.Int(a.Until.IsAtOrBefore(b.Until))
}

type destructionFinder struct {
	reader *shapes.Reader
	maps   tableMaps
	drops  dropTracker
	parts  []droppedTable // of the current group

	found []*Destruction
	byKey map[string]*Destruction

	second time.Time // zero unless first is wanted
	first  *Destruction
}

// Describe implements logs.EventVisitor.
func (*destructionFinder) Describe(rowlog.Format) {}

// Event implements logs.EventVisitor.
func (f *destructionFinder) Event(e *binlog.Event, g *logs.EventGroup) error {
	if m, _ := f.maps.follow(e); m != nil {
		f.reader.Add(e, m.TableMap)
		return nil
	}

	if e.Type == binlog.QueryType {
		f.parts = append(f.parts, f.drops.add(e, g.Start)...)
	}
	f.reader.Add(e, nil)
	return nil
}

// EndGroup implements logs.EventVisitor.
func (f *destructionFinder) EndGroup(g *logs.EventGroup) {
	until := g.Start
	if len(f.parts) > 0 { // a restore has to stop before the first part of a DROP DATABASE
		until = f.parts[0].start
		f.forgetParts()
	}

	for _, s := range f.reader.Take() {
		if s.Mark() == "" || !s.IsSelected {
			continue
		}

		key := s.ID + s.Mark()
		if f.byKey[key] == nil {
			f.byKey[key] = &Destruction{Mark: s.Mark(), Targets: s.Targets()}
			f.found = append(f.found, f.byKey[key])
		}
		d := f.byKey[key]
		d.Count, d.Time, d.Until = d.Count+1, g.Time, until

		// A DROP DATABASE takes the place of its first part.
		if g.Time.Equal(f.second) && (f.first == nil || until != g.Start && until.IsAtOrBefore(f.first.Until)) {
			f.first = new(*d)
		}
	}
}

// forgetParts takes back the transactions that have turned out to belong to a DROP DATABASE.
func (f *destructionFinder) forgetParts() {
	for _, d := range f.found {
		if slices.ContainsFunc(f.parts, func(p droppedTable) bool { return p.start == d.Until }) {
			d.Count = 0
		}
	}
	f.parts = nil
}

// DescribeDestructions returns a line for each of the likeliest mistakes, and one for all others. It adds the names in them.
func DescribeDestructions(all []*Destruction, names *analyze.Names) []string {
	const most = 6

	// What recurs is a routine of the application, and so are most large changes. The newest is the likeliest reason for a restore.
	doubt := func(d *Destruction) int {
		return 2*rank.Int(d.Count > 1) + rank.Int(strings.HasPrefix(d.Mark, "LARGE"))
	}
	shown := slices.SortedStableFunc(slices.Values(all), func(a, b *Destruction) int {
		return cmp.Or(doubt(a)-doubt(b), compareDestructions(b, a))
	})[:min(len(all), most)]
	slices.SortStableFunc(shown, compareDestructions)

	lines := lists.Map(shown, func(d *Destruction) string { return d.describe(names) })
	if others := len(all) - len(shown); others > 0 {
		lines = append(lines, prose.Count(others, "other destructive statement")+", which lastwrite transactions lists")
	}
	return lines
}

// Title returns the mark with the tables.
func (d *Destruction) Title() string {
	const mostTargets = 3
	targets := lists.Map(d.Targets, func(p ddl.Place) string {
		return prose.Either(p.Object == "", "the database "+p.Database, p.Database+"."+p.Object)
	})
	return d.Mark + prose.If(len(targets) > 0, " (%s)", prose.JoinFirst(targets, mostTargets))
}

func (d *Destruction) describe(names *analyze.Names) string {
	for _, p := range d.Targets {
		names.Add(analyze.DatabaseName, p.Database)
		names.Add(analyze.TableName, p.Object)
	}

	when := prose.If(d.Count > 1, ", %s, last", prose.Count(d.Count, "time")) + " at " + logs.Clock(d.Time)
	return d.Title() + when + "; to stop before it, use " + recovery.Line("--until %s", d.Until.String())
}
