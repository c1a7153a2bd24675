package wesql

import (
	"path"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/lists"
	"github.com/lastwrite/lastwrite/parse/serverlog"
)

// Traces implements analyze.TracedReading. A clean shutdown clears the in-use flag of the consensus log.
func (r *reading) Traces() analyze.Traces {
	m := r.m
	if m.Layout != layoutServer {
		return analyze.Traces{}
	}
	logs := lists.Where(m.Below("."), func(name string) bool { return serverlog.Named(path.Base(name)) })
	return analyze.Traces{Logs: logs, LooksRunning: m.log.InUse}
}
