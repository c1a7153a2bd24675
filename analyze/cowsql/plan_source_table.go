package cowsql

import (
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/prose"
)

// table describes the sources for the report. A db.bin is listed where its log needs a repair.
func (server *singleServer) table() (rows []analyze.DataSource) {
	stamp := func(t time.Time) string { return prose.If(t.Unix() > 0, "%s", t.Format(time.RFC3339)) }
	for _, s := range server.sources {
		log := analyze.DataSource{Name: s.sourceName(), Modified: stamp(s.lastWritten()), Index: s.end(), Holds: s.Summary.LogHolds, Note: server.note(s)}
		if s.usesIntactState() {
			intact := analyze.DataSource{Name: log.Name + " at entry " + prose.Number(s.keptEnd), Index: s.keptEnd, Holds: s.Summary.Holds, Note: log.Note}
			rows = append(rows, analyze.DataSource{Name: log.Name, Modified: log.Modified, Note: analyze.SourceMalformed}, intact)
			continue
		}

		file := s.file(s.dumpName())
		isDamaged := !s.Load.starts() || s.Best == nil || s.Best.Lost > 0
		if file == nil || !isDamaged && !s.usesDump() && !s.hasBypassedDump() {
			rows = append(rows, log)
			continue
		}
		dump := analyze.DataSource{Name: path.Join(log.Name, s.dumpName()), Modified: stamp(s.modified(file)), Holds: s.Summary.DumpHolds, Note: "not used"}
		if !s.usesDump() {
			if s.hasBypassedDump() {
				dump.Note = prose.Either(s.isOnlyDumpIntact(), "intact", analyze.SourceDiffers)
			}
			rows = append(rows, log, dump)
			continue
		}
		combined := log
		combined.Name = "both combined"
		combined.Holds = s.Summary.Holds
		log.Note = prose.Either(s.isMalformed(), analyze.SourceMalformed, analyze.SourceIncomplete)
		log.Index = 0
		if s.Kept || slices.Equal(dump.Holds, combined.Holds) {
			dump.Note = combined.Note
			rows = append(rows, log, dump)
		} else {
			dump.Note = "fills the gap"
			rows = append(rows, log, dump, combined)
		}
	}
	return rows
}

func (s *source) usesDump() bool {
	fillsGap := s.Best != nil && s.Best.Dump != nil
	if fillsGap || len(s.drafts) == 0 {
		return fillsGap && !s.isServing()
	}
	first := &s.drafts[0]
	restoresDump := first.EmbedsDatabase && s.group.options.Database == nil && !s.usesIntactState()
	return restoresDump || s.rollsBack(first) && s.hasBypassedDump()
}

// usesIntactState reports whether the first draft restores an earlier state of the log.
func (s *source) usesIntactState() bool {
	return len(s.drafts) > 0 && s.drafts[0].EmbedsDatabase && s.group.options.Database == nil && s.group.restoresIntactState(s.member)
}

// hasBypassedDump reports whether the server has continued without writes that are in db.bin.
func (s *source) hasBypassedDump() bool {
	return s.Dump != nil && s.Dump.Since > 0 || s.RunsShort && s.group.hasDumpAtRisk()
}

func (server *singleServer) note(s *source) string {
	switch {
	case !s.isUsable():
		return prose.Either(s.hasWrites(), "not usable", "no data")
	case s.keepsMalformed():
		return analyze.SourceMalformed
	case s == server.best:
		return "best"
	case s.Summary.IsUnused && !server.best.Summary.IsUnused:
		return analyze.SourceUnused
	case server.best.supersedes(s):
		return "older"
	}
	return analyze.SourceDiffers
}
