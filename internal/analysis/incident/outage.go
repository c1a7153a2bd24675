package incident

import (
	"path"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/kit/wallclock"
)

// An outage is how a node went down, with its line for the timeline.
type outage struct {
	analyze.Outage
	event, moment string // as in analyze.Moment; "" for no line
	at            wallclock.Time
}

// timedOutage stores the time as the node's log has it. Reports of earlier releases do so too.
func timedOutage(kind analyze.OutageKind, at wallclock.Time, text, event, moment string) outage {
	if at.Reading.Year() == 0 {
		return outage{Outage: analyze.Outage{Kind: kind, Text: text}}
	}
	return outage{analyze.Outage{Kind: kind, Time: at.Reading.UTC().Format(time.RFC3339), Text: text}, event, moment, at}
}

// line returns the outage for the timeline.
func (o outage) line() analyze.Moment {
	return analyze.Moment{Node: o.Node, Event: o.event, Text: o.moment}.At(o.at)
}

// isToldBy reports whether the family's timeline has the outage already.
func (o outage) isToldBy(m analyze.Moment) bool {
	const shutdownTime = time.Minute // between the first and the last line of one shutdown or crash
	at, _ := time.Parse(time.RFC3339, o.line().Time)
	told, _ := time.Parse(time.RFC3339, m.Time)
	return (m.Event == o.event || m.Event == "died") && told.Sub(at).Abs() <= shutdownTime
}

// timeOf returns the time of an outage in a report, zero if it has none.
func timeOf(nodes []*analyze.Node, o analyze.Outage) wallclock.Time {
	reading, err := time.Parse(time.RFC3339, o.Time)
	if err != nil {
		return wallclock.Time{}
	}
	if n := lists.First(nodes, func(n *analyze.Node) bool { return n.Name == o.Node }); n != nil {
		return n.Observed.RunTime(reading)
	}
	return wallclock.Time{Reading: reading}
}

// outageOf returns what the evidence proves of the end of a node's service. moments are its own.
func outageOf(n *analyze.Node, lastWrite time.Time, moments []analyze.Moment) (o outage) {
	seen, zone := &n.Observed, n.Observed.RunZone()
	switch last := seen.Last; {
	case seen.IsUp(), seen.IsAuxiliary && seen.Running: // an arbitrator runs, but is never up as a data node
		o.Kind, o.Text = analyze.OutageNone, "still ran"+prose.If(seen.State() == analyze.StateNoQuorum, " without quorum")
	case last != nil && !last.WasUp && !last.Start.IsZero():
		o = outageBeforeStart(last, zone)
		o.Text += prose.Either(seen.Running && last.State == analyze.StateStarting, ", and hung in a start", ", and did not complete a start")
		o.Text += " at " + zone.At(last.Start).String()
	case last != nil && last.Served != nil && last.Served.Ending != analyze.OutageUnknown:
		o = loggedOutage(last.Served, zone)
	case wasRecoveredAfterCrash(n):
		o = unloggedOutage(seen, time.Time{}, moments)
	default:
		o = unloggedOutage(seen, lastWrite, moments)
	}
	o.Node = n.Name
	return o
}

// wasRecoveredAfterCrash reports whether InnoDB was closed after the crash of a Galera node, as by the --wsrep-recover of
// Pacemaker's agent. The times of the files are then those of that run.
func wasRecoveredAfterCrash(n *analyze.Node) bool {
	hasCrashed := n.Ending == analyze.EndingUnclean || n.Observed.State() == analyze.StateServing
	return n.System == "galera" && hasCrashed && !n.Live
}

// loggedOutage is that of a server which logged its end.
func loggedOutage(run *analyze.ServedRun, zone wallclock.Zone) outage {
	words := map[analyze.OutageKind][2]string{
		analyze.OutageShutdown: {"shut down", "was shut down"}, analyze.OutageCrash: {"crashed", "crashes"}, analyze.OutageLeft: {"left the cluster", "leaves the cluster"},
	}[run.Ending]
	if words[0] == "" { // a later release wrote the bundle
		words = [2]string{"went down", "goes down"}
	}
	return timedOutage(run.Ending, zone.At(run.Time), words[0]+" at "+zone.At(run.Time).String(), string(run.Ending), words[1])
}

