package repaired

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/cowsql"
	cowsqlstate "github.com/lastwrite/lastwrite/analyze/cowsql/state"
	galerastate "github.com/lastwrite/lastwrite/analyze/galera/state"
	"github.com/lastwrite/lastwrite/internal/repair"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// ErrMalformed says that the directories are as planned, but a database in them is not intact.
var ErrMalformed = errors.New("the database is malformed")

// CheckPostconditions compares the analysis of the directories that a repair wrote with
// its plan. Startup failures that a plan of version 1 could not predict are warnings.
func CheckPostconditions(f *repair.File, clusters []analyze.Cluster) (warnings []string, err error) {
	var errs []error
	for _, p := range f.Plan.Promise {
		n := findNode(clusters, p)
		inCluster := prose.If(p.Cluster != "", " in cluster %s", p.Cluster)
		subject := p.Node + ": the result" + inCluster
		switch {
		case n == nil:
			errs = append(errs, fmt.Errorf("%s: the result is not a node directory%s", p.Node, inCluster))
		case p.Error != "" && !refusesToBootstrap(&n.Start, p.Error):
			errs = append(errs, fmt.Errorf("%s must join other nodes, but its start forecast is %s: %s", subject, n.Start.Outcome, n.Start.Error))
		case p.Error == "" && n.Start.Outcome != analyze.Clean && f.Early && p.Kept(n.Position):
			warnings = append(warnings, fmt.Sprintf("%s is at the expected position, but its server %s: %s", p.Node, n.Start.Outcome, n.Start.Error))
		case p.Error == "" && n.Start.Outcome != analyze.Clean && !discardsAsPlanned(&f.Plan, n):
			reason := prose.If(n.Start.Error != "", ": %s", n.Start.Error)
			errs = append(errs, fmt.Errorf("%s %s instead of starting%s", subject, n.Start.Outcome, reason))
		case !p.Kept(n.Position):
			errs = append(errs, fmt.Errorf("%s is at %s, but the "+
				"plan expects %s", subject, prose.Place(n.Position.Term, n.Position.Index), prose.Place(p.Term, p.Index)))
		}
	}
	for i := range clusters {
		errs = append(errs, cowsql.CheckElection(&clusters[i]))
	}
	return warnings, cmp.Or(errors.Join(errs...), checkDatabases(clusters), checkTables(clusters))
}

func checkDatabases(clusters []analyze.Cluster) error {
	var malformed []string
	for _, c := range clusters {
		for _, n := range c.Nodes {
			if view, isRaft := cowsqlstate.ViewOf(n); isRaft && view.IsMalformed() {
				malformed = append(malformed, n.Name)
			}
		}
	}
	if len(malformed) == 0 {
		return nil
	}
	return fmt.Errorf("%w in the result for %s\nsee: lastwrite explain LWC111", ErrMalformed, prose.Join(malformed))
}

// checkTables reports the copies of Galera nodes that have damaged tables. A plan keeps such a node if no intact one can replace it,
// or if it was made without reading that page.
func checkTables(clusters []analyze.Cluster) error {
	for _, c := range clusters {
		for _, n := range c.Nodes {
			if m, isGalera := n.Model.(*galerastate.Model); isGalera && m.HasDamagedTables() {
				found := m.Problems.With(galerastate.DamagedTables)[0]
				return fmt.Errorf("%w in the result for %s: %s\nsee: lastwrite explain %s", ErrMalformed, n.Name, found.Detail, found.ID)
			}
		}
	}
	return nil
}

// discardsAsPlanned reports whether a node starts without transactions whose loss the plan has announced.
func discardsAsPlanned(p *analyze.Plan, n *analyze.Node) bool {
	// A repair truncates a Raft log itself, so nothing may be left to discard. It never edits a redo log.
	if n.System != "galera" {
		return false
	}
	if n.Start.Outcome != analyze.Discards {
		return false
	}

	return slices.ContainsFunc(p.Loses, func(loss analyze.Loss) bool { return loss.Node == n.Name })
}

// refusesToBootstrap reports whether a start fails only because the node has to join
// others, as planned. The error message may have changed since the plan was made.
func refusesToBootstrap(s *analyze.Start, plannedError string) bool {
	return s.Outcome == analyze.Refuses && len(s.Others) == 0 && (s.Joins || s.Error == plannedError)
}

// findNode returns the node that a postcondition is about, nil if there is none.
func findNode(clusters []analyze.Cluster, p analyze.Promise) *analyze.Node {
	for _, c := range clusters {
		for _, n := range c.Nodes {
			if n.Name == p.Node && (p.Cluster == "" || c.Name == p.Cluster) {
				return n
			}
		}
	}
	return nil
}
