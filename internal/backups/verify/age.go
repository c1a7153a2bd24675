package verify

import (
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/backups/accepted"
	"github.com/lastwrite/lastwrite/internal/backups/schedule"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/report"
)

const day = schedule.Day

// An ageLimit is a flag, and the time of a series to which it applies.
type ageLimit struct {
	flag    string
	subject string
	limit   time.Duration
	timeOf  func(report.Series) (newest wallclock.Time, ok bool)
}

// RequireAge fails the result unless the newest restorable point of each series is at most that old.
func (r *Result) RequireAge(limit time.Duration, now time.Time) {
	r.require(ageLimit{flag: "--max-age", subject: "restorable point", limit: limit, timeOf: r.newestTime}, now)
}

// RequireBackupAge is RequireAge for the newest good backup itself, without the logs that continue it.
func (r *Result) RequireBackupAge(limit time.Duration, now time.Time) {
	r.require(ageLimit{flag: "--max-backup-age", subject: "usable backup", limit: limit, timeOf: r.backupTime}, now)
}

// backupTime is newestTime without the logs.
func (r *Result) backupTime(s report.Series) (made wallclock.Time, ok bool) {
	if s.Newest == nil || !s.Encrypted.IsZero() {
		return s.EncryptedClock(r.entriesOf(s.Name)), !s.Encrypted.IsZero()
	}
	b := lists.First(r.entriesOf(s.Name), func(b report.Backup) bool { return b.Name == s.Newest.Backup })
	return b.Clock(), true
}

// entriesOf returns the backups of a series. A hosting server has thousands of series, so they are sorted only once.
func (r *Result) entriesOf(series string) []report.Backup {
	if r.entries == nil {
		r.entries = map[string][]report.Backup{}
		for _, b := range r.Backups.Entries {
			r.entries[b.Series] = append(r.entries[b.Series], b)
		}
	}
	return r.entries[series]
}

// isRenewed reports whether a series has to be recent. Otherwise others have its databases, and those have to be.
func (r *Result) isRenewed(s report.Series) bool {
	isJob := func(s report.Series) bool { return s.Successor == "" && !s.IsRetired && !s.IsManual }
	if s.IsManual && !s.IsRetired {
		return !slices.ContainsFunc(r.Backups.Series, func(other report.Series) bool { return isJob(other) && other.Newest != nil })
	}
	return isJob(s)
}

// require applies a limit. While the job that writes a series is current, a weekly or monthly extra has its period in addition.
func (r *Result) require(a ageLimit, now time.Time) {
	defer r.settle()
	if r.Backups == nil || r.Backups.Newest == nil && len(r.encryptedSeries()) == 0 {
		if len(r.withVerdict(report.BackupUnchecked)) == 0 { // else there may be one
			r.Unmet = append(r.Unmet, a.flag+": there is no "+a.subject)
		}
		return
	}

	all := r.Backups.Series
	current := lists.Where(all, func(s report.Series) bool {
		newest, ok := a.timeOf(s)
		return ok && a.whyTooOld(s, newest, a.limit, now) == ""
	})

	for i := range all {
		s := &all[i]
		newest, ok := a.timeOf(*s)
		if !ok || !r.isRenewed(*s) || r.isTooOld[s.Name] { // without a time, its backups have failed already, or are dumps of the schema
			continue
		}

		allowed := a.limit
		if slices.ContainsFunc(current, func(other report.Series) bool { return other.Period != s.Period }) {
			allowed += backups.PeriodLength(s.Period)
		}

		// Nothing in the files tells a job that was ended from one that has died, so no time ends this failure.
		text := a.whyTooOld(*s, newest, allowed, now)
		if text == "" || r.hasUncheckedSince(s, now.Add(-allowed)) {
			continue
		}
		alarm := report.Alarm{Word: report.Late, Text: prose.If(len(all) > 1, "%s: ", s.Name) + text}
		if len(current) > 0 { // otherwise the folder may be an old copy, or the clock may be wrong
			alarm.Accept = s.Retirement
		}
		r.raise(s, alarm)

		if r.isTooOld == nil {
			r.isTooOld = map[string]bool{}
		}
		r.isTooOld[s.Name] = true
	}
}

// End returns the latest time in the folder, zero if it has none.
func (r *Result) End() time.Time {
	if r.Backups == nil {
		return time.Time{}
	}
	return endOf(r.Backups, nil) // old bundles state none
}

// describeInterval returns "" for 0.
func describeInterval(interval time.Duration) string {
	names := map[time.Duration]string{0: "", day: "daily", schedule.Week: "weekly", schedule.HalfMonth: "twice a month", schedule.Month: "monthly"}
	if name, isNamed := names[interval]; isNamed {
		return name
	}
	return "every " + age(interval.Round(time.Hour))
}

