//go:build trials

package life

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/bundle"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

// A shift is a mistake in our reading of InnoDB.
type shift struct {
	name  string
	nodes []string
	by    int64
}

// shifts begin with the true positions. The servers show node3 to be the base, and node2 to be next.
var shifts = []shift{
	{"unshifted", nil, 0},
	{"base-minus", []string{"node3"}, -1},
	{"base-plus", []string{"node3"}, +1},
	{"joiner-plus", []string{"node2"}, +1},
	{"joiner-minus", []string{"node2"}, -1},
	{"all-minus", []string{"node1", "node2", "node3"}, -1},
	{"all-plus", []string{"node1", "node2", "node3"}, +1},
}

// TestShiftedPositions: with our position wrong by one, a procedure ends with the control's rows, or stops and has harmed nothing.
func TestShiftedPositions(t *testing.T) {
	r := newAimedRun(t)
	sites := []struct {
		name string
		site site
	}{
		{"docker", site{inContainer, noBinlog, passwordAccess}},
		{"debian", site{debianUnit, noBinlog}},
		{"redhat", site{redHatUnit, binlogInData}},
	}

	for i, outage := range []aimedOutage{crashInOneView, crashAfterAStop, cleanStops} {
		for j, s := range sites {
			r.aim(t, s.name+"-"+outage.name, s.site, outage.run, func(g *galera, expected expectation) {
				kinds := []string{bootstrapKind}
				if outage.name == crashInOneView.name && !s.site.has(inContainer) { // containers get no joint start
					kinds = []string{jointStartKind, bootstrapKind}
				}
				g.tryShifts(expected, kinds, int(*firstSeed%4)+i+j)
			})
		}
	}
	r.running.Wait()
}

// tryShifts follows each kind of plan under each shift. The routes and the ways of following take turns.
func (g *galera) tryShifts(expected expectation, kinds []string, turn int) {
	truth := maps.Clone(g.positions)
	require.Greater(g, truth["node3"], truth["node1"], "the outage has left equal seqnos")
	require.GreaterOrEqual(g, truth["node3"], truth["node2"])

	require.NoError(g, g.desk.Run(g.ctx, "mkdir copies && lastwrite bundle "+g.copyBare("bare")+" -o copies/all.tar.zst"))
	g.collect("collection")

	for _, kind := range kinds {
		for i, s := range shifts {
			route := []string{"collection", "copies"}[(turn+i/2)%2]
			way := "typed"
			if (turn+i)**scriptShare%100 < *scriptShare {
				way = "script"
			}

			g.attempt(strings.Join([]string{kind, s.name, route, way}, "/"), func() (string, error) {
				outcome, err := g.tryAnswer(g.shiftedAnswer(route, s, kind, truth), way == "script", expected)

				// Otherwise a procedure that always stops would pass.
				if err == nil && s.by == 0 && outcome != recovered {
					err = errors.New("with the true positions: " + outcome)
				}
				return outcome, err
			})
		}
		turn++
	}
}

const jointStartKind, bootstrapKind = "joint-start", "bootstrap"

func kindOf(p analyze.Plan) string {
	switch {
	case p.ID == jointStart:
		return jointStartKind
	case strings.HasPrefix(p.ID, "continue-from-"):
		return bootstrapKind
	}
	return ""
}

// shiftedAnswer analyzes a shifted copy of the evidence, and selects the first plan of a kind. Without one, the default plan stays.
func (g *galera) shiftedAnswer(route string, s shift, kind string, truth map[string]int64) answer {
	dir := route + "-" + s.name
	require.NoError(g, g.desk.Run(g.ctx, fmt.Sprintf("rm -rf %[2]s recover-*.sh && cp --recursive %[1]s %[2]s", route, dir)))
	bundles, err := filepath.Glob(filepath.Join(g.desk.Dir, dir, "*.tar.zst"))
	require.NoError(g, err)

	var shifted []string
	for _, file := range bundles {
		shifted = append(shifted, g.shiftBundle(file, s)...)
	}
	require.ElementsMatch(g, s.nodes, shifted)

	arguments := dir
	if route == "copies" {
		arguments += "/all.tar.zst"
	}
	a := answer{route, g.analyze(arguments)}
	g.countMovedPositions(a, s, truth)

	if i := slices.IndexFunc(a.Plans, func(p analyze.Plan) bool { return kindOf(p) == kind }); i > 0 && a.hasPlan() {
		a.Report = g.analyze(arguments + " --plan " + a.Plans[i].ID)
	}

	if s.by == 0 {
		require.NotEmpty(g, a.Plans)
		require.Equal(g, kind, kindOf(a.Plans[0]))
	}
	return a
}

