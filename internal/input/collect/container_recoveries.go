package collect

import (
	"time"

	"github.com/lastwrite/lastwrite/analyze/diagnosis/nodestate"
	"github.com/lastwrite/lastwrite/internal/input/hostfacts"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// Recoveries are what runs of recover.sh have left on the host of a container.
type Recoveries struct {
	Records []nodestate.Record     `json:"records"`
	Times   *nodestate.EngineTimes `json:"times"`   // nil without records
	Unknown []string               `json:"unknown"` // the records that could not be read
}

// readRecoveries reads those that are about the container's mounts.
func (c container) readRecoveries(host hostfacts.Machine, mounts []containerMount, now time.Time) Recoveries {
	records, unknown := host.ContainerRecords(lists.Map(mounts, func(m containerMount) string { return m.Source }))
	if len(records) == 0 {
		return Recoveries{Unknown: unknown}
	}

	times := &nodestate.EngineTimes{Read: now.UTC().Truncate(time.Second)}
	if started, err := time.Parse(time.RFC3339Nano, c.State.StartedAt); err == nil {
		times.Started = started.UTC().Truncate(time.Second)
	}
	return Recoveries{Records: records, Times: times, Unknown: unknown}
}

func (r *Recoveries) addTo(facts *nodestate.Facts) {
	facts.Records, facts.EngineTimes = r.Records, r.Times
	facts.Unknown = append(facts.Unknown, r.Unknown...)
}
