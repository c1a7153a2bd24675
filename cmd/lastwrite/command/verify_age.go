package command

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/cmd/lastwrite/command/invocation"
	"github.com/lastwrite/lastwrite/internal/backups/verify"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/wallclock"
	"github.com/lastwrite/lastwrite/report"
)

// parseAge reads a duration such as 26h or 8d. It returns 0 for "".
func parseAge(flag, text string) (time.Duration, error) {
	if text == "" {
		return 0, nil
	}
	age, err := time.ParseDuration(text)
	if number, isDays := strings.CutSuffix(text, "d"); isDays {
		var days uint64
		days, err = strconv.ParseUint(number, 10, 16)
		age = time.Duration(days) * 24 * time.Hour
	}
	if err != nil || age <= 0 {
		return 0, invocation.Usage("%s %s: expected a duration such as 90m, 26h or 8d", flag, text)
	}
	return age, nil
}

// parseBaseline reads a day or a minute in UTC, as the screen shows them. It returns the zero time for "".
func parseBaseline(text string, now time.Time) (time.Time, error) {
	if text == "" {
		return time.Time{}, nil
	}

	// The value is copied from a message into a cron job, so it means the same in every zone.
	baseline, err := logs.ParseMoment(text, time.UTC)
	switch {
	case err != nil || baseline.Time.IsZero():
		return time.Time{}, invocation.Usage("--baseline %s: expected a time in UTC, such as 2026-03-14 or 2026-03-14T02:00", text)
	case baseline.Time.Sub(now) > wallclock.Spread:
		return time.Time{}, invocation.Usage("--baseline %s: that is in the future, and would hide every loss until then", text)
	}
	return baseline.Time, nil
}

// A reference is the moment from which ages are measured. The zero value is the clock.
type reference struct {
	time  time.Time
	isEnd bool // of the folder
}

func parseAsOf(text string) (reference, error) {
	if text == "" || strings.EqualFold(text, "end") {
		return reference{isEnd: text != ""}, nil
	}

	moment, err := logs.ParseMoment(text, time.UTC)
	if err != nil || moment.Time.IsZero() {
		return reference{}, invocation.Usage("--as-of %s: expected end, or a time in UTC such as 2026-03-14T06:00", text)
	}
	return reference{time: moment.Time}, nil
}

// instead returns the time that replaces the clock, or else the clock.
func (r reference) instead(clock time.Time, v *verify.Result) time.Time {
	switch {
	case !r.time.IsZero():
		return r.time
	case r.isEnd && !v.End().IsZero():
		return v.End()
	}
	return clock
}

// checkAges applies the limits of the command line, of which each may be 0, and the schedules of the jobs.
func (o *verifyOptions) checkAges(v *verify.Result, a *invocation.Analysis, now time.Time, maxAge, maxBackupAge time.Duration) {
	if maxAge > 0 {
		v.RequireAge(maxAge, now)
	}
	if maxBackupAge > 0 {
		v.RequireBackupAge(maxBackupAge, now)
	}

	// A bundle shows a folder as it was, and no job adds to it. A clock that is behind the files would hide a stopped job.
	isBundle := slices.ContainsFunc(a.Inputs, func(in *pathlist.Input) bool { return in.Stored != nil })
	if o.AsOf == "" && (isBundle || v.End().Sub(now) > wallclock.Spread) {
		now = v.End()
	}

	// The user has said how far the folder may be behind the clock, so the schedule is compared only with its newer files.
	if max(maxAge, maxBackupAge) > 0 && v.End().Before(now) {
		now = v.End()
	}

	if maxBackupAge == 0 {
		v.WarnOfLateJobs(now)
	}
	v.WarnOfLateLogs(now)
}

// describeSchedule states the rule by which the age of a job is judged.
func (o *verifyOptions) describeSchedule(s report.Series) string {
	schedule := cmp.Or(s.Schedule, "no schedule")
	switch {
	case s.IsDropped:
		return "its database was dropped"
	case s.IsRetired:
		return "retired"
	case s.Successor != "":
		return "replaced by " + s.Successor
	case s.IsManual && (s.Due.IsZero() || o.MaxBackupAge != ""):
		return "made by hand"
	case o.MaxBackupAge != "":
		return schedule + ", may be " + o.MaxBackupAge + " old"
	case !s.Due.IsZero():
		return schedule + ", may be " + s.Limit + " old, next due by " + s.Due.UTC().Format("2006-01-02 15:04")
	}
	return schedule
}
