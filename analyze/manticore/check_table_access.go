package manticore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/lists"
)

// deniedTable returns a table that the server's last run was not permitted to open, and has therefore removed from
// this cluster; "" if there is none. The node still becomes primary, and no state transfer brings the table back
// (measured with 29.2.2).
func (p *part) deniedTable() (name string) {
	removed := map[string]bool{}
	isDenied := p.Host.lastRunLogged(func(line string) bool { // newest first
		_, rest, _ := strings.Cut(line, "table '")
		name, rest, _ = strings.Cut(rest, "'")
		removed[name] = removed[name] || rest == ", removed from cluster '"+p.Name+"'"
		return removed[name] && strings.HasSuffix(rest, "Permission denied - NOT SERVING")
	})
	if !isDenied {
		return ""
	}
	return name
}

// checkTableAccess reports a replicated table that searchd could not open.
func checkTableAccess(_ *ranking, m *member) check.Problems {
	h, table := m.Host, m.deniedTable()
	if table == "" {
		return nil
	}
	p := check.New("LWM017", h.Name, h.file(h.Journal.File, "Permission denied - NOT SERVING"),
		"At its last start, searchd had no permission to open table %s, and removed it from the cluster on this node.", table)
	p.Lead = fmt.Sprintf("The server on %s had no permission to open table %s.", h.Name, table)
	p.Remedy = "Make the user of searchd the owner of the data directory and all files in it."
	p.OnlyBlocksStart = true
	return check.Problems{p.With(unservedTable | replacedByTransfer)}
}

// checkRefusedTables reports tables that the last start did not serve, for a reason that the files do not show.
func checkRefusedTables(_ *ranking, m *member) (found check.Problems) {
	h := m.Host
	denied := m.deniedTable()
	for _, name := range h.tablesWhere(m.tablesToCheck(), func(t *table) bool { return t.Refused == "" }) {
		message := h.refusal(name)
		if message != "" && denied == "" && !m.tookSST() {
			p := check.New("LWM017", h.Name, h.file(h.Journal.File, message), "At its last start, searchd logged: %s.", message)
			found = append(found, p.With(check.Demoted|replacedByTransfer).LossUnknown(fmt.Sprintf("the last start of %s did not load table %s", h.Name, name)))
		}
	}
	return found
}

func checkLoggedCorruption(k *ranking, m *member) check.Problems {
	return check.LoggedCorruption(m.Host.Node, lists.Map(k.members, func(o *member) *analyze.Node { return o.Host.Node }))
}

// hasLoggedDamage reports whether the server has logged corruption, or has not loaded a table that it still lacks.
func (m *member) hasLoggedDamage() bool {
	return m.Host.Node.HasLoggedCorruption() || slices.ContainsFunc(m.Problems, func(p check.Problem) bool { return p.ID == "LWM017" })
}
