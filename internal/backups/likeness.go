package backups

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/internal/logs"
)

// Few backups state their server. This file has what can be said about two of them without their logs.

var localHost = regexp.MustCompile(`^(|localhost|127\.0\.0\.1|::1)(:3306)?$`)

// isOfOtherServer reports whether two backups state different clusters, hosts, products or names of their logs.
func (b *Backup) isOfOtherServer(other *Backup) bool {
	if b.head.Host != other.head.Host && !localHost.MatchString(b.head.Host) && !localHost.MatchString(other.head.Host) {
		return true
	}
	if b.Server != "" && other.Server != "" && strings.Contains(b.Server, "MariaDB") != strings.Contains(other.Server, "MariaDB") {
		return true
	}
	if b.Position.File != "" && other.Position.File != "" && logs.SeriesOf(b.Position.File) != logs.SeriesOf(other.Position.File) {
		return true
	}
	return kinshipByUUID(b, other) == differentServers
}

// contradicts reports whether a backup cannot be a later one of the same server than another, unless the logs were reset.
func (b *Backup) contradicts(other *Backup) bool {
	if b.isOfOtherServer(other) {
		return true
	}
	if b.Position.File == "" || other.Position.File == "" {
		return false
	}

	order, _ := b.offset().Compare(other.offset())
	isLater := b.HasTime && other.HasTime && b.Time.Since(other.Time) > b.longestRun()
	return isLater && order < 0
}

// areTwins reports whether two backups look like those of the jobs of two servers.
func areTwins(a, b *Backup) bool {
	if a.isPartial() || b.isPartial() {
		return false
	}

	if !haveSameForm(a, b) {
		// One server often has two kinds of backups. Their positions then are in logs of the same name.
		havePositions := a.Position.File != "" && b.Position.File != ""
		haveOwnFolders := a.hasOwnFolder(b) && b.hasOwnFolder(a)
		areNumbered := areNumberedApart(a, b) && a.label().isDated == b.label().isDated
		return areNumbered || haveOwnFolders && !havePositions && shareHours(a, b)
	}

	if areNamedApart(a, b) {
		return true
	}
	if !a.label().isDated || !b.label().isDated {
		return false
	}
	if a.Series.isJob() && b.Series.isJob() {
		return a.hasOwnWord(b) || b.hasOwnWord(a)
	}
	return a.hasOwnFolder(b) || b.hasOwnFolder(a)
}

// haveSameForm reports whether the same command may have made two backups.
func haveSameForm(a, b *Backup) bool {
	if a.Entry.Kind != b.Entry.Kind || a.IsDir != b.IsDir && a.Kind == Dump {
		return false
	}
	if a.Kind != Dump || !a.IsGood() || !b.IsGood() {
		return true
	}
	if a.IsOfWholeServer() != b.IsOfWholeServer() {
		return false
	}

	shared := 0
	for name := range a.tables() {
		if _, has := b.tables()[name]; has {
			shared++
		}
	}
	return a.IsOfWholeServer() || 2*shared > max(len(a.tables()), len(b.tables()))
}

// isPartial reports whether a dump was made with --no-data, --no-create-info or --where.
func (b *Backup) isPartial() bool { return b.IsHalf() || b.IsFiltered() }

// shareHours reports whether two backups were made at about the same time of day, as the nightly jobs of one site are.
func shareHours(a, b *Backup) bool {
	const spread = 4 * time.Hour
	return a.Time.IsZero() || b.Time.IsZero() || hoursApart(a, b) <= spread
}

// hoursApart compares the times of day of two backups.
func hoursApart(a, b *Backup) time.Duration {
	apart := a.since(b).Abs() % day
	return min(apart, day-apart)
}

// kinshipByRows compares the first rows of the tables that two dumps have in common. Those seldom change, so they are the same on one
// server, but on its clones too.
func kinshipByRows(a, b *Backup) kinship {
	if a.Summary == nil || b.Summary == nil {
		return unknownServers
	}
	if a.IsFiltered() || b.IsFiltered() || a.Summary.Program != b.Summary.Program { // the same rows would then differ
		return unknownServers
	}

	compared, alike := 0, 0
	for name, rows := range a.Summary.Samples {
		if others := b.Summary.Samples[name]; len(others) > 0 {
			compared++
			if slices.ContainsFunc(rows, func(row uint32) bool { return slices.Contains(others, row) }) {
				alike++
			}
		}
	}

	switch {
	case compared == 0:
		return unknownServers
	case 2*alike > compared:
		return sameServer
	}
	return differentServers
}

// resembles reports whether nothing in the contents of two backups suggests two servers.
func (b *Backup) resembles(other *Backup) bool {
	own, others := b.databases(), other.databases()
	areDisjoint := len(own) > 0 && len(others) > 0 && !slices.ContainsFunc(own, func(name string) bool { return slices.Contains(others, name) })
	if areDisjoint && (b.IsOfWholeServer() || other.IsOfWholeServer() || areNamedApart(b, other)) {
		return false
	}
	return kinshipByRows(b, other) != differentServers
}
