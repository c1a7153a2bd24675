package checks

import (
	"slices"

	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/analyze/steps/shell"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// CheckRecoveryScript reports a wsrep_on that the server accepts, and that the script of its unit does not recognize.
// That script then recovers no position, and succeeds (MariaDB/server scripts/galera_recovery.sh).
func CheckRecoveryScript(_ *state.Comparison, m *state.Model) check.Problems {
	if !m.Layout.HidesWsrepOn || !mayRunRecoveryScript(m) {
		return nil
	}

	at := m.Layout.Server.WsrepOn.At
	cause := prose.Either(slices.Contains(m.Layout.Options, at.File),
		"The server accepts wsrep_on as it is written, but galera_recovery does not",
		"wsrep_on is an argument of the server, which galera_recovery does not get")
	p := check.New("LWG208", m.Name(), m.At(at, "wsrep_on"),
		"%s, so the unit recovers no position after a crash. If the nodes then start by themselves, they can serve with different rows. "+
			"Write exactly wsrep_on=ON in the option file; that needs no restart.", cause).With(check.OutsideData).EndangersRestart(writeWsrepOn)

	// The next power cut would bring the outage back. No start depends on the edit, so only one that needs no person is a step.
	h := m.Host()
	if file := optionFileOn(m, h, at); file != "" && m.Layout.Server.WsrepOn.V {
		code := shell.Cmd("sed -i"+recovery.Aside+" -E "+recovery.Quote(anyWsrepOn), recovery.Quote(file))
		p.Fix = []recovery.Action{do.Run{
			Code: code, Makes: file, Results: []recovery.Guard{recovery.HasText(file, "wsrep_on=ON")},
			Title: "write wsrep_on=ON", Why: "write wsrep_on=ON. As it is, the unit recovers no position after a crash",
		}.With(step.Edits).On(h)}
	}
	return check.Problems{p}
}

const (
	writeWsrepOn = "Write exactly wsrep_on=ON in the option file."

	// anyWsrepOn is the command of sed that replaces each spelling of the option.
	anyWsrepOn = `s/^[[:space:]]*(loose[-_])?(enable[-_])?wsrep[-_]on[[:space:]]*([=#].*)?$/wsrep_on=ON/I`
)

// mayRunRecoveryScript reports whether the node's unit runs galera_recovery. A copy without the unit may be of such a host.
func mayRunRecoveryScript(m *state.Model) bool {
	if m.Node.Product != ondisk.MariaDB || !m.Host().UsesSystemd() {
		return false
	}
	return m.UnitState() == "" || m.Node.Observed.Facts.Manager.RunsRecoveryScript
}
