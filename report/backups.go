package report

import (
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// Backups describes a folder of backups. Times are in UTC, and absent where nothing states them.
type Backups struct {
	Newest  *RestorePoint `json:"newest"`  // nil if nothing can be restored
	Entries []Backup      `json:"entries"` // the newest first
	Logs    []LogRange    `json:"logs"`
	Gaps    []LogGap      `json:"gaps"`
	Ignored []string      `json:"ignored"` // files and directories that are neither backups nor logs

	Series  []Series       `json:"series,omitempty"`
	Running []string       `json:"running,omitempty"` // backups that are still being written
	Summary *BackupSummary `json:"summary,omitempty"` // of verify
	End     time.Time      `json:"end,omitzero"`      // the latest time of a backup, an unfinished one or a log

	// verify sets these for its pages.
	IsShallow bool     `json:"-"` // not all pages were read
	Paths     []string `json:"-"` // that were checked
	Remarks   []Note   `json:"-"` // the failures, warnings and notes that the terminal prints below the backups

	Names []analyze.Name `json:"-"` // of the databases, tables and hosts in the backups, for a strict redaction
}

// PointHeading returns the name of the newest point, which promises a restore only after a full check.
func (b *Backups) PointHeading() string {
	return prose.Either(b.IsShallow, "Latest point", "Restorable point")
}

// A Moment is the time of a backup or of a point, with what is known about its zone.
type Moment struct {
	Time      time.Time `json:"time,omitzero"`             // an estimate if Latest is set
	UTCOffset int       `json:"utc_offset,omitempty"`      // seconds by which the clock that has stated it is ahead of Time
	Latest    time.Time `json:"latest,omitempty,omitzero"` // only if the zone of that clock is unknown: the last instant that it can mean
}

// MomentOf returns a time as reports store it.
func MomentOf(t wallclock.Time) Moment {
	m := Moment{Time: t.Estimate(), UTCOffset: int(t.Reading.Sub(t.Estimate()) / time.Second)}
	if !t.Zone.IsKnown() {
		m.Latest = t.Latest()
	}
	return m
}

// Clock is the inverse of MomentOf.
func (m Moment) Clock() wallclock.Time {
	zone := wallclock.East(time.Duration(m.UTCOffset) * time.Second)
	reading := m.Time.UTC().Add(zone.Offset())
	if m.Latest.IsZero() {
		return zone.At(reading)
	}
	return wallclock.Zone{}.At(reading).Assuming(zone).NotAfter(m.Latest)
}

// A BackupSummary is the verdict on all backups.
type BackupSummary struct {
	Verdict string `json:"verdict" redact:"keep"` // good, passed, bad, unchecked
	Text    string `json:"text"`
}

// A Series is the backups of one server or cluster, or the dumps of the same databases of one.
type Series struct {
	Name      string        `json:"name"`
	Verdict   string        `json:"verdict" redact:"keep"`          // good, passed, bad, unchecked
	Reason    prose.Text    `json:"reason"`                         // why it is not good
	Newest    *RestorePoint `json:"newest"`                         // nil if nothing can be restored
	Size      int64         `json:"size"`                           // stored bytes of the backups that restore Newest, or of the encrypted file
	Period    string        `json:"period,omitempty" redact:"keep"` // weekly, monthly or yearly, if its paths or its rhythm say so
	Database  string        `json:"database,omitempty"`             // of dumps that have only one
	Warning   prose.Text    `json:"warning"`
	IsRetired bool          `json:"retired,omitempty"` // it needs no further backup, as its owner has stated or as IsDropped shows
	IsDropped bool          `json:"dropped,omitempty"` // the logs drop its only database

	Alarms     []Alarm  `json:"alarms,omitempty"`
	FactsFile  string   `json:"facts_file,omitempty"` // takes the lines that accept them
	Retirement []string `json:"-"`                    // the line that accepts its end

	Schedule string       `json:"schedule,omitempty" redact:"keep"` // as the times of its runs show it, such as "daily"
	Limit    string       `json:"limit,omitempty" redact:"keep"`    // the allowed age of its newest backup, such as "26h"
	Due      time.Time    `json:"due,omitzero"`                     // after this time, the next backup is overdue
	Logs     *LogDeadline `json:"logs,omitempty"`                   // of its server, in the series with the newest backup
	Periods  []Period     `json:"periods,omitempty"`                // the oldest first

	// Encrypted is the time of its newest file, if only the age and the size of that can be seen.
	Encrypted time.Time `json:"encrypted,omitempty,omitzero"`

	// The limits on the age do not apply to these, because other series have their databases.
	IsManual  bool   `json:"manual,omitempty"`    // its backups have no rhythm
	Successor string `json:"successor,omitempty"` // a later job of the same server
}

// EncryptedClock returns Encrypted with its zone, which the entry of that file has.
func (s Series) EncryptedClock(entries []Backup) wallclock.Time {
	for _, b := range entries {
		if b.Series == s.Name && b.Time.Equal(s.Encrypted) {
			return b.Clock()
		}
	}
	return wallclock.Instant(s.Encrypted)
}

// A Period is a time to which a series can be restored.
type Period struct {
	From         time.Time `json:"from,omitzero"`
	To           time.Time `json:"to,omitzero"`
	Backups      int       `json:"backups"`
	IsContinuous bool      `json:"continuous"`    // logs lead to each transaction in it; otherwise only its backups can be restored
	Gap          string    `json:"gap,omitempty"` // why the logs end there
}

// Text describes a period in one line, without its gap.
func (p Period) Text() string {
	layout := "2006-01-02 15:04"
	if p.IsContinuous && p.To.Sub(p.From) < time.Minute {
		layout = time.DateTime
	}
	format := func(t time.Time) string {
		return prose.Either(t.IsZero(), "an unknown time", t.UTC().Format(layout))
	}
	switch {
	case p.IsContinuous:
		return "any point from " + format(p.From) + " to " + format(p.To)
	case p.Backups == 1:
		return "the backup of " + format(p.From)
	}
	return prose.Count(p.Backups, "backup") + " from " + format(p.From) + " to " + format(p.To) + ", no point between"
}

// A RestorePoint is the newest state that can be restored, or the newest that is not after --until.
type RestorePoint struct {
	Moment
	Position     string `json:"position"` // a seqno, GTID or log position, in words
	Backup       string `json:"backup"`   // the last one that the restore applies
	Needs        string `json:"needs"`    // all that it applies, in words
	Transactions uint64 `json:"transactions"`
	LogFile      string `json:"log_file"` // the position in the binary log after the last transaction
	LogOffset    int64  `json:"log_offset"`
	GTIDs        string `json:"gtids"`
	Caveat       string `json:"caveat,omitempty"`

	// These are set only for the newest point of a folder.
	Source    analyze.Provenance `json:"source,omitzero"`
	Undecided string             `json:"undecided,omitempty"` // why a restore needs a choice
}

// The verdicts on a backup.
const (
	BackupGood      = "good"
	BackupPassed    = "passed" // no fault was found, but not all pages were read
	BackupBad       = "bad"
	BackupUnchecked = "unchecked"
)

// A Backup is one run of a backup tool.
type Backup struct {
	Name     string     `json:"name"`
	Path     string     `json:"path"`
	Kind     string     `json:"kind" redact:"keep"` // full, incremental, dump, copy, missing, encrypted, unread
	Moment              // the end of the run, or else the last change of its files
	Server   string     `json:"server"`  // version of its source
	History  string     `json:"history"` // Galera's cluster UUID
	Position string     `json:"position"`
	Parent   string     `json:"parent"`                // the base of an increment
	Verdict  string     `json:"verdict" redact:"keep"` // good, passed, bad, unchecked
	Reason   prose.Text `json:"reason"`                // why it is not good

	Series string `json:"series,omitempty"`
	Size   int64  `json:"size,omitempty"`   // stored bytes
	Tables int    `json:"tables,omitempty"` // of the application, in a dump
	Rows   int64  `json:"rows,omitempty"`

	// IsIncomplete says that it lacks data, although its files are intact. Reason then says which.
	IsIncomplete bool `json:"incomplete,omitempty"`
}

// SizeText returns the size for people, "-" if there is none.
func (b Backup) SizeText() string { return prose.Either(b.Size == 0, "-", prose.Size(b.Size)) }

// KindText returns the kind, with the contents of a dump.
func (b Backup) KindText() string {
	return b.Kind + prose.If(b.Tables > 0, ", %s", prose.Count(b.Tables, "table")) + prose.If(b.Rows > 0, ", %s", prose.Count(b.Rows, "row"))
}

// A LogRange is a run of archived binary logs with consecutive numbers.
type LogRange struct {
	First string    `json:"first"`
	Last  string    `json:"last"`
	Count int       `json:"count"`
	From  time.Time `json:"from,omitzero"` // when the first was created
	To    time.Time `json:"to,omitzero"`   // the last moment that they are known to cover
}

// A LogGap is a place at which the binary logs cannot be followed.
type LogGap struct {
	Log        string     `json:"log"`
	Text       prose.Text `json:"text"`
	From       time.Time  `json:"from,omitzero"`
	To         time.Time  `json:"to,omitzero"`
	EndsReplay bool       `json:"ends_replay"`       // it is the first one after the backup of the newest point
	IsFault    bool       `json:"is_fault"`          // it ends the replay of a series, and encryption is not the cause
	IsWarning  bool       `json:"warning,omitempty"` // it is an earlier one, which the warning of a series names
}
