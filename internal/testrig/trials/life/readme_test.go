//go:build trials

package life

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/lastwrite/lastwrite/internal/testrig/testhost/clusters"
	"github.com/lastwrite/lastwrite/internal/testrig/trials/operator"
)

// A use is one of the README's ways from copies to a running cluster.
type use struct {
	name string
	run  func(g *galera, copies string, clones []*host) error
}

var uses = []use{
	{"analyze", (*galera).typeSteps},
	{"repair", (*galera).installRepairedCopies},
	{"script", (*galera).runScriptOnEachHost},
}

// TestReadmeUses: bare copies lack a binary log that is in /var/log/mysql, and all rows still end equal.
func TestReadmeUses(t *testing.T) {
	r := newAimedRun(t)
	s := site{debianUnit, binlogElsewhere, byOpenStackAnsible} // which has log_slave_updates
	for _, outage := range []aimedOutage{crashAfterAStop, crashInOneView} {
		r.aim(t, outage.name, s, outage.run, func(g *galera, expected expectation) {
			copies := g.copyBare("copies")
			if err := g.checkPositions(answer{Report: g.analyze(copies)}); err != nil {
				g.Error(err)
			}
			g.tryUses(copies, func(clones []*host) error { return g.compare(clones, expected) })
		})
	}
	r.running.Wait()
}

// TestSequences: after a clean stop whose last writes were lone calls of NEXTVAL, no number is handed out twice.
func TestSequences(t *testing.T) {
	r := newAimedRun(t)
	for _, kind := range []string{"CACHE=1000", "NOCACHE"} {
		var used []string
		outage := func(g *galera) { used = g.stopAfterNumbers(kind) }

		r.aim(t, kind, site{debianUnit}, outage, func(g *galera, expected expectation) {
			g.tryUses(g.copyBare("copies"), func(clones []*host) error {
				if err := g.compare(clones, expected); err != nil {
					return err
				}
				return g.checkNewNumbers(clones, "shop.numbers", used)
			})
		})
	}
	r.running.Wait()
}

// stopAfterNumbers returns the numbers that the last member has handed out. InnoDB does not record the seqnos of these writes.
func (g *galera) stopAfterNumbers(kind string) []string {
	last := g.members[2]
	g.exec(last, "CREATE SEQUENCE shop.numbers INCREMENT BY 0 "+kind)
	g.writeThrough(last, 1)
	g.stop(g.members[:2]...)

	g.writeThrough(last, 1)
	numbers, err := g.query(g.ctx, last, strings.Repeat("SELECT NEXTVAL(shop.numbers);", 20))
	require.NoError(g, err)
	require.Len(g, numbers, 20)
	g.stop(last)
	return numbers
}

func (g *galera) tryUses(copies string, check func(clones []*host) error) {
	for _, u := range uses {
		try := func(clones []*host) (string, error) {
			if err := u.run(g, copies, clones); err != nil {
				return "", err
			}
			return recovered, check(clones)
		}
		g.attempt(u.name, func() (string, error) { return g.onClones(try) })
	}
}

func (g *galera) typeSteps(copies string, _ []*host) error {
	a := answer{Report: g.analyze(copies)}
	if !a.hasPlan() {
		return errors.New("there is no plan: " + a.Answer.Headline)
	}
	return g.desk.Follow(g.ctx, a.Report, false)
}

func (g *galera) installRepairedCopies(copies string, clones []*host) error {
	if err := g.desk.Run(g.ctx, "lastwrite repair "+copies+" --out repaired"); err != nil {
		return err
	}

	cluster := clusters.NewGalera("trixie")
	cluster.Network = clones[0].Network()
	var screen strings.Builder
	failures, err := cluster.RunNotes(g.ctx, filepath.Join(g.desk.Dir, "repaired"), &screen)
	g.record(screen.String())
	if failures > 0 {
		return fmt.Errorf("%d commands of restore-notes.txt have failed:\n%s", failures, &screen)
	}
	return err
}

func (g *galera) runScriptOnEachHost(copies string, clones []*host) error {
	if err := g.desk.Run(g.ctx, "lastwrite plan "+copies+" -o recover.sh"); err != nil {
		return err
	}
	script, err := os.ReadFile(filepath.Join(g.desk.Dir, "recover.sh"))
	if err != nil {
		return err
	}

	person := operator.NewPerson(g.T, func(name, command string) (int, string) {
		out, status := g.desk.Shell(g.ctx, "ssh -- "+name+" '"+command+"'")
		return status, out
	})
	for _, h := range clones {
		require.NoError(g, h.WriteFiles(map[string]string{"/root/recover.sh": string(script)}))
		person.Next[h.Name] = "sh recover.sh --yes"
	}
	for person.Round() {
	}

	if person.Failed > 0 {
		return errors.New("recover.sh has stopped")
	}
	return nil
}
