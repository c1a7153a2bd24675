package verify

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/report"
)

// Result returns the verdicts on the backups that were verified, and on the entries that hold none. It is nil if there is nothing to say.
func (v *Verifier) Result(ctx context.Context, chosen backups.Resolution) *Result {
	f := v.folder
	r := &Result{IsDeep: v.Options.Deep, periods: map[string][]backups.Period{}}
	for _, s := range f.Series {
		r.periods[s.Name] = s.Periods
	}

	family := f.Family()
	hasAccounts := slices.ContainsFunc(f.Backups, func(b *backups.Backup) bool { return b.IsGood() && (b.Summary == nil || b.Summary.HasUsers) })
	for _, b := range slices.Concat(f.NewestFirst(), f.Absent) {
		if b.Fault != nil && !b.HasDataFiles() {
			v.Verify(ctx, b)
		}
		n, isVerified := v.nodes[b]
		n.System = cmp.Or(n.System, family)
		if p := f.Point; p != nil && p.Backup == b && p.Replay.Transactions > 0 {
			n.RollForward = &RollForward{
				Last: p.Replay.Seqno, Transactions: p.Replay.Transactions, Complete: p.Gap == nil,
				Text: fmt.Sprintf("can be rolled forward to %s with %s from archived binary logs", p.Position(), prose.Count(p.Replay.Transactions, "transaction")),
			}
		}
		if b.Kind == backups.Dump && !b.IsOfIncus && !hasAccounts {
			n.Details = append(n.Details, "the dump lacks the database mysql, so it is not of the whole server")
		}
		isNewest := f.Point != nil && f.Point.Backup == b
		if isNewest && b.Kind == backups.Dump && b.IsOfWholeServer() && b.Summary.LacksRoutines {
			n.Details = append(n.Details, "the dump was made without --routines, so it lacks any stored procedures and functions")
		}
		if isVerified && !f.IsSuperseded(b) {
			n.Basis = b.Verdict.Basis
			n.Verdict = b.Outcome()
			n.Restorable = n.Verdict == report.BackupGood
			n.IsSealed = b.IsSealed() && b.Series != nil
			n.How = cmp.Or(b.Verdict.Reason, n.How)
			if lack := b.Lack(); lack != nil && b.Loads() {
				n.IsIncomplete = true
				n.How = "it" + strings.TrimPrefix(lack.Text, b.Name)
			}
			r.Nodes = append(r.Nodes, n)
		}
	}
	r.Nodes = append(r.Nodes, uncheckedLogs(f)...)
	if chosen.Refusal != nil && f.Target.IsSet() {
		r.Unmet = append(r.Unmet, chosen.Refusal.Reason)
	} else if text := f.UnmetTarget(); text != "" {
		r.Unmet = append(r.Unmet, text)
	}
	for _, s := range f.Series {
		for _, name := range s.Changes.Names.List {
			v.names.Add(name.Kind, name.Text)
		}
	}
	r.Unmet = append(r.Unmet, f.ChecksumFaults()...)
	if len(f.Backups) > 0 {
		r.Notes = append(seriesNotes(f), otherProducts(f)...)
		r.Backups = describeFolder(ctx, f)
		for i, s := range f.Series {
			for _, a := range slices.Concat(s.Changes.Alarms, lockWarnings(ctx, s.Point)) {
				r.raise(&r.Backups.Series[i], a)
			}
		}
		v.describeSource(ctx, r.Backups.Newest, chosen)
		r.Backups.Names = slices.Concat(v.names.List, f.NamesInLogs())
	} else if len(r.Nodes) == 0 {
		return nil
	}
	return r
}

// uncheckedLogs returns the logs at which a limit of this program ends a replay.
func uncheckedLogs(f *backups.Folder) (nodes []Node) {
	for _, s := range f.Series {
		g := f.GapAfter(s)
		if g == nil || !g.IsLimit {
			continue
		}

		a := assessment{node: Node{Name: g.Log, Path: g.Log, System: "galera", Position: "-"}}
		a.leaveOpen(fileIsReadable, g.Text)
		if !slices.ContainsFunc(nodes, func(n Node) bool { return n.Name == a.node.Name }) {
			nodes = append(nodes, a.conclude(fileIsReadable))
		}
	}
	return nodes
}

