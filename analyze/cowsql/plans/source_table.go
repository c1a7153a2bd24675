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
	if best := server.Best; best.Group.GivenObjects != nil {
		rows = append(rows, analyze.DataSource{Name: best.Group.Options.Database.Name, Holds: best.CountObjects(best.Group.GivenObjects), Note: "best"})
	}

	for _, s := range server.Sources {
		log := analyze.DataSource{Name: s.SourceName(), Modified: stamp(s.LastWritten()), Index: s.end(), Holds: s.Summary.LogHolds, Note: server.note(s)}
		if s.found != nil {
			rows = append(rows, s.foundRows(log)...)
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
	if s.found != nil {
		return false
	}
	fillsGap := s.Best != nil && s.Best.Dump != nil
	if fillsGap || len(s.drafts) == 0 {
		return fillsGap && !s.isServing()
	}
	first := &s.drafts[0]
	restoresDump := first.EmbedsDatabase && s.Group.Options.Database == nil
	return restoresDump || s.rollsBack(first) && s.hasBypassedDump()
}

// foundRows lists the log as it is, and then the states that the search has made. log has the note of the source.
func (s *Source) foundRows(log analyze.DataSource) []analyze.DataSource {
	own := analyze.DataSource{Name: log.Name, Modified: log.Modified, Holds: log.Holds, Note: analyze.SourceIncomplete}
	if s.IsMalformed() {
		own.Holds, own.Note = nil, analyze.SourceMalformed
	}
	rows := []analyze.DataSource{own}
	if file := s.File(s.DumpName()); file != nil && len(s.Summary.DumpHolds) > 0 {
		rows = append(rows, analyze.DataSource{Name: path.Join(log.Name, s.DumpName()), Modified: stamp(s.Modified(file)), Holds: s.Summary.DumpHolds, Note: "older"})
	}

	for i, found := range s.Summary.Found {
		row := analyze.DataSource{Name: prose.Either(found.IsOnOwnLog, "snapshot", found.Base) + " + entries", Index: found.End, Holds: found.Holds}
		switch {
		case found.IsOnOwnLog && found.IsProven && !found.IsBeforeStart:
			row.Name = log.Name + " at entry " + prose.Number(found.End)
		case found.Base == "":
			row.Name = "all readable entries"
		case found.Entries == 0:
			row.Name = found.Base
		}
		if row.Note = prose.Either(found.IsProven, "proven", prose.Either(found.IsRebuilt, "rebuilt", "intact")); i == 0 {
			row.Note = log.Note
		}
		rows = append(rows, row)
	}
	return rows
}

func stamp(t time.Time) string { return prose.If(t.Unix() > 0, "%s", t.Format(time.RFC3339)) }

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
	case s == server.Best && s.Group.GivenObjects != nil:
		return "replaced"
	case s == server.Best:
		return "best"
	case s.Summary.IsUnused && !server.Best.Summary.IsUnused:
		return analyze.SourceUnused
	case server.Best.Supersedes(s):
		return "older"
	}
	return analyze.SourceDiffers
}
