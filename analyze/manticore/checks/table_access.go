package checks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// DeniedTable returns a table that the server's last run was not permitted to open, and has therefore removed from
// this cluster; "" if there is none. The node still becomes primary, and no state transfer brings the table back
// (measured with 29.2.2).
func DeniedTable(p *ondisk.Part) (name string) {
	removed := map[string]bool{}
	isDenied := p.Host.LastRunLogged(func(line string) bool { // newest first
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
func checkTableAccess(_ *state.Ranking, m *state.Member) check.Problems {
	h, table := m.Host, DeniedTable(m.Part)
	if table == "" {
		return nil
	}
	p := check.New("LWM017", h.Name, h.File(h.Journal.File, "Permission denied - NOT SERVING"),
		"At its last start, searchd had no permission to open table %s, and removed it from the cluster on this node.", table)
	p.Lead = fmt.Sprintf("The server on %s had no permission to open table %s.", h.Name, table)
	p.Remedy = "Make the user of searchd the owner of the data directory and all files in it."
	p.OnlyBlocksStart = true
	return check.Problems{p.With(state.UnservedTable | state.ReplacedByTransfer)}
}

// checkRefusedTables reports tables that the last start did not serve, for a reason that the files do not show.
func checkRefusedTables(_ *state.Ranking, m *state.Member) (found check.Problems) {
	h := m.Host
	denied := DeniedTable(m.Part)
	for _, name := range h.TablesWhere(TablesToCheck(m), func(t *ondisk.Table) bool { return t.Refused == "" }) {
		message := h.Refusal(name)
		if message != "" && denied == "" && !m.TookSST() {
			p := check.New("LWM017", h.Name, h.File(h.Journal.File, message), "At its last start, searchd logged: %s.", message)
			found = append(found, p.With(check.Demoted|state.ReplacedByTransfer).LossUnknown(fmt.Sprintf("the last start of %s did not load table %s", h.Name, name)))
		}
	}
	return found
}

func checkLoggedCorruption(k *state.Ranking, m *state.Member) check.Problems {
	return check.LoggedCorruption(m.Host.Node, lists.Map(k.Members, func(o *state.Member) *analyze.Node { return o.Host.Node }))
}

// HasLoggedDamage reports whether the server has logged corruption, or has not loaded a table that it still lacks.
func HasLoggedDamage(m *state.Member) bool {
	return m.Host.Node.HasLoggedCorruption() || slices.ContainsFunc(m.Problems, func(p check.Problem) bool { return p.ID == "LWM017" })
}