// describeSource completes the newest point, which may be nil.
func (v *Verifier) describeSource(ctx context.Context, newest *report.RestorePoint, chosen backups.Resolution) {
	if newest == nil || v.folder.Point.Backup.System() != "galera" {
		return
	}

	source, names := v.folder.Point.Provenance(ctx)
	newest.Source = source
	if chosen.Refusal != nil {
		newest.Undecided = chosen.Refusal.Reason
	}
	for _, name := range slices.Concat(names, chosen.Names.List) {
		v.names.Add(name.Kind, name.Text)
	}
}

// EndSeriesAt withdraws what a series promises beyond a point, at which its restore would end.
func (r *Result) EndSeriesAt(ctx context.Context, series string, p *backups.Point) {
	folder, end := r.Backups, describePoint(p)
	at := slices.IndexFunc(folder.Series, func(s report.Series) bool { return s.Name == series })
	if at < 0 || folder.Series[at].Newest == nil || folder.Series[at].Newest.Transactions <= end.Transactions {
		return
	}

	s := &folder.Series[at]
	s.Newest = end
	for i, period := range s.Periods {
		if period.IsContinuous && !period.From.After(end.Time) && period.To.After(end.Time) {
			s.Periods[i].To = end.Time
		}
	}
	for i, n := range r.Nodes {
		if n.Name == end.Backup {
			r.Nodes[i].RollForward = nil
		}
	}

	if folder.Newest != nil && folder.Newest.Backup == end.Backup {
		newest := *end
		source, names := p.Provenance(ctx)
		newest.Source, newest.Undecided = source, folder.Newest.Undecided
		folder.Newest, folder.Names = &newest, append(folder.Names, names...)
	}
}

// BreakPeriods withdraws the points between the backups of each period whose replay is not exact, and reports whether there was one.
// The points after the newest backup are left to EndSeriesAt, which precedes it.
func (r *Result) BreakPeriods(series string, isInexact func(*backups.Point) bool) (isBroken bool) {
	at := slices.IndexFunc(r.Backups.Series, func(s report.Series) bool { return s.Name == series })
	if at < 0 || len(r.periods[series]) != len(r.Backups.Series[at].Periods) {
		return false
	}

	s := &r.Backups.Series[at]
	var periods []report.Period
	for i, period := range s.Periods {
		own := r.periods[series][i]
		if !own.IsContinuous || !isInexact(own.Reach) {
			periods = append(periods, period)
			continue
		}

		isBroken = true
		members, last := own.Members, own.Members[len(own.Members)-1]
		isContinued := s.Newest != nil && s.Newest.Backup == last.Name && s.Newest.Transactions > 0
		if isContinued {
			members = members[:len(members)-1]
		}
		if n := len(members); n > 0 {
			periods = append(periods, report.Period{From: period.From, To: members[n-1].Time.Estimate(), Backups: n, Gap: prose.If(!isContinued, "%s", period.Gap)})
		}
		if isContinued {
			period.From, period.Backups = last.Time.Estimate(), 1
			periods = append(periods, period)
		}
	}
	if isBroken {
		s.Periods = periods
		delete(r.periods, series) // they no longer correspond
	}
	return isBroken
}

// seriesNotes says whose logs continue the backups, which logs do not, and which changes are no warning.
func seriesNotes(f *backups.Folder) (notes []report.Note) {
	for _, s := range lists.Where(f.Series, func(s *backups.Series) bool { return s.Point != nil }) {
		for _, text := range slices.Concat([]string{s.Point.Junction()}, s.Point.Replay.FilterNotes(), s.Changes.Notes) {
			if text != "" {
				notes = append(notes, report.Note{Severity: analyze.Info, Path: f.List.Paths[s.Point.Backup.Argument].Path, Text: text})
			}
		}
	}

	for _, u := range lists.Where(f.Unused, func(u backups.UnusedLogs) bool { return !u.IsWarning }) {
		notes = append(notes, report.Note{Severity: analyze.Info, Path: u.Directory, Text: u.Text})
	}
	return notes
}

