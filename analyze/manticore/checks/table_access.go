package checks

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/internal/check"
	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/manticore/ondisk"
	"github.com/lastwrite/lastwrite/analyze/manticore/state"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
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
		if need := lists.First(serverNeeds, func(n serverNeed) bool { return n.pattern.MatchString(message) }); need.pattern != nil {
			found = append(found, need.problem(m, name, message))
		} else if message != "" && denied == "" && !m.TookSST() {
			p := check.New("LWM017", h.Name, h.File(h.Journal.File, message), "At its last start, searchd logged: %s.", message)
			found = append(found, p.With(check.Demoted|state.ReplacedByTransfer).LossUnknown(fmt.Sprintf("the last start of %s did not load table %s", h.Name, name)))
		}
	}
	return found
}

// A serverNeed is a cause of a refused table that is in the installed programs. No transfer of the table removes it.
type serverNeed struct {
	pattern    *regexp.Regexp
	cause, fix string
}

// The messages are those of src/columnarlib.cpp, src/knnlib.cpp, src/sphinx.cpp PreallocKNN and src/sphinxrt.cpp LoadMetaJson.
var serverNeeds = []serverNeed{
	{
		regexp.MustCompile(`(?i)(columnar|knn|secondary|secondary index|embeddings) library`), "a library is missing or has the wrong version",
		"Install the package manticore-columnar-lib that matches the installed searchd",
	},
	{
		regexp.MustCompile(`is v\.\d+, binary is v\.\d+|Unable to load (KNN|columnar|secondary)`), "another release wrote its files",
		"Install the release of searchd and of manticore-columnar-lib that last served the table",
	},
}

func (n serverNeed) problem(m *state.Member, table, message string) check.Problem {
	h := m.Host
	p := check.New("LWM017", h.Name, h.File(h.Journal.File, message), "At its last start, searchd logged: %s.", message)
	p.Lead = fmt.Sprintf("The server on %s did not load table %s: %s.", h.Name, table, n.cause)
	p = p.With(check.Demoted | check.OutsideData)
	if h.Node.Observed.Running || h.OnHost().Remote() { // the steps leave a server that serves alone, and a pod has no packages
		p.Remedy = n.fix + "."
	}
	if !h.OnHost().Remote() {
		why := "searchd would start without the table, and take it out of the cluster"
		p = p.FixedBy(do.Run{Text: analyze.Task(n.fix), Why: why}.With(step.Edits).On(nil))
	}

	// The replay skips the records of a table that is not loaded, and the server may then delete their binlog.
	if h.StartedAfterCrash() {
		return p.LossUnknown(fmt.Sprintf("the last start of %s followed a crash, and did not load table %s", h.Name, table))
	}
	return p.Harmless("the files of the table are intact")
}

func checkLoggedCorruption(k *state.Ranking, m *state.Member) check.Problems {
	return check.LoggedCorruption(m.Host.Node, lists.Map(k.Members, func(o *state.Member) *analyze.Node { return o.Host.Node }))
}

// HasLoggedDamage reports whether the server has logged corruption, or has not loaded a table that it still lacks.
func HasLoggedDamage(m *state.Member) bool {
	return m.Host.Node.HasLoggedCorruption() || slices.ContainsFunc(m.Problems, func(p check.Problem) bool { return p.ID == "LWM017" })
}
