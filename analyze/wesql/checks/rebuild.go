package checks

import (
	"fmt"
	"path"

	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/wesql/ondisk"
	"github.com/lastwrite/lastwrite/analyze/wesql/state"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// checkSelfRebuild reports a directory that a start would replace from the object store.
func checkSelfRebuild(_ *state.Membership, m *ondisk.Model) check.Problems {
	if !m.RebuildsItself() {
		return nil
	}
	evidence, lost := m.File(m.In("mysql"), "missing"), ""
	if d := m.Node.Start.Discards; d != nil {
		lost = fmt.Sprintf(" Entries %s to %s, which are not in the archive, would be lost.", prose.Number(d.From), prose.Number(d.To))
	}
	p := check.New("LWW045", m.Name, evidence,
		"The mysql directory is missing. The server treats the node as new: it replaces the log with the archived one and then fails.%s", lost)
	return check.Problems{p.With(check.BlocksStart).Because("its mysql directory is missing")}
}

// checkInterruptedRebuild reports the leftovers of a rebuild from the object store.
func checkInterruptedRebuild(_ *state.Membership, m *ondisk.Model) (found check.Problems) {
	if name := m.In("#status_snapshot_recovery"); m.Sizes[name] > 0 {
		if b, err := m.Read(name, 64); err == nil && len(b) > 0 && b[0] == '1' {
			found = append(found, check.New("LWW046", m.Name, m.File(name, "stage 1"),
				"A rebuild from the object store was interrupted. The next start repeats it and replaces the contents of the directory."))
		}
	}
	if name := lists.First(m.Below(m.In("recovery_tmp/binlog")), func(name string) bool { return path.Ext(name) == ".slice" }); name != "" {
		found = append(found, check.New("LWW046", m.Name, m.File(name, "left over"),
			"A rebuild from the object store was interrupted while fetching the archived log."))
	}
	return found
}
