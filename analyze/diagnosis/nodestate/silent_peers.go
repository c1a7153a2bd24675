package nodestate

import (
	"github.com/lastwrite/lastwrite/analyze/diagnosis/catalogue"
	"github.com/lastwrite/lastwrite/analyze/diagnosis/startlog"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// causeOfSilentPeers explains a start that only warned that no peer answered, as searchd does before it runs on
// without its cluster. It returns nil for any other start. A peer that started at about the same time had no cluster yet.
func (c *cluster) causeOfSilentPeers(e *Evidence, a *startlog.Attempt) *Cause {
	warning := lists.First(a.Unusual, func(q startlog.Quote) bool { return q.Answer != nil && q.Answer.Stages == catalogue.Connecting })
	switch at := warning.Time; {
	case warning.Answer == nil:
		return nil
	case !c.hadPeersUp(e, at), !at.IsZero() && !c.hadPeersUp(e, at.Add(-clockSlack)):
		return noCluster(e)
	case len(c.serving) > 0:
		return c.causeOfWait(e, a)
	}
	return nil
}