// outageBeforeStart is that of a server which was started again in vain. That has changed the times of its files.
func outageBeforeStart(last *analyze.LastRun, zone wallclock.Zone) outage {
	switch run := last.Served; {
	case run == nil:
		return outage{Outage: analyze.Outage{Kind: analyze.OutageUnknown, Text: "went down at an unknown time"}}
	case run.Ending == analyze.OutageUnknown:
		return timedOutage(analyze.OutageCrash, zone.At(run.Time), "went down without a shutdown after "+zone.At(run.Time).String(), "crashed", "crashes after this time: no shutdown is logged")
	default:
		return loggedOutage(run, zone)
	}
}

// unloggedOutage is that of a server whose log, if there is one, shows no end. Only its host
// tells a killed server from one that still runs.
func unloggedOutage(seen *analyze.Observation, lastWrite time.Time, moments []analyze.Moment) outage {
	logShowsUp := seen.State() == analyze.StateServing || seen.State() == analyze.StateNoQuorum
	unclean := seen.LooksRunning || logShowsUp
	reading, sign := lastSignOfLife(seen, lastWrite, moments)
	at := seen.RunTime(reading)
	switch {
	case at.IsZero():
		return outage{Outage: analyze.Outage{Kind: analyze.OutageUnknown, Text: "left no record of " + prose.Either(unclean, "a shutdown", "the time of the outage")}}
	case unclean && seen.Stopped:
		return timedOutage(analyze.OutageCrash, at, "went down without a shutdown "+sign, "crashed", "crashes: no shutdown follows its last activity")
	case unclean:
		return timedOutage(analyze.OutageUnknown, at, "recorded no shutdown "+sign, "ended", "is last seen running: no shutdown is recorded after this")
	}
	return timedOutage(analyze.OutageUnknown, at, "went down "+sign, "", "")
}

// lastSignOfLife returns the latest time at which a server is known to have run, by the clock of its log, and the evidence for it.
func lastSignOfLife(seen *analyze.Observation, lastWrite time.Time, moments []analyze.Moment) (at time.Time, sign string) {
	consider := func(t time.Time, text string) {
		if !t.IsZero() && (at.IsZero() || t.After(at)) {
			at, sign = t, "(last "+text+")"
		}
	}
	zone := seen.RunZone()
	if !lastWrite.IsZero() {
		consider(lastWrite.Add(zone.Offset()), "write: "+wallclock.Instant(lastWrite).String())
	}
	if seen.Last != nil {
		consider(seen.Last.End, "log line: "+zone.At(seen.Last.End).String())
	}
	for _, m := range moments {
		if t, err := time.Parse(time.RFC3339, m.Time); err == nil && m.Event == "died" { // WeSQL's entries have times
			consider(t.Add(zone.Offset()), "log entry: "+wallclock.Instant(t).String())
		}
	}
	return at, sign
}

// downSince returns when the last node of a cluster went down, in UTC. It is zero if one still
// ran, or if the time or the zone of one is not known.
func downSince(nodes []*analyze.Node, outages []analyze.Outage) (last time.Time) {
	for _, o := range outages {
		at, isKnown := timeOf(nodes, o).UTC()
		if !isKnown {
			return time.Time{}
		}
		if at.After(last) {
			last = at
		}
	}
	return last
}

// LastWrite returns the latest modification time of the files below a data directory. Logs, and
// the files that an operator edits or renames during a recovery, do not count.
func LastWrite(files []source.ManifestFile, dataDir string) (last time.Time) {
	for _, f := range files {
		inside := dataDir == "." || strings.HasPrefix(f.Path, dataDir+"/")
		if inside && f.ModTime.After(last) && isWrittenByServer(f.Path) {
			last = f.ModTime
		}
	}
	return last
}

func isWrittenByServer(name string) bool {
	edited := []string{".err", ".log", ".cnf", ".conf", ".dat", ".json", ".yaml", ".bak", ".txt", ".sql"}
	return !strings.Contains(name, analyze.Aside) && !slices.Contains(edited, path.Ext(name))
}
