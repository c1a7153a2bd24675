// Package verify decides whether backups and repaired copies can be restored.
package verify

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/backups"
	"github.com/lastwrite/lastwrite/internal/input/pathlist"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/report"
)

// Schema is the version of the JSON form of a Result.
const Schema = "lastwrite.verify/1"

// A Result is the output of the verify command.
type Result struct {
	Schema     string        `json:"schema" redact:"keep"`
	Tool       report.Tool   `json:"tool"`
	Restorable bool          `json:"restorable"` // every node is, and the files match the manifests
	Nodes      []Node        `json:"nodes"`
	Files      []Mismatch    `json:"files"`
	Compared   int           `json:"compared"` // number of files in the manifests
	Notes      []report.Note `json:"notes"`

	// IsDeep says that the pages of all nodes were read. Otherwise Restorable means only that no fault was found.
	IsDeep bool `json:"deep"`

	SizesOnly int `json:"sizes_only,omitempty"` // how many of Compared have no digest in their manifest

	Backups *report.Backups `json:"backups,omitempty"`
	// Unmet says why the newest restorable point is too old or not the chosen one, what the newest run or a checksum file lacks, and which members differ.
	Unmet []string `json:"unmet,omitempty"`

	AllowsEncrypted bool `json:"-"` // see AllowEncrypted
	failsOnWarning  bool // see FailOnWarnings

	// These are by series.
	isTooOld map[string]bool
	entries  map[string][]report.Backup
	periods  map[string][]backups.Period // in the order of those in Backups
}

// Clusters verifies every node of the clusters. originOf is nil if they were not read from a list of entries.
func Clusters(tool report.Tool, clusters []analyze.Cluster, originOf func(*analyze.Node) Origin) *Result {
	r := &Result{Schema: Schema, Tool: tool}
	if originOf == nil {
		originOf = func(n *analyze.Node) Origin { return pathlist.FromTree(source.List(n.Path, nil, nil, nil)) }
	}
	for i := range clusters {
		for _, n := range clusters[i].Nodes {
			var a assessment
			a.assessDirectory(&clusters[i], n, originOf(n))
			a.node.isBackup = n.BackupSet != nil
			r.Nodes = append(r.Nodes, a.conclude(directoryPremises...))
		}
	}
	r.settle()
	return r
}

// settle derives Restorable.
func (r *Result) settle() {
	r.Restorable = len(r.Unmet)+len(r.Files) == 0 && !r.hasGap() && !slices.ContainsFunc(r.Nodes, func(n Node) bool { return !n.Restorable })
}

func (r *Result) hasGap() bool {
	return r.Backups != nil && slices.ContainsFunc(r.Backups.Gaps, func(g report.LogGap) bool { return g.IsFault })
}

// HasUnchecked reports whether a limit of this program or this machine has prevented a verdict. Encrypted backups
// are never checked, so they count only if nothing has failed: a stopped job must not look like a healthy one.
func (r *Result) HasUnchecked() bool {
	hasFailed := len(r.failures()) > 0
	return slices.ContainsFunc(r.Nodes, func(n Node) bool { return n.Verdict == report.BackupUnchecked && (!n.IsSealed || !hasFailed) })
}

// Decode reads the result that a bundle has stored.
func Decode(data []byte) (*Result, error) {
	r := &Result{}
	if err := json.Unmarshal(data, r); err != nil {
		return nil, fmt.Errorf("its verdicts on backups are damaged: %w", err)
	}
	r.migrateWarnings()
	return r, nil
}

// Merge puts the verdicts of a folder, which may be nil, before those of r, and returns r. A backup that was also
// analyzed beside nodes keeps only its roll forward from that.
func (r *Result) Merge(folder *Result) *Result {
	if folder == nil {
		return r
	}
	nodes := slices.Clone(folder.Nodes)
	for _, n := range r.Nodes {
		if !n.isBackup {
			nodes = append(nodes, n)
		} else if at := slices.IndexFunc(nodes, func(b Node) bool { return b.Path == n.Path && b.Restorable }); at >= 0 {
			nodes[at].RollForward = cmp.Or(n.RollForward, nodes[at].RollForward)
		}
	}
	r.Nodes = nodes
	r.IsDeep = r.IsDeep && folder.IsDeep
	r.Notes = slices.Concat(folder.Notes, r.Notes)
	r.Unmet = slices.Concat(folder.Unmet, r.Unmet)
	r.Backups = mergeBackups(folder.Backups, r.Backups)
	r.periods = folder.periods
	r.settle()
	return r
}

func mergeBackups(a, b *report.Backups) *report.Backups {
	if a == nil || b == nil {
		return cmp.Or(a, b)
	}
	newest := cmp.Or(a.Newest, b.Newest)
	if b.Newest != nil && b.Newest.Time.After(newest.Time) {
		newest = b.Newest
	}
	return &report.Backups{
		Newest: newest, Entries: slices.Concat(a.Entries, b.Entries), Logs: slices.Concat(a.Logs, b.Logs),
		Gaps: slices.Concat(a.Gaps, b.Gaps), Ignored: slices.Concat(a.Ignored, b.Ignored),
		Series: slices.Concat(a.Series, b.Series), Running: slices.Concat(a.Running, b.Running), Names: slices.Concat(a.Names, b.Names),
		End: slices.MaxFunc([]time.Time{a.End, b.End}, time.Time.Compare),
	}
}

// AddUnmet fails the verification for a reason that is about no single directory.
func (r *Result) AddUnmet(reason string) {
	r.Unmet = append(r.Unmet, reason)
	r.settle()
}
