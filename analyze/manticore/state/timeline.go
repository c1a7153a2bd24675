package state

import (
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// A told is a line of searchd.log, by its beginning, and what it tells.
type told struct{ line, event, text string }

var moments = []told{
	{"starting daemon version", "started", "starts"},
	{"shutdown complete", "stopped", "was shut down"},
	{"WARNING: remote version check failed", "failed", "finds no other node and does not join the cluster"},
	{"WARNING: no nodes found, created new cluster", "bootstrapped", "bootstraps the cluster"},
	{ondisk.RequestsSST, "joined", "requests an SST"},
	{"FATAL: binlog", "failed", "fails to start: its binlog is damaged"},
}

// Timeline is what the logs of all members tell, oldest first, if it is more
// than starts and stops.
func (g *Group) Timeline() []analyze.Moment {
	out := []analyze.Moment{}
	for _, m := range g.Members {
		recent := lists.Where(g.UnexplainedOverwrites(m), func(o ondisk.Overwrite) bool {
			return o.IsLogged() && m.isRecent(o) && g.OutlastingFounder(m, o) == nil
		})
		for _, l := range ondisk.Each(m.Host.Files, func(f *ondisk.File) *manticore.ServerLog { return f.Journal }) {
			for _, x := range l.Lines {
				kind := lists.First(moments, func(k told) bool { return strings.HasPrefix(x.Text, k.line) })
				if slices.ContainsFunc(recent, func(o ondisk.Overwrite) bool { return o.Line == x }) {
					kind = told{event: "lost", text: "is overwritten with data that may be older"}
				}

				at, err := time.Parse(ondisk.LogTime, x.Time)
				if kind.event == "" || err != nil {
					continue
				}
				moment := analyze.Moment{Node: m.NodeName(), Event: kind.event, Text: kind.text, Evidence: m.Host.At(x.Span, x.Text)}
				out = append(out, moment.At(m.Host.InZone(at)))
			}
		}
	}
	if !slices.ContainsFunc(out, func(x analyze.Moment) bool { return x.Event == "failed" || x.Event == "lost" }) {
		return []analyze.Moment{}
	}
	return out
}
