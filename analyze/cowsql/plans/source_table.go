package plans

import (
	"path"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Table describes the sources for the report. A db.bin is listed where its log needs a repair.
func (server *singleServer) Table() (rows []analyze.DataSource) {
	stamp := func(t time.Time) string { return prose.If(t.Unix() > 0, "%s", t.Format(time.RFC3339)) }
	for _, s := range server.Sources {
		log := analyze.DataSource{Name: s.SourceName(), Modified: stamp(s.LastWritten()), Index: s.end(), Holds: s.Summary.LogHolds, Note: server.note(s)}
		if s.usesIntactState() {
			intact := analyze.DataSource{Name: log.Name + " at entry " + prose.Number(s.keptEnd), Index: s.keptEnd, Holds: s.Summary.Holds, Note: log.Note}
			rows = append(rows, analyze.DataSource{Name: log.Name, Modified: log.Modified, Note: analyze.SourceMalformed}, intact)
			continue
		}

		file := s.File(s.DumpName())
		isDamaged := !s.Load.Starts() || s.Best == nil || s.Best.Lost > 0
		if file == nil || !isDamaged && !s.usesDump() && !s.hasBypassedDump() {
			rows = append(rows, log)
			continue
		}
		dump := analyze.DataSource{Name: path.Join(log.Name, s.DumpName()), Modified: stamp(s.Modified(file)), Holds: s.Summary.DumpHolds, Note: "not used"}
		if !s.usesDump() {
			if s.hasBypassedDump() {
				dump.Note = prose.Either(s.IsOnlyDumpIntact(), "intact", analyze.SourceDiffers)
			}
			rows = append(rows, log, dump)
			continue
		}
		combined := log
		combined.Name = "both combined"
		combined.Holds = s.Summary.Holds
		log.Note = prose.Either(s.IsMalformed(), analyze.SourceMalformed, analyze.SourceIncomplete)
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

func (s *Source) usesDump() bool {
	fillsGap := s.Best != nil && s.Best.Dump != nil
	if fillsGap || len(s.drafts) == 0 {
		return fillsGap && !s.isServing()
	}
	first := &s.drafts[0]
	restoresDump := first.EmbedsDatabase && s.Group.Options.Database == nil && !s.usesIntactState()
	return restoresDump || s.rollsBack(first) && s.hasBypassedDump()
}

// usesIntactState reports whether the first draft restores an earlier state of the log.
func (s *Source) usesIntactState() bool {
	return len(s.drafts) > 0 && s.drafts[0].EmbedsDatabase && s.Group.Options.Database == nil && restoresIntactState(s.Group, s.Member)
}

// hasBypassedDump reports whether the server has continued without writes that are in db.bin.
func (s *Source) hasBypassedDump() bool {
	return s.Dump != nil && s.Dump.Since > 0 || s.RunsShort && s.Group.HasDumpAtRisk()
}

func (server *singleServer) note(s *Source) string {
	switch {
	case !s.isUsable():
		return prose.Either(s.HasWrites(), "not usable", "no data")
	case s.keepsMalformed():
		return analyze.SourceMalformed
	case s == server.Best:
		return "best"
	case s.Summary.IsUnused && !server.Best.Summary.IsUnused:
		return analyze.SourceUnused
	case server.Best.Supersedes(s):
		return "older"
	}
	return analyze.SourceDiffers
}