// otherProducts has a note for each other product whose dumps lie among the backups, and for each repository.
func otherProducts(f *backups.Folder) (notes []report.Note) {
	dumps := map[string][]*pathlist.Entry{}
	for _, e := range lists.Where(f.Ignored, func(e *pathlist.Entry) bool { return e.OtherProduct != "" }) {
		dumps[e.OtherProduct] = append(dumps[e.OtherProduct], e)
	}

	for _, product := range slices.Sorted(maps.Keys(dumps)) {
		all := dumps[product]
		text := "a dump of " + product + prose.If(len(all) > 1, " (one of %d)", len(all)) + ", which lastwrite cannot check"
		notes = append(notes, report.Note{Severity: analyze.Info, Path: all[len(all)-1].Path, Text: text})
	}

	for _, e := range lists.Where(f.Ignored, func(e *pathlist.Entry) bool { return e.IsRepository }) {
		notes = append(notes, report.Note{Severity: analyze.Info, Path: e.Path, Text: e.Defect.Text})
	}
	return notes
}

func describeFolder(ctx context.Context, f *backups.Folder) *report.Backups {
	others := lists.Where(f.Ignored, func(e *pathlist.Entry) bool { return !e.MayBeUnrelated() })
	d := &report.Backups{Ignored: lists.Map(others, f.RelativePath), Running: lists.Map(f.Running, f.RelativePath)}
	d.Series = lists.Map(f.Series, func(s *backups.Series) report.Series { return describeSeries(f, s) })
	d.Entries = lists.Map(f.NewestFirst(), describeBackup)
	for _, s := range logs.Stretches(ctx, f.Logs) {
		binlogs := report.LogRange{First: s.First.Name, Last: s.Last.Name, Count: s.Count, From: s.First.Created, To: s.End()}
		if p := f.Point; p != nil && p.Replay.Transactions > 0 && s.Has(p.Replay.Logs[len(p.Replay.Logs)-1]) && p.Replay.Time.After(binlogs.To) {
			binlogs.To = p.Replay.Time
		}
		d.Logs = append(d.Logs, binlogs)
	}
	for _, g := range f.LogGaps {
		d.Gaps = append(d.Gaps, report.LogGap{Log: g.Log, Text: g.Text, From: g.Begins, To: g.Resumes, IsWarning: g.IsWarning})
	}
	d.End = endOf(d, lists.Map(f.Unfinished, func(b *backups.Backup) time.Time { return notInFuture(b.Time) }))

	d.Newest = describePoint(f.Point)
	for _, s := range f.Series {
		if p, g := s.Point, f.GapAfter(s); g != nil {
			text := g.Text + prose.If(p != f.Point, ", after %s", p.Backup.Name)
			d.Gaps = append(d.Gaps, report.LogGap{Log: g.Log, Text: text, From: p.Time().Estimate(), To: g.Resumes, EndsReplay: p == f.Point, IsFault: g.IsFault()})
		}
	}
	return report.Complete(d)
}

// endOf returns the latest of the times in a folder, and of some others.
func endOf(d *report.Backups, times []time.Time) time.Time {
	times = append(times, d.End)
	times = append(times, lists.Map(d.Entries, func(b report.Backup) time.Time { return notInFuture(b.Clock()) })...)
	times = append(times, lists.Map(d.Logs, func(l report.LogRange) time.Time { return l.To })...)
	return slices.MaxFunc(times, time.Time.Compare)
}

// notInFuture returns the estimate of a time, unless its file shows that it is too late.
func notInFuture(t wallclock.Time) time.Time {
	if t.IsBefore(t.Estimate()) {
		return t.Latest()
	}
	return t.Estimate()
}

func describeBackup(b *backups.Backup) report.Backup {
	d := report.Backup{Name: b.Name, Path: b.Path, Kind: string(b.Kind), Server: b.Server, Position: b.Describe(), Verdict: b.Outcome()}
	d.Moment = report.MomentOf(b.Time)
	d.Series = b.Series.Name
	d.Size = b.StoredSize
	if s := b.Summary; s != nil {
		d.Tables = s.Application.Tables
		d.Rows = s.Application.Rows
	}
	if b.Parent != nil {
		d.Parent = b.Parent.Name
	}
	if b.Verdict != nil {
		d.History = b.Verdict.History
		d.Reason = b.Verdict.Reason
	}
	if lack := b.Lack(); lack != nil {
		d.Reason, d.IsIncomplete = lack.Text, true
	}
	return d
}
