package backups

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/internal/logs"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// assignLogs gives the logs of each directory to the series whose paths have most words in common with it. Servers often name their logs alike.
func (f *Folder) assignLogs() map[*Series][]*logs.Log {
	assigned := map[*Series][]*logs.Log{}
	owners := map[string][]*Series{}
	for _, l := range f.Logs {
		key := path.Join(l.Directory(), l.Series())
		if _, isKnown := owners[key]; !isKnown {
			owners[key] = f.nearestSeries(folderWords(l), l.Series())
		}
		for _, s := range owners[key] {
			assigned[s] = append(assigned[s], l)
		}
	}
	return assigned
}

func (f *Folder) nearestSeries(words []string, logName string) (nearest []*Series) {
	most := 0
	for _, s := range f.Series {
		shared := -1
		for _, b := range s.Backups {
			if logs.SeriesOf(b.Position.File) == logName {
				shared = max(shared, b.sharedWords(words))
			}
		}
		if shared > most {
			most = shared
			nearest = nil
		}
		if shared == most {
			nearest = append(nearest, s)
		}
	}
	return nearest
}

// sharedWords counts the words that the path of a backup has too.
func (b *Backup) sharedWords(words []string) int {
	own := strings.Fields(strings.TrimSuffix(b.job, ".sql"))
	return len(lists.Where(words, func(word string) bool { return slices.Contains(own, word) }))
}

// dropForeignGaps keeps a gap only if no other series follows the same logs to their end. They are then
// another server's logs, or they were purged up to a later backup.
func dropForeignGaps(binlogs map[*Series][]*logs.Log) {
	isFollowed := map[*logs.Log]bool{}
	for s, own := range binlogs {
		if p := s.Point; p != nil && p.Gap == nil && !p.Reached {
			for _, l := range own {
				isFollowed[l] = isFollowed[l] || l.Name == p.Backup.Position.File && !p.Backup.placement.isForeign[l]
			}
		}
	}
	for s, own := range binlogs {
		if s.Point != nil && slices.ContainsFunc(own, func(l *logs.Log) bool { return isFollowed[l] }) {
			s.Point.Gap = nil
		}

		// The runs of a server may have different names.
		if s.Point != nil && s.Point.Gap != nil && slices.ContainsFunc(s.Point.Gap.Restart, func(l *logs.Log) bool { return isFollowed[l] }) {
			s.Point.Gap = nil
		}
	}
}

// withdrawContestedLogs takes logs from a backup that only their first offset connects with them, if another server's backup fits them too.
func (f *Folder) withdrawContestedLogs(assigned map[*Series][]*logs.Log) {
	claimants := lists.Where(f.NewestFirst(), func(b *Backup) bool {
		p := b.placement
		return p.isOwn && !b.origin.isOfSource && (!p.start.IsArchived || slices.Contains(assigned[b.Series], p.start))
	})

	rivals := map[*Backup]*Backup{}
	for _, b := range lists.Where(claimants, func(b *Backup) bool { return b.placement.isUnproven && !f.isChosen(b) }) {
		rivals[b] = lists.First(claimants, func(other *Backup) bool {
			return other.Series != b.Series && !b.placement.isForeign[other.placement.start] && mayBeRivals(b, other)
		})
	}

	for b, rival := range rivals {
		if rival == nil {
			continue
		}
		p := &b.placement
		p.exclude(slices.Collect(maps.Keys(p.isForeign)))
		p.doubt = doubt{clause: fmt.Sprintf("%s states an offset that every log has, and %s fits the same logs", b.Name, rival.Name)}
	}
}

// mayBeRivals excludes a dump of the same rows that was made at another time of day, which is one by hand.
func mayBeRivals(a, b *Backup) bool {
	return areTwins(a, b) && (shareHours(a, b) || kinshipByRows(a, b) != sameServer)
}

// folderWords returns the words in the directories of a log that do not change from run to run.
func folderWords(l *logs.Log) []string { return jobWords(path.Dir(l.Place)) }