// WarnOfLateJobs compares the deadlines with the clock. It follows RequireAge: logs keep a restorable point recent after the job
// that makes the backups has died.
func (r *Result) WarnOfLateJobs(now time.Time) {
	end := r.End()
	for i := 0; r.Backups != nil && i < len(r.Backups.Series); i++ {
		s := &r.Backups.Series[i]
		made, ok := r.backupTime(*s)
		if !ok || !r.isRenewed(*s) {
			s.Due, s.Limit = time.Time{}, ""
		}

		isReported := r.isTooOld[s.Name] || slices.ContainsFunc(s.Alarms, func(a report.Alarm) bool {
			return len(a.Accept) > 0 && slices.Equal(a.Accept, s.Retirement)
		})
		if !s.Due.IsZero() && now.After(s.Due) && !isReported && !r.hasUncheckedSince(s, made.Estimate()) {
			text := r.describeDelay(s, ageAt(now, made)) + adviseOnDelay(s, now.Sub(made.Latest()), end.After(s.Due))
			r.raise(s, report.Alarm{Word: report.Late, Text: text, Accept: s.Retirement, IsWarning: true})
		}
	}
}

// WarnOfLateLogs compares the deadlines of the archived logs with the clock.
func (r *Result) WarnOfLateLogs(now time.Time) {
	for i := 0; r.Backups != nil && i < len(r.Backups.Series); i++ {
		s := &r.Backups.Series[i]
		if l := s.Logs; l != nil && now.After(l.Due) && !s.IsRetired {
			text := fmt.Sprintf("the archived logs ended %s ago with %s%s; check the job that copies them",
				age(now.Sub(l.End)), l.Last, prose.If(l.Ahead != "", ", but %s has later writes", l.Ahead))
			r.raise(s, report.Alarm{Word: report.Late, Text: text, Accept: l.Retirement, IsWarning: true})
		}
	}
}

func (r *Result) describeDelay(s *report.Series, since string) string {
	subject := prose.If(len(r.Backups.Series) > 1, "%s: ", s.Name) + "the newest " + prose.Either(s.Encrypted.IsZero(), "usable", "encrypted") + " backup"
	return subject + " is " + since + " old, but " + prose.Either(s.Schedule != "", "its job ran "+s.Schedule, "without a schedule the limit is "+s.Limit)
}

// adviseOnDelay tells a job that has stopped while other files arrived from a folder that may only be an old copy.
func adviseOnDelay(s *report.Series, delay time.Duration, hasNewerFiles bool) string {
	text := "; check that job" + prose.If(!hasNewerFiles, ", or add --as-of end if this is an old copy of the folder")
	longer := lists.First([]time.Duration{schedule.Week, schedule.HalfMonth, schedule.Month}, func(d time.Duration) bool { return d > delay })
	if longer > 0 && len(s.Retirement) > 0 { // otherwise the job runs, and fails
		text += ". If it now runs less often, state that instead of its end: " + accepted.Fact{Verb: accepted.Schedule, Name: s.Name, Interval: longer}.String()
	}
	return text
}

// hasUncheckedSince reports whether a recent backup of a series could not be checked, so that its age is unknown.
func (r *Result) hasUncheckedSince(s *report.Series, since time.Time) bool {
	unchecked := lists.Where(r.withVerdict(report.BackupUnchecked), func(n Node) bool { return !n.IsSealed })
	return slices.ContainsFunc(r.entriesOf(s.Name), func(b report.Backup) bool {
		return b.Time.After(since) && slices.ContainsFunc(unchecked, func(n Node) bool { return n.Name == b.Name })
	})
}

func (a ageLimit) whyTooOld(s report.Series, made wallclock.Time, limit time.Duration, now time.Time) string {
	subject := "the newest " + prose.Either(s.Encrypted.IsZero(), a.subject, "encrypted backup")
	switch {
	case made.IsZero():
		return a.flag + ": the newest usable backup does not state when it was made"
	case made.IsAfter(now.Add(day)):
		return subject + " is dated " + backups.DescribeTime(made) + ", in the future, so its age is unknown"
	case made.IsBefore(now.Add(-limit)):
		return fmt.Sprintf("%s is %s old, and %s allows %s", subject, ageAt(now, made), a.flag, age(limit))
	}
	return ""
}

// ageAt describes the least age that a time has in any zone.
func ageAt(now time.Time, made wallclock.Time) string {
	return prose.If(!made.Zone.IsKnown(), "at least ") + age(now.Sub(made.Latest()))
}

func age(d time.Duration) string {
	switch {
	case d < time.Minute:
		return d.Round(time.Second).String()
	case d >= 3*day:
		return fmt.Sprintf("%dd", d/day) + prose.If(d%day >= time.Hour, "%dh", d%day/time.Hour)
	}
	minutes := int64(d / time.Minute)
	return prose.If(minutes >= 60, "%dh", minutes/60) + prose.If(minutes%60 > 0, "%dm", minutes%60)
}
