//go:build trials

package life

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

// galeraFacts are the claims about a node that its server can refute.
type galeraFacts struct {
	Lower   *int64            `json:"lower_bound"`
	Upper   *int64            `json:"upper_bound"`
	JoinsBy map[string]string `json:"joins_by"`
}

// claims returns what an answer says about a host. A host that it omits has no position.
func (g *galera) claims(a answer, h *host) (position analyze.Position, facts galeraFacts) {
	i := slices.IndexFunc(a.Nodes, func(n operator.Node) bool { return n.Name == h.Name })
	if i < 0 {
		return position, facts
	}
	require.NoError(g, json.Unmarshal(a.Nodes[i].Facts, &facts))
	return a.Nodes[i].Position, facts
}

// checkPosition returns the kind of a claim, and an error if it excludes the server's seqno.
func checkPosition(position analyze.Position, facts galeraFacts, seqno int64) (kind string, err error) {
	kind = "ranges"
	switch {
	case position.Bound == analyze.Exact:
		kind = "exact positions"
	case facts.Lower == nil && facts.Upper == nil:
		return "unknown positions", nil
	}

	switch {
	case position.Bound == analyze.Exact && int64(position.Index) != seqno:
		err = fmt.Errorf("exactly %d", position.Index)
	case facts.Lower != nil && seqno < *facts.Lower:
		err = fmt.Errorf("at least %d", *facts.Lower)
	case facts.Upper != nil && seqno > *facts.Upper:
		err = fmt.Errorf("at most %d", *facts.Upper)
	}
	return kind, err
}

func (g *galera) checkPositions(a answer) (failures error) {
	for _, h := range g.members {
		// A server that is up has moved on since the control was cloned.
		seqno := g.positions[h.Name]
		if seqno < 0 || g.isUp(h) {
			g.count("galera: positions of running or damaged nodes, not checked")
			continue
		}

		position, facts := g.claims(a, h)
		kind, err := checkPosition(position, facts, seqno)
		g.count("galera: " + kind)
		if err != nil {
			g.count("galera: " + kind + " that are WRONG")
			failures = errors.Join(failures, fmt.Errorf("the server of %s recovers seqno %d, and the answer says %w", h.Name, seqno, err))
		}
	}
	return failures
}

func (g *galera) watchRecovery(a answer, hosts []*host) func() error {
	began := time.Now()
	down := slices.DeleteFunc(slices.Clone(hosts), g.isUp)
	for _, h := range down {
		g.on(h, "[ ! -e "+errorLog+" ] || echo "+recoveryMark+" >>"+errorLog)
	}

	return func() error {
		for _, h := range down {
			if !a.isFine() && h.Name != a.Plans[0].Base {
				g.checkTransfer(a, h, began, len(down) < len(hosts))
			}
		}

		if !g.site.has(mixedData) {
			return nil
		}
		used, err := g.query(g.ctx, hosts[0], "SELECT ticket FROM shop.writes")
		return errors.Join(err, g.checkNewNumbers(hosts, "shop.tickets", used))
	}
}

// forecast returns "SST" or "IST". In a joint start, a node that is kept gets whatever its donor can send.
func (g *galera) forecast(a answer, h *host) string {
	p := a.Plans[0]
	_, facts := g.claims(a, h)
	if p.FateOf(h.Name) != analyze.FateKept || p.ID == jointStart && facts.JoinsBy[p.Base] == "sst" {
		return "SST"
	}
	return "IST"
}

const (
	errorLog     = "/var/log/mysql/error.log"
	recoveryMark = "recovery-begins"
)

// logSince returns what a host has logged since watchRecovery. The SST script may write to the journal although the server has a file.
func (g *galera) logSince(h *host, began time.Time) string {
	script := fmt.Sprintf("journalctl --output cat --since @%d; [ ! -e %[2]s ] || tac %[2]s | sed /%s/q", began.Unix(), errorLog, recoveryMark)
	if g.site.has(inContainer) {
		script += fmt.Sprintf("; docker logs --since %d db 2>&1", began.Unix())
	}

	log, err := h.Output(g.ctx, script)
	require.NoError(g, err)
	return log
}

