package checks

import (
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
)

// cloneInProgress exists until the clone plugin has written all files. A server does not start on a directory that has it
// (mysql/mysql-server storage/innobase/clone/clone0api.cc clone_init).
const cloneInProgress = "#clone/#status_in_progress"

// checkUnfinishedClone reports the target of a CLONE statement that did not end.
func checkUnfinishedClone(_ *state.Membership, m *ondisk.Model) check.Problems {
	if !m.HasFile(cloneInProgress) {
		return nil
	}

	p := check.New("LWW060", m.Name, m.File(m.In(cloneInProgress), "present"),
		"The CLONE statement that wrote this directory did not end, so its files are incomplete. Clone the server again.")
	return check.Problems{p.With(check.BlocksStart).Refuses("Incomplete cloned data directory").LossUnknown("the clone " + m.Name + " is incomplete")}
}
