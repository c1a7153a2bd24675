package checks

import (
	"fmt"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
)

// checkAriaLog reports a crashed node whose Aria tables cannot be recovered.
func checkAriaLog(g *state.Comparison, m *state.Model) check.Problems {
	file := m.Tables.AriaLog
	if file == "" || !m.HasDatabase() {
		return nil
	}
	return check.Problems{check.New("LWG094", m.Name(), fileEvidence(g, m, []string{file}, "no such file"),
		"The server crashed, and %s is missing. The server starts without it, and its Aria tables lack the changes that were only in this log. "+
			"Restore the file before the first start.", file).
		With(check.Demoted).
		Loses(analyze.Loss{Node: m.Name(), Text: fmt.Sprintf("the last changes to Aria tables on %s, unless %s is restored first", m.Name(), file)})}
}
