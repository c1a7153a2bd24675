package ondisk

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
)

// unsafe is what the provider says to a bootstrap of a node that was not the
// last one (galera galera/src/replicator_smm.cpp connect).
const unsafe = "It may not be safe to bootstrap the cluster from this node. It was not the last one to leave the cluster and may not contain all the updates. To force cluster bootstrap with this node, edit the grastate.dat file manually and set safe_to_bootstrap to 1 ."

// Start forecasts a plain start of searchd on the directory as it is, with all
// other nodes down. Outcome is that of the server; Error without an outcome to
// match is what it prints while it leaves the cluster closed.
func (h *Host) Start(p *Part) analyze.Start {
	s := analyze.Start{Outcome: h.Replay.Outcome, Error: h.Replay.Error, Server: h.Server.String(), Why: h.Server.Why}
	if x := h.ConfProblem(); x != nil && s.Outcome != analyze.Unknown {
		s.Outcome, s.Error = analyze.Refuses, x.Says
		if x.Says == "" { // it starts, and serves nothing of this
			s.Outcome = analyze.Discards
		}
		return s
	}
	if s.Outcome == analyze.Refuses || s.Outcome == analyze.Unknown {
		return s
	}
	if s.Outcome == analyze.Discards {
		s.Discards = &analyze.Range{}
		for _, t := range h.Tables {
			if t.Refused == "" && t.Whole > t.Start {
				s.Discards.Entries += uint64(t.Whole - t.Start)
			}
			if t.Rewind != nil {
				s.Discards.Entries += uint64(t.Rewind.Last - t.Rewind.First + 1)
			}
		}
	}
	if h.Broken() && len(h.Tables) > 0 { // it serves none of them
		s.Outcome = analyze.Discards
	}
	s.Error = h.ClusterStart(p, h.Server.Version)
	if h.Config != nil && h.Config.Empty && !h.Server.Exact {
		s.Others = append(s.Others, analyze.OtherStart{Server: "searchd 31.0.0 or newer", Outcome: analyze.Refuses, Error: h.registryError() + " file is empty"})
	}
	if !h.Server.Exact && !h.Server.Version.AtLeast(ChecksPeers) {
		if other := h.ClusterStart(p, ChecksPeers); other != s.Error {
			s.Others = append(s.Others, analyze.OtherStart{Server: "searchd 27.0.0 or newer", Outcome: s.Outcome, Error: other})
		}
	}
	return s
}

func (p *Part) Peers() []string {
	return slices.DeleteFunc(slices.Clone(p.Entry.Nodes), func(a string) bool { return slices.Contains(p.Host.Addresses, a) })
}

// Bootstraps reports whether a plain start begins the cluster, or tries to
// (src/searchdreplication.cpp PrepareClusterStartupMode, PrepareNodesAndInitCluster).
func (p *Part) Bootstraps(v Version) bool {
	return !(p.Entry == nil || p.Entry.Skipped != "") && (len(p.Entry.Nodes) == 0 || p.SelfBootstraps(v))
}

func (p *Part) SelfBootstraps(v Version) bool {
	return p.Entry.SelfBootstrap && len(p.Entry.Nodes) == 1 && v.AtLeast(KeepsEntries)
}

// FullDir is the directory of the cluster as the server prints it.
func (p *Part) FullDir() string {
	if p.Entry == nil || p.Entry.Path == "" {
		return p.Host.DataDir
	}
	return p.Host.DataDir + "/" + p.Entry.Path
}

// ClusterStart is what the server prints when it does not bring the cluster
// up, "" if it does.
func (h *Host) ClusterStart(p *Part, v Version) string {
	switch {
	case p.Entry == nil:
		return ""
	case p.Dir == "":
		return fmt.Sprintf("Cluster %s: cluster '%s', cannot access directory %s, cannot access %s, skipped", p.Name, p.Name, p.FullDir(), p.FullDir())
	case len(p.Entry.Nodes) == 0 && p.Safe():
		return ""
	case len(p.Entry.Nodes) == 0:
		return unsafe
	case p.SelfBootstraps(v) && p.Safe():
		return ""
	case p.SelfBootstraps(v):
		return fmt.Sprintf("self-bootstrap startup rejected: can not start cluster without 'safe_to_bootstrap: 1' at the '%s/grastate.dat', got '0', use '--new-cluster-force' to bootstrap this node and bypassing cluster restart protection", p.FullDir())
	}
	peers := p.Peers()
	if len(p.Host.Addresses) == 0 && len(p.Entry.Nodes) == 1 && !v.AtLeast(KeepsEntries) {
		peers = nil // the last member has its own address alone; newer servers mark it
	}
	switch {
	case len(peers) == 0:
		return fmt.Sprintf("cluster '%s', no nodes available(%s), error: %s invalid node", p.Name, strings.Join(p.Entry.Nodes, ","), p.Entry.Nodes[0])
	case v.AtLeast(ChecksPeers):
		return fmt.Sprintf("remote version check failed: cluster '%s', failed to fetch donor user from any node", p.Name)
	}
	return fmt.Sprintf("cluster '%s', no nodes available(%s), error:", p.Name, strings.Join(p.Entry.Nodes, ","))
}

func (p *Part) StatePath() string { return path.Join(p.Dir, "grastate.dat") }
