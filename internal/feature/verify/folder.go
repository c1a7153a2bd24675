package verify

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/analyze/prose"
	"github.com/lastwrite/lastwrite/internal/feature/backups"
	"github.com/lastwrite/lastwrite/report"
)

// Result returns the verdicts on the backups that were verified, and on the entries that hold none. It is nil if there is nothing to say.
func (v *Verifier) Result(ctx context.Context) *Result {
	f := v.folder
	r := &Result{}
	family := f.Family()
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
		if isVerified {
			r.Nodes = append(r.Nodes, n)
		}
	}
	if text := f.UnmetTarget(); text != "" {
		r.Unmet = append(r.Unmet, text)
	}
	if len(f.Backups) > 0 {
		r.Backups = describeFolder(f)
	} else if len(r.Nodes) == 0 {
		return nil
	}
	return r
}

func describeFolder(f *backups.Folder) *report.Backups {
	d := &report.Backups{Entries: lists.Map(f.NewestFirst(), describeBackup), Ignored: lists.Map(f.Ignored, f.RelativePath)}
	stretches := backups.Stretches(f.Logs)
	for i, s := range stretches {
		logs := report.LogRange{First: s.First.Name, Last: s.Last.Name, Count: s.Count, From: s.First.Created, To: s.Last.Created}
		if p := f.Point; p != nil && p.Replay.Transactions > 0 && s.Has(p.Replay.Logs[len(p.Replay.Logs)-1]) && p.Replay.Time.After(logs.To) {
			logs.To = p.Replay.Time
		}
		d.Logs = append(d.Logs, logs)
		if i+1 < len(stretches) && s.Last.IsOfSeries(stretches[i+1].First) {
			name, text := s.Last.MissingUntil(stretches[i+1].First)
			d.Gaps = append(d.Gaps, report.LogGap{Log: name, Text: text, From: logs.To, To: stretches[i+1].First.Created})
		}
	}
	if p := f.Point; p != nil {
		end := cmp.Or(p.Replay.End, p.Backup.Position)
		d.Newest = &report.RestorePoint{
			Time: p.Time(), Position: p.Position(), Backup: p.Backup.Name, Needs: p.Needs(), Transactions: p.Replay.Transactions,
			LogFile: end.File, LogOffset: end.Offset, GTIDs: end.GTIDs, Caveat: p.Caveat(),
		}
		if g := p.Gap; g != nil {
			d.Gaps = slices.DeleteFunc(d.Gaps, func(other report.LogGap) bool { return other.Log == g.Log })
			d.Gaps = append(d.Gaps, report.LogGap{Log: g.Log, Text: g.Text, From: p.Time(), To: g.Resumes, EndsReplay: true, IsFault: !g.IsEncrypted})
		}
	}
	return report.Complete(d)
}

func describeBackup(b *backups.Backup) report.Backup {
	d := report.Backup{Name: b.Name, Path: b.Path, Kind: string(b.Kind), Time: b.Time, Server: b.Server, Position: b.Describe(), Verdict: b.Outcome()}
	if b.Parent != nil {
		d.Parent = b.Parent.Name
	}
	if b.Verdict != nil {
		d.History = b.Verdict.History
		d.Reason = b.Verdict.Reason
	}
	return d
}

// IsFolder reports whether there is more to show than one backup.
func (r *Result) IsFolder() bool {
	return r.Backups != nil && len(r.Backups.Entries)+len(r.Backups.Logs) > 1
}

// RequireAge fails the result unless its newest restorable point is at most that old.
func (r *Result) RequireAge(limit time.Duration, now time.Time) {
	var text string
	switch {
	case r.Backups == nil || r.Backups.Newest == nil:
		text = "--max-age: there is no restorable point"
	case r.Backups.Newest.Time.IsZero():
		text = "--max-age: the newest good backup does not state when it was made"
	case now.Sub(r.Backups.Newest.Time) > limit:
		text = fmt.Sprintf("the newest restorable point is %s old, and --max-age allows %s", age(now.Sub(r.Backups.Newest.Time)), age(limit))
	default:
		return
	}
	r.Unmet = append(r.Unmet, text)
	r.Restorable = false
}

func age(d time.Duration) string {
	if d < time.Minute {
		return d.Round(time.Second).String()
	}
	minutes := int64(d / time.Minute)
	return prose.If(minutes >= 60, "%dh", minutes/60) + prose.If(minutes%60 > 0, "%dm", minutes%60)
}
