package script

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/steps/step"
)

func TestYesDoesNotGiveUpTheOnlyCopyOfANode(t *testing.T) {
	const request = `called() { say "db${1# }"; }; yes=yes overwritten_nodes=2 in_place= stage= `
	for code, status := range map[string]int{
		"; await_backup '1 2'": 5, "in_place=db1; await_backup 2": 5, "in_place=db2; await_backup 2": 0, "; await_backup 1": 0,
	} {
		for _, place := range []string{"hosts", "pods"} {
			assert.Equal(t, status, statusOf(t, place, request+code), code)
		}
	}
}

func TestOnlyTheDonorIsRead(t *testing.T) {
	const members = `require_assumptions() { :; }; called() { :; }; surveyed_with() { echo 3; }; everyone='1 2 3' those='1 2'
reply() { printf 'wsrep_local_state_comment\t%s\nwsrep_local_index\t%s\n' "$1" "$2"; }
ask_member() { eval "reply \$member$1"; }; `
	for replies, want := range map[string]string{
		`member1='Synced 10' member2='Synced 9'`:        "2",
		`member1='Synced 1' member2='Synced 2'`:         "1",
		`member1='Synced 0' member2='Synced 1' those=2`: "",
		`member1='Donor 0' member2='Synced 1'`:          "1 2",
		`member1='Synced 0' member2='Synced none'`:      "1 2",
	} {
		assert.Zero(t, statusOf(t, "hosts", members+replies+`; keep_only_donor; [ "$those" = '`+want+`' ]`), replies)
	}
}

func TestEqualRowsOfAllNodesEndTheDoubt(t *testing.T) {
	const mocks = `called() { :; }; as_root() { sh -c "$2"; }; require_assumptions() { :; }; record_comparison() { :; }; require_yes() { :; }
read_rows() { :; }; surveyed_with() { say "$serving"; }; keep=. id=a base=1 equal_tables=t doubted_nodes='1 2' serving='1 2'; `
	for result, status := range map[string]int{":": 0, "differences=t": 1, "unfinished=t": 1, "serving=1": 1, "doubted_nodes=": 1} {
		assert.Equal(t, status, statusOf(t, "hosts", mocks+result+"; require_equal_rows; is_doubt_ended"), result)
	}
}

func TestWhichDoubtsAComparisonCanEnd(t *testing.T) {
	comparison := func(node string) analyze.Command {
		return analyze.Command{Node: node, Work: &analyze.Work{Sites: []analyze.Site{{Node: node}}}, Spec: step.Step{Traits: step.ComparesRows}}
	}

	for name, test := range map[string]struct {
		change func(*Recovery)
		canEnd bool
	}{
		"the zero UUID":  {func(*Recovery) {}, true},
		"a stopped node": {func(r *Recovery) { r.Plan.Commands = r.Plan.Commands[:1] }, false},
		"a counted loss": {func(r *Recovery) { r.Plan.Loses = []analyze.Loss{{Node: "b"}} }, false},
		"another error":  {func(r *Recovery) { r.Cluster.Findings[0].ID = "LWG185" }, false},
		"a condition":    {func(r *Recovery) { r.Plan.Basis = append(r.Plan.Basis, analyze.CommitsDurable.Of("").Assumed("if")) }, true},
		"a power cut":    {func(r *Recovery) { r.Plan.Basis = append(r.Plan.Basis, analyze.CommitsDurable.Of("a").Unknown("why")) }, false},
	} {
		r := &Recovery{Plan: &analyze.Plan{}, Cluster: &analyze.Cluster{Findings: []analyze.Finding{{ID: zeroUUIDFinding, Severity: analyze.Error}}}}
		r.Plan.Commands = []analyze.Command{comparison("a"), comparison("b")}
		r.Plan.Fates = []analyze.NodeFate{{Node: "a", Fate: analyze.FateKept}, {Node: "b", Fate: analyze.FateEmptied}}
		r.Plan.Basis = analyze.Basis{analyze.FilesComplete.Of("a").Unknown("why")}

		test.change(r)
		assert.Equal(t, test.canEnd, r.onlyDoubtsRows(), name)
	}
}
