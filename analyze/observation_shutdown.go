package analyze

import "github.com/lastwrite/lastwrite/internal/diagnosis/startlog"

// WasStoppedCleanly reports whether the log shows that the last run that served was shut down, and that all later starts failed.
func (o *Observation) WasStoppedCleanly() bool {
	served := o.history.Served()
	return served != nil && served.State == startlog.Stopped && len(o.history.FailedStarts()) == len(o.history.Attempts)-1
}
