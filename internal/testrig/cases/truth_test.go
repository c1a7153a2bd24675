package cases

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/fixtures"
	"github.com/lastwrite/lastwrite/kit/lists"
)

// A truth is the part of truth.json that is compared.
type truth struct {
	System      string
	SkipVerdict bool             `json:"skip_verdict"`
	MostRecent  value            `json:"most_recent"`
	BestDonor   value            `json:"best_donor"`
	ByCluster   map[string]value `json:"most_recent_by_cluster"`
	Nodes       map[string]value
	Checks      []check
}

// readTruth also reads expect.json, beside the families. It lists the cases whose damage hides the measured winner.
func readTruth(c fixtures.StoredCase) (want truth, err error) {
	exceptions, err := os.ReadFile(filepath.Join(c.Dir, "../../expect.json"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return want, err
	}

	err = json.Unmarshal(c.Truth, &want)
	want.SkipVerdict = want.SkipVerdict || value(exceptions).fields()[c.Name].at("skip_verdict").isSet()
	return want, err
}

func (res *result) expectNames(subject string, got, want []string) {
	res.expect(slices.Equal(got, want), "%s is %q, not %q", subject, want, got)
}

func compareVerdict(res *result, want truth) {
	clusters := res.document().at("clusters").items()
	if want.SkipVerdict || !res.expect(len(clusters) > 0, "a cluster") {
		return
	}

	for name, nodes := range want.ByCluster {
		found := lists.Where(clusters, func(c value) bool { return c.at("name").text() == name })
		if res.expect(len(found) == 1, "one cluster %s, not %d", name, len(found)) {
			res.expectNames("most_recent of "+name, found[0].at("verdict.most_recent").sortedTexts(), nodes.sortedTexts())
		}
	}
	if len(want.ByCluster) > 0 {
		return
	}

	largest := slices.MaxFunc(clusters, func(a, b value) int { return len(a.at("nodes").items()) - len(b.at("nodes").items()) })
	verdict, winners := largest.at("verdict"), want.MostRecent.sortedTexts()

	// Raft's servers only choose among the nodes that start. The best donor may need a repair first.
	if want.BestDonor != "" {
		isSteady := func(name string) bool { return !want.Nodes[name].at("nondeterministic").isSet() }
		res.expectNames("most_recent_startable", lists.Where(verdict.at("most_recent_startable").sortedTexts(), isSteady), lists.Where(winners, isSteady))
		if len(want.Nodes) == 1 {
			return
		}
		winners = want.BestDonor.sortedTexts()
	}

	recommended := verdict.at("recommended").text()
	if len(winners) == 0 {
		res.expect(verdict.at("decided") == "false" && recommended == "", "no decision, and no recommended node")
		return
	}
	res.expectNames("most_recent", verdict.at("most_recent").sortedTexts(), winners)
	res.expect(verdict.at("decided") == "true" && slices.Contains(winners, recommended), "a decision for one of %q, not %q", winners, recommended)
}

// A nodePair is a node of the report, and what the real server said about its files.
type nodePair struct {
	*result
	name, cluster      string
	reported, measured value
}

func (r *caseRun) compareNodes(res *result, want truth) {
	compare := map[string]func(nodePair){
		"cowsql": compareRaft, "dqlite": compareRaft, "galera": compareGalera, "manticore": compareManticore, "wesql": compareWeSQL,
	}[strings.TrimSuffix(want.System, "-synthetic")]
	require.NotNil(r, compare, "unknown system %q", want.System)

	for name, measured := range want.Nodes {
		if _, err := os.Stat(filepath.Join(r.dir, name)); err != nil { // the case leaves this member out
			continue
		}

		isReported := false
		for _, cluster := range res.document().at("clusters").items() {
			if node := selectItem(cluster.at("nodes").items(), "name="+name); node != "" {
				isReported = true
				compare(nodePair{res, name, cluster.at("name").text(), node, measured})
			}
		}
		res.expect(isReported || name == "garbd", "the report has node %s", name)
	}
}

// expectSame compares texts, because one side has some numbers as strings.
func (n nodePair) expectSame(path string, want value) {
	got := n.reported.at(path)
	n.expect(got.text() == want.text(), "%s of %s is %s, not %s", path, n.name, want, got)
}

func (n nodePair) expectStart(starts bool) {
	want := []string{"refuses", "crashes", "hangs"}
	if starts {
		want = []string{"clean", "discards"}
	}
	got := n.reported.at("start.outcome").text()
	n.expect(slices.Contains(want, got), "start.outcome of %s is one of %q, not %q", n.name, want, got)
}

func compareRaft(n nodePair) {
	m := n.measured
	switch {
	case m.at("nondeterministic").isSet():
		n.expect(n.reported.at("start.outcome").text() != "clean", "no clean start of %s, which crashes some of the time", n.name)
	case m.at("starts") == "true":
		n.expectStart(true)
		compareRaftState(n)
	case m.at("starts") != "false":
	case strings.HasPrefix(m.at("start_error").text(), "process killed"):
		n.expectSame("start.outcome", quoted("crashes"))
	default:
		n.expectStart(false)
		if message := m.at("start_error"); message.isSet() {
			n.expectSame("start.error", message)
		} else { // it hangs
			n.expectSame("start.error", quoted(""))
		}
	}
}

func compareRaftState(n nodePair) {
	m, facts := n.measured, n.reported.at("facts")
	hasLog := !m.at("last_index").isNull()
	if hasLog && !n.reported.at("start.discards").isSet() {
		n.expectSame("facts.last_term", m.at("last_term"))
		n.expectSame("facts.last_index", m.at("last_index"))
	}

	// The measuring start may have held an election.
	if term := facts.at("metadata.term"); hasLog && !m.at("current_term").isNull() && !term.isNull() {
		stored, _ := json.Number(term).Int64()
		current, _ := json.Number(m.at("current_term")).Int64()
		n.expect(stored == current || stored == current-1 || term == m.at("metadata_term"), "the term of %s is %d, not %d", n.name, current, stored)
	}

	servers := func(configuration value) []string {
		describe := func(s value) string {
			return s.at("id").text() + " " + s.at("address").text() + " " + s.at("role").text()
		}
		return slices.Sorted(slices.Values(lists.Map(configuration.at("servers").items(), describe)))
	}
	if got, want := facts.at("configuration"), m.at("latest_configuration"); got.isSet() && want.isSet() {
		n.expectNames("the configuration of "+n.name, servers(got), servers(want))
	}
}

func (n nodePair) expectSavedState(want value) {
	if want.isSet() {
		n.expectSame("facts.grastate.uuid", want.at("uuid"))
		n.expectSame("facts.grastate.seqno", want.at("seqno"))
	}
}

func compareGalera(n nodePair) {
	m := n.measured
	n.expectSavedState(m.at("grastate"))

	// An encrypted redo log needs its key. A server GTID may follow the position.
	if position := m.at("wsrep_recover.position"); m.at("wsrep_recover.rc") == "0" && position.isSet() && !m.at("encrypted_log").isSet() {
		want, _, _ := strings.Cut(position.text(), ",")
		got, _, _ := strings.Cut(n.reported.at("facts.recovered_position").text(), ",")
		n.expect(got == want, "the recovered position of %s is %s, not %s", n.name, want, got)
	}

	if cached := m.at("gcache_range_by_provider"); cached.isSet() {
		n.expectSame("facts.gcache.first", cached.at("0"))
		n.expectSame("facts.gcache.last", cached.at("1"))
	}

	if bootstraps := m.at("bootstraps_as_found"); !bootstraps.isNull() {
		n.expectStart(bootstraps.isSet())

		const unsafe = "It may not be safe to bootstrap"
		got, want := n.reported.at("start.error").text(), m.at("bootstrap_refusal").text()
		isQuoted := strings.Contains(got, unsafe) && strings.Contains(want, got)
		n.expect(isQuoted || !strings.Contains(want, unsafe), "start.error of %s is a part of %q, not %q", n.name, want, got)
	}
}

func compareWeSQL(n nodePair) {
	m := n.measured
	for _, source := range []string{"server_reports.last_log_", "server_default_no_crc_check.last_log_", "consensus_log.last_"} {
		if index := m.at(source + "index"); !index.isNull() {
			n.expectSame("facts.log.last_term", m.at(source+"term"))
			n.expectSame("facts.log.last_index", index)
			break
		}
	}
	if uuid := m.at("server_uuid"); uuid.isSet() {
		n.expectSame("facts.server_uuid", uuid)
	}

	switch {
	case m.at("server_reports").isSet():
		n.expectStart(true)
	case m.at("starts") == "false":
		n.expectStart(false)
		got, logged := n.reported.at("start.error"), append(m.at("start_error_log").items(), m.at("start_error"))
		isLogged := slices.ContainsFunc(logged, func(line value) bool { return strings.Contains(line.text(), got.text()) })
		n.expect(got.isSet() && isLogged, "start.error of %s is a part of %s, not %s", n.name, logged, got)
	}
}

func compareManticore(n nodePair) {
	m := n.measured
	n.expectSavedState(m.at("clusters").fields()[n.cluster].at("grastate_file"))

	for name, table := range m.at("tables_after_real_start").fields() {
		if path := "facts.tables[name=" + name + "].tid"; n.reported.at(path) != "" && !table.at("tid").isNull() {
			n.expectSame(path, table.at("tid"))
		}
	}
	if m.at("starts") == "false" {
		n.expectStart(false)
	}
}
