package plans

import (
	"encoding/json"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze/internal/do"
	"github.com/lastwrite/lastwrite/analyze/recovery"
	"github.com/lastwrite/lastwrite/parse/manticore"
)

// The entries of manticore.json (src/searchdconfig.cpp ClusterDesc_t::Save and IndexDesc_t::Save).
type (
	clusterEntry struct {
		Nodes   []string          `json:"nodes"`
		Options map[string]string `json:"options,omitempty"`
		Tables  []string          `json:"indexes,omitempty"`
		Epoch   int64             `json:"cluster_epoch,omitempty"`
		Files   int64             `json:"files_seqno,omitempty"`
		Path    string            `json:"path,omitempty"`
		User    string            `json:"user,omitempty"`
	}
	tableEntry struct {
		Type string `json:"type"`
		Path string `json:"path"`
	}
)

// rewriteRegistry returns the commands that replace the damaged manticore.json of a joiner on its host, so that no data has to be fetched.
// It returns nil if only the bytes of the original have all of its content.
func (d *directory) rewriteRegistry(name string) (actions []recovery.Action) {
	text, ok := encodeRegistry(d.configured)
	if !ok {
		return nil
	}

	if d.host.Has(name) {
		actions = append(actions, do.SetAside{Why: "keep the damaged file"}.On(nil))
	}
	return append(actions, do.Write{
		Lines: []string{text}, Guards: []recovery.Guard{recovery.IsMissing("")}, Why: "it has the clusters and tables of an intact copy",
	}.On(nil))
}

// encodeRegistry returns the manticore.json of a node that joins all its clusters. ok is false for what the analysis does not keep:
// the definitions of distributed tables, and secret options.
func encodeRegistry(config *manticore.Config) (text string, ok bool) {
	tables := map[string]tableEntry{}
	for _, t := range config.Tables {
		if t.Type != "rt" && t.Type != "percolate" || strings.ContainsAny(t.Path, `/\`) {
			return "", false
		}
		tables[t.Name] = tableEntry{t.Type, t.Path}
	}

	clusters := map[string]clusterEntry{}
	for _, c := range config.Clusters {
		isJoined := len(c.Nodes) > 0 && !c.SelfBootstrap && c.Skipped == ""
		hasSecret := slices.ContainsFunc(c.Options, func(o manticore.Option) bool { return o.Value == "" })
		hasOlderFormat := c.Revision().IsZero() || c.NodesJoined
		if !isJoined || hasSecret || hasOlderFormat {
			return "", false
		}

		options := map[string]string{}
		for _, o := range c.Options {
			options[o.Name] = o.Value
		}
		clusters[c.Name] = clusterEntry{c.Nodes, options, c.Tables, c.Epoch, c.FilesSeqno, c.Path, c.User}
	}

	encoded, err := json.Marshal(map[string]any{"clusters": clusters, "indexes": tables})
	return string(encoded), err == nil && len(clusters) > 0
}
