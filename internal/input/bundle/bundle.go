// Package bundle reads and writes evidence bundles: what an analysis took from
// the directories of nodes, without the data in them. docs/dev/formats.md is the
// description of the format.
package bundle

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/internal/input/source"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Format is the format and version of what this package writes.
const Format = "lastwrite.bundle/1"

// formats is what all versions of the format begin with.
const formats = "lastwrite.bundle/"

// manifestName is the first member of a bundle.
const manifestName = "manifest.json"

// Bounds of a bundle, on writing and on reading. JSON objects are counted
// because few bytes of them become many of memory.
const (
	maxMember  = 128 << 20 // bytes of one member
	maxTotal   = 512 << 20 // bytes of all
	maxObjects = 2 << 20   // in one member
	maxNodes   = 1024
	maxDepth   = 128     // of a path
	maxEntries = 4 << 20 // parts of all paths together
)

// A Bundle is a manifest with the evidence of the nodes, in the same order.
type Bundle struct {
	Manifest Manifest
	Evidence [][]byte // JSON of analyze.Keeper
}

// A Manifest is manifest.json.
type Manifest struct {
	Format    string                  `json:"format" redact:"keep"` // must be the first key
	Tool      Tool                    `json:"tool" redact:"keep"`
	Redaction string                  `json:"redaction" redact:"keep"`        // none, values or strict
	KeyID     string                  `json:"key_id,omitempty" redact:"keep"` // of strict bundles: the same where the pseudonyms agree
	Inputs    []Input                 `json:"inputs"`
	Nodes     []Node                  `json:"nodes"`
	Excerpts  []analyze.StoredExcerpt `json:"excerpts,omitempty"` // the nodes of which only texts were given
	Notes     []Note                  `json:"notes"`              // about the inputs as such, and what the bundle leaves out
	Missing   []string                `json:"missing"`

	// Verification has the verdicts on the backups among the inputs, as verify prints them.
	Verification json.RawMessage         `json:"verification,omitempty"`
	Omitted      []analyze.OmittedBackup `json:"omitted,omitempty"`
	// BackupNotes say which backup is a node, and why the others are not.
	BackupNotes []Note `json:"backup_notes,omitempty"`
	// Until is the point that was asked for, "" for the newest.
	Until string `json:"until,omitempty"`
	// LoneArchive is the path of the only node if that may be a backup as well as the last state of its server.
	LoneArchive string `json:"lone_archive,omitempty"`

	// Host and Uncollected are from the collection that the bundle was made of: see analyze.Options.
	Host        string   `json:"host,omitempty"`
	Uncollected []string `json:"uncollected,omitempty"`
}

// A Tool is the program that wrote a bundle.
type Tool struct {
	Name    string `json:"name"`
	Version string `json:"version"`
}

// An Input is one path that the bundle was made from.
type Input struct {
	Name           string   `json:"name"` // NAME= as given
	Path           string   `json:"path"`
	Kind           string   `json:"kind"`
	ManifestSHA256 string   `json:"manifest_sha256" redact:"digest"` // as in the report
	Changed        []string `json:"changed"`                         // files that changed while they were read
	Files          []File   `json:"files"`
	Directories    []string `json:"directories"` // those without a file below them

	BackupSet *analyze.BackupSet `json:"backup_set,omitempty"` // if its node is a backup
}

// A File is one regular file of an input.
type File struct {
	Path       string    `json:"path"`
	Size       int64     `json:"size"`
	Mode       uint32    `json:"mode"` // permission bits
	Modified   time.Time `json:"modified"`
	SHA256     string    `json:"sha256" redact:"digest"`
	Head       string    `json:"head_sha256,omitempty" redact:"digest"` // the digest of its beginning, by which a script knows the directory
	Unreadable string    `json:"unreadable,omitempty"`
}

// A Node is one node of an input and the member with its evidence.
type Node struct {
	System string `json:"system" redact:"keep"`
	Name   string `json:"name"`
	Input  int    `json:"input"`
	analyze.Candidate
	Observed analyze.Observation `json:"observed,omitzero"`
	File     string              `json:"file" redact:"keep"` // name of the member
	Size     int64               `json:"size"`
	SHA256   string              `json:"sha256" redact:"keep"`
}

// A Note is a note of the report.
type Note struct {
	Severity analyze.Severity `json:"severity"`
	Path     string           `json:"path"`
	Text     prose.Text       `json:"text"`
	Kind     string           `json:"kind,omitempty" redact:"keep"` // a source.StrangerKind, or OtherNote
}

// OtherNote is the Kind of a note that has none in the report.
const OtherNote = "other"

// ErrNotInBundle is what reading a file of an input's listing gives.
var ErrNotInBundle = errors.New("not in the bundle: this needs the original directory")

// validate refuses what no writer writes.
func (m *Manifest) validate() error {
	if len(m.Nodes)+len(m.Excerpts) > maxNodes || len(m.Inputs) > maxNodes {
		return fmt.Errorf("%d inputs with %d nodes are too many", len(m.Inputs), len(m.Nodes)+len(m.Excerpts))
	}
	entries := 0
	valid := func(name string) bool {
		depth := strings.Count(name, "/") + 1
		entries += depth
		return fs.ValidPath(name) && depth <= maxDepth
	}
	for i := range m.Inputs {
		in := &m.Inputs[i]
		if in.BackupSet != nil && !isValidBackupSet(in.BackupSet) {
			return fmt.Errorf("manifest.json: the backup of %q is invalid", in.Path)
		}
		for _, f := range in.Files {
			badSum := f.Unreadable == "" && f.SHA256 != "" && len(f.SHA256) != 64
			if !valid(f.Path) || f.Size < 0 || badSum {
				return fmt.Errorf("manifest.json: the entry for file %q is invalid", f.Path)
			}
		}
		for _, d := range in.Directories {
			if !valid(d) {
				return fmt.Errorf("manifest.json: the directory %q is not a valid path", d)
			}
		}
	}
	if entries > maxEntries {
		return fmt.Errorf("manifest.json: its paths have more than %d parts", maxEntries)
	}
	for i := range m.Nodes {
		n := &m.Nodes[i]
		found := 0 <= n.Input && n.Input < len(m.Inputs) && fs.ValidPath(n.Dir) && fs.ValidPath(n.Data)
		if !found || n.Name == "" || n.File != memberName(i) {
			return fmt.Errorf("manifest.json: the entry for node %q is invalid", n.Name)
		}
	}
	for _, e := range m.Excerpts {
		if e.Input < 0 || e.Input >= len(m.Inputs) || e.Name == "" || !fs.ValidPath(e.Dir) {
			return fmt.Errorf("manifest.json: the entry for excerpt %q is invalid", e.Name)
		}
	}
	return nil
}

func memberName(node int) string { return fmt.Sprintf("nodes/%d.json", node+1) }

// isValidBackupSet reports whether restore steps can be made of a set. They run its compressions as programs.
func isValidBackupSet(set *analyze.BackupSet) bool {
	files := append(lists.Map(set.Backups, func(b analyze.KeptBackup) analyze.KeptFile { return b.KeptFile }), set.Logs...)
	if set.Dump != nil {
		files = append(files, set.Dump.KeptFile)
	}
	return (len(set.Backups) > 0) != (set.Dump != nil) && !slices.ContainsFunc(files, func(f analyze.KeptFile) bool {
		programs := analyze.Gather(f.Packings, func(p analyze.Packing) []string { return p.Compressions })
		return len(f.Paths) == 0 || slices.ContainsFunc(programs, func(name string) bool { return !source.IsCompression(name) })
	})
}
