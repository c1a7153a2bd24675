package galera

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/galera/ondisk"
	"github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/parse"
	"github.com/lastwrite/lastwrite/parse/mysql/innodb"
)

func serverWithBadCoordinatorLog(t *testing.T) maker {
	return node(t, "db", 1, writes("w", 5)).with(neverJoined).with(func(m *state.Model) {
		m.Engine.Clean = true
		m.Sizes["t/a.frm"] = 900
		m.Obstacles = []ondisk.Obstacle{{Error: "Bad magic header in tc log", At: parse.Span{File: "tc.log"}, Without: []string{"tc.log"}}}
	})
}

func withObstacle(o ondisk.Obstacle) func(*state.Model) {
	return func(m *state.Model) { m.Obstacles = []ondisk.Obstacle{o} }
}

func TestASingleServerGetsTheFixOfItsFault(t *testing.T) {
	ariaLog := ondisk.Obstacle{Error: "refused", At: parse.Span{File: "aria_log_control"}, Without: []string{"aria_log_control"}}
	for name, test := range map[string]struct {
		change     func(*state.Model)
		command    string
		isLossless bool
	}{
		"tc.log":      {func(*state.Model) {}, "tc.log.before-recovery", true},
		"Aria log":    {withObstacle(ariaLog), "aria_log_control.before-recovery", true},
		"owner":       {withObstacle(ondisk.Obstacle{Error: "denied", At: parse.Span{File: "undo001"}, Like: "ibdata1"}), "chown", true},
		"mode":        {withObstacle(ondisk.Obstacle{At: parse.Span{File: "t/a.ibd"}, ReadOnly: true}), "chmod", true},
		"moved file":  {withObstacle(ondisk.Obstacle{Error: "not found", At: parse.Span{File: "ibdata1"}, From: "ibdata1.old"}), "ibdata1.old", true},
		"undecided":   {func(m *state.Model) { m.Engine.Prepared = []innodb.Prepared{{}} }, "tc.log.before-recovery", false},
		"Aria tables": {func(m *state.Model) { m.Obstacles[0], m.Engine.Clean, m.Sizes["t/b.MAI"] = ariaLog, false, 8192 }, "aria_log_control", false},
	} {
		plans := judged(t, analyze.Options{}, serverWithBadCoordinatorLog(t).with(test.change))[0].Plans
		require.Len(t, plans, 1, name)

		p := plans[0]
		assert.Regexp(t, `(?s)systemctl stop.*`+test.command+`.*systemctl start`, transcript(p.Commands), name)
		assert.Empty(t, nodesWith(p, analyze.Forms), name)
		assert.Equal(t, test.isLossless, p.Unproven == "", "%s: %s", name, p.Unproven)
	}
}

func TestOnlyAServerThatCanBeRepairedIsStarted(t *testing.T) {
	for name, change := range map[string]func(*state.Model){
		"a fault without a fix": func(m *state.Model) {
			m.Obstacles = append(m.Obstacles, ondisk.Obstacle{Error: "no privileges", At: parse.Span{File: "mysql/db.frm"}})
		},
		"no system tablespace": func(m *state.Model) { m.Engine.Missing = true },
		"its start would join": options("wsrep_cluster_address = gcomm://a,b\n"),
		"it serves":            running(analyze.StateServing),
	} {
		for _, p := range judged(t, analyze.Options{}, serverWithBadCoordinatorLog(t).with(change))[0].Plans {
			assert.NotEqual(t, "standalone", p.Proof.Strategy, name)
		}
	}
}