// countMovedPositions records whether the shift has deceived the analysis. Other files can overrule InnoDB.
func (g *galera) countMovedPositions(a answer, s shift, truth map[string]int64) {
	for _, h := range g.members {
		position, facts := g.claims(a, h)
		if _, err := checkPosition(position, facts, truth[h.Name]); err != nil {
			require.Contains(g, s.nodes, h.Name, "the server recovers seqno %d, and without a shift the answer says %v", truth[h.Name], err)
			g.count(fmt.Sprintf("%s: shifts that gave the answer a false position", g.site[0]))
			return
		}
	}
}

// shiftBundle rewrites a bundle, and returns the nodes whose position it has shifted.
func (g *galera) shiftBundle(file string, s shift) (shifted []string) {
	b, isBundle, err := bundle.Open(g.ctx, file)
	require.NoError(g, err)
	require.True(g, isBundle, file)

	for i := range b.Manifest.Nodes {
		node := &b.Manifest.Nodes[i]
		var by int64
		if slices.Contains(s.nodes, node.Name) {
			by = s.by
			shifted = append(shifted, node.Name)
		}

		b.Evidence[i], err = shiftEvidence(b.Evidence[i], by)
		require.NoError(g, err)
		node.Size, node.SHA256 = int64(len(b.Evidence[i])), fmt.Sprintf("%x", sha256.Sum256(b.Evidence[i]))
	}

	var content bytes.Buffer
	require.NoError(g, b.Write(&content))
	require.NoError(g, os.WriteFile(file, content.Bytes(), 0o600))
	return shifted
}

// shiftEvidence moves the seqnos that were computed from InnoDB's files. What was read from other files stays.
func shiftEvidence(evidence []byte, by int64) ([]byte, error) {
	var node, engine map[string]json.RawMessage
	if err := errors.Join(json.Unmarshal(evidence, &node), json.Unmarshal(node["innodb"], &engine)); err != nil {
		return nil, err
	}

	// The digests would expose a false tie before any step, and large tables have none.
	delete(node, "row_digests")

	for _, key := range []string{"Settled", "Seqno"} {
		seqno, err := strconv.ParseInt(string(engine[key]), 10, 64)
		if err != nil {
			return nil, fmt.Errorf("%s of InnoDB: %w", key, err)
		}
		engine[key] = strconv.AppendInt(nil, seqno+by, 10)
		if key == "Seqno" {
			engine["Printed"] = bytes.Replace(engine["Printed"], fmt.Appendf(nil, ":%d", seqno), fmt.Appendf(nil, ":%d", seqno+by), 1)
		}
	}

	var err error
	if node["innodb"], err = json.Marshal(engine); err != nil {
		return nil, err
	}
	return json.Marshal(node)
}

const recovered = "ended with the control's rows"

func (g *galera) tryAnswer(a answer, isScript bool, expected expectation) (string, error) {
	g.notef("the answer is %q: %s", a.Answer.Kind, a.Answer.Headline)
	if !a.hasPlan() {
		return "no procedure was offered", nil
	}
	return g.onClones(func(clones []*host) (string, error) { return g.followOrStop(a, isScript, clones, expected) })
}

// followOrStop executes an answer. If its procedure stops, the guide must still get the control's rows from what is left.
func (g *galera) followOrStop(a answer, isScript bool, clones []*host, expected expectation) (string, error) {
	stop := g.desk.Follow(g.ctx, a.Report, isScript)
	if stop == nil {
		return recovered, g.compare(clones, expected)
	}
	if errors.Is(stop, operator.ErrTimeUp) {
		return "", stop
	}
	g.notef("the procedure has stopped: %s", lastLines(stop.Error(), 8))

	// A script that stops holds the servers.
	if _, status := g.desk.Shell(g.ctx, `for s in recover-*.sh; do [ ! -e "$s" ] || sh "$s" release --yes; done`); status != 0 {
		return "", fmt.Errorf("release has ended with status %d", status)
	}
	g.powerOff(clones...)
	g.boot(clones...)
	g.keepDown(clones)

	err := g.recoverByGuide(clones)
	if err == nil {
		err = g.compare(clones, expected)
	}
	if err != nil {
		return "", fmt.Errorf("after the procedure has stopped, the guide fails: %w", err)
	}
	return "stopped without harm", nil
}

func lastLines(text string, count int) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.Join(lines[max(0, len(lines)-count):], "\n")
}