// transferIn returns "SST" if a joiner's log has one. "IST" includes a join that needed no write set.
func transferIn(log string) string {
	// In a container, the script's lines can go to a syslog that does not exist. A server that asks from seqno 0 has no state.
	if strings.Contains(log, " SST completed on joiner") || strings.Contains(log, "Prepared IST receiver for 0-") {
		return "SST"
	}
	return "IST"
}

// checkTransfer compares the forecast for a joiner with its log. A false one harms no row, so the life goes on.
func (g *galera) checkTransfer(a answer, h *host, began time.Time, hasRunningDonor bool) {
	log := g.logSince(h, began)
	require.Contains(g, log, "Synchronized with group", "the log of %s does not show its join", h.Name)

	forecast, transfer := g.forecast(a, h), transferIn(log)
	g.count("galera: forecasts of an " + forecast)
	if forecast == transfer {
		return
	}

	g.record(log)
	g.notef("FALSE FORECAST: %s: an %s for %s, which has joined by %s", a.route, forecast, h.Name, transfer)
	g.keepEvidence()

	// Clients can push write sets out of a cache after the collection, and bare copies do not show gcache.recover=no.
	hasCacheMovedOn := hasRunningDonor && g.site.has(busyClients)
	isOptionHidden := a.route == bareCopies && g.site.has(byOpenStackOperator)
	if forecast == "IST" && (hasCacheMovedOn || isOptionHidden) {
		g.count(unforeseeableForecast)
		return
	}

	g.count("galera: forecasts of an " + forecast + " that are FALSE")
	g.Cleanup(g.Fail)
}

// checkNewNumbers draws from a sequence on each host, and returns an error if a number has been handed out before.
func (g *galera) checkNewNumbers(hosts []*host, sequence string, used []string) error {
	for _, h := range hosts {
		numbers, err := g.query(g.ctx, h, "SET wsrep_sync_wait = 15;"+strings.Repeat("SELECT NEXTVAL("+sequence+");", 3))
		if err != nil {
			return fmt.Errorf("drawing from %s on %s: %w", sequence, h.Name, err)
		}

		for _, number := range numbers {
			if slices.Contains(used, number) {
				return fmt.Errorf("%s hands out %s of %s a second time", h.Name, number, sequence)
			}
			used = append(used, number)
		}
	}
	return nil
}

func TestCheckPosition(t *testing.T) {
	exactly := analyze.Position{Index: 368, Bound: analyze.Exact}
	between := galeraFacts{Lower: new(int64(368)), Upper: new(int64(369))}
	for _, tt := range []struct {
		position analyze.Position
		facts    galeraFacts
		seqno    int64
		isRight  bool
	}{
		{exactly, galeraFacts{}, 368, true},
		{exactly, between, 369, false},
		{analyze.Position{}, between, 367, false},
		{analyze.Position{}, between, 368, true},
		{analyze.Position{}, between, 369, true},
		{analyze.Position{}, between, 370, false},
		{analyze.Position{}, galeraFacts{}, 370, true},
	} {
		_, err := checkPosition(tt.position, tt.facts, tt.seqno)
		assert.Equal(t, tt.isRight, err == nil, "%+v at %d: %v", tt.position, tt.seqno, err)
	}
}

func TestTransferIn(t *testing.T) {
	assert.Equal(t, "SST", transferIn("WSREP_SST: [INFO] rsync SST completed on joiner (20260301 10:00:05.120)"))
	assert.Equal(t, "SST", transferIn("mariabackup SST completed on joiner\nWSREP: IST received"))
	assert.Equal(t, "IST", transferIn("WSREP_SST: [INFO] rsync IST completed on joiner (20260301 10:02:00.450)"))
}
