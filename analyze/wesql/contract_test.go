package wesql_test

import (
	"testing"
	"testing/fstest"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/analyzetest"
	"github.com/lastwrite/lastwrite/analyze/internal/plan/plantest"
	"github.com/lastwrite/lastwrite/analyze/wesql"
)

func TestEffectContract(t *testing.T) {
	system := wesql.System{}
	of := func(dirs analyzetest.Nodes, lost ...string) plantest.Case {
		return plantest.Read(t, system, dirs, analyze.Options{Lost: lost})
	}
	logger := func(n int) fstest.MapFS { return build(n, filled(n, 18), "raft_replication_log_type_node=ON") }
	store, all := archive(filled(1, 20), 5, 8, 13), of(three(build(2, filled(2, 20))))
	plain := fstest.MapFS{}
	for _, name := range []string{"ibdata1", "mysql.ibd", "mysql/general_log.CSV"} {
		put(plain, name, tablespace(0, 4, 4))
	}
	put(plain, "ib_logfile0", "")
	plantest.AssertContract(t, plantest.Family{System: system, AddCheck: wesql.AddCheck, Equals: all, Cases: map[string]plantest.Case{
		"restart":           all,
		"single-member":     of(analyzetest.Nodes{"n1": build(1, filled(1, 20))}, "10.0.0.2:13306", "10.0.0.3:13306"),
		"rebuild":           of(analyzetest.Nodes{"l2": logger(2), "l3": logger(3), "store": store}, "10.0.0.1:13306"),
		"rebuild-unchecked": of(analyzetest.Nodes{"l2": logger(2), "l3": logger(3)}, "10.0.0.1:13306"),
		"rebuild-alone":     of(analyzetest.Nodes{"l2": logger(2), "store": store}, "10.0.0.1:13306", "10.0.0.3:13306"),
		"standalone":        of(analyzetest.Nodes{"n1": plain}),
	}})
}
