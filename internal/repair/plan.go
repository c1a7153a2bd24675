// Package repair writes plans to files and carries them out: it makes new
// directories from parts of the input, analyses what it wrote, and fails if
// that is not what the plan promised. It knows nothing of database families.
package repair

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/analyze/answer"
	"github.com/lastwrite/lastwrite/kit/clutter"
	"github.com/lastwrite/lastwrite/kit/lists"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// Schema is the version of the plan file that New makes.
const Schema = "lastwrite.plan/2"

// schemas are the versions that Read opens. Version 1 has no key that version 2
// lacks: its commands place what repair wrote, which is what a plan without a
// placement means.
var schemas = []string{"lastwrite.plan/1", Schema}

// A File is a plan as it is reviewed and handed on.
type File struct {
	Schema  string       `json:"schema"`
	Tool    string       `json:"tool"`
	System  string       `json:"system"`
	Product string       `json:"product"`
	Cluster string       `json:"cluster"` // its id in the report
	Plan    analyze.Plan `json:"plan"`
	Inputs  []Digest     `json:"inputs"` // every input file that the plan takes bytes from

	// Prechecks come before the commands of the plan. If one succeeds, the cluster is up.
	Prechecks []analyze.Command `json:"prechecks,omitempty"`

	// Early says that the plan was read from a file of version 1. Programs of that
	// time missed some reasons why a server does not start.
	Early bool `json:"-"`
}

// A Digest identifies the content of an input file: by its SHA-256 where the
// file was read anyway, by size and time where that would take as long as a
// copy.
type Digest struct {
	Node     string `json:"node"`
	File     string `json:"file"` // relative to the node's directory
	Size     int64  `json:"size"`
	SHA256   string `json:"sha256,omitempty"`
	Modified string `json:"modified,omitempty"` // RFC 3339, UTC, whole seconds: archives keep no more
}

// Same reports whether a file is the one that a plan was made from.
func (d Digest) Same(now Digest) bool {
	if d.SHA256 != "" && now.SHA256 != "" {
		return d.SHA256 == now.SHA256
	}
	return d.Size == now.Size && d.Modified == now.Modified
}

// Read reads a plan file of any version and checks that it stays inside its
// directories. A key that is not known is passed over: whatever changes what a
// step does gets a new number.
func Read(r io.Reader) (*File, error) {
	var f File
	if err := json.NewDecoder(plain.Decoded(r)).Decode(&f); err != nil {
		return nil, fmt.Errorf("not a plan file: %w", err)
	}
	if !slices.Contains(schemas, f.Schema) {
		return nil, fmt.Errorf("unsupported plan file: its schema is %q, but this version reads %s", f.Schema, prose.Join(schemas))
	}
	f.Early, f.Schema = f.Schema == schemas[0], Schema
	f.dropClutter()
	f.markRemoteCommands()
	return &f, f.validate()
}

// dropClutter removes the copies of files such as .DS_Store, which plans of earlier releases have.
func (f *File) dropClutter() {
	f.Plan.Steps = slices.DeleteFunc(f.Plan.Steps, func(s analyze.Step) bool { return s.Op == analyze.Copy && clutter.Is(s.File) })
	isUsed := usedSet(&f.Plan)
	f.Inputs = slices.DeleteFunc(f.Inputs, func(d Digest) bool { return clutter.Is(d.File) && !isUsed[Digest{Node: d.Node, File: d.File}] })
}

// IsPlan reports whether a file is JSON with the schema of a plan, of any version.
func IsPlan(r io.Reader) bool {
	var head struct{ Schema string }
	return json.NewDecoder(plain.Decoded(r)).Decode(&head) == nil && strings.HasPrefix(head.Schema, "lastwrite.plan/")
}

// maxLargeData is how much of databases a plan file can have. It is written and read in memory.
const maxLargeData = 1 << 30

// Write writes the plan file.
func (f *File) Write(w io.Writer) error {
	if err := f.makeLargeData(); err != nil {
		return err
	}

	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	e.SetEscapeHTML(false)
	return e.Encode(f)
}

// AsCarriedOut returns the plan for the output of its repair. A large part there names the file that it has become, and is no second copy.
func (f *File) AsCarriedOut() *File {
	out := *f
	out.Plan.Steps = slices.Clone(f.Plan.Steps)
	for i, s := range out.Plan.Steps {
		if slices.ContainsFunc(s.Parts, func(p analyze.Part) bool { return p.Large != nil }) {
			out.Plan.Steps[i].Parts = []analyze.Part{{Node: s.Node, File: s.File, Length: -1}}
		}
	}
	return &out
}

// makeLargeData gives the large parts their Data.
func (f *File) makeLargeData() error {
	made := map[*analyze.LargeData][]byte{} // all members get the same database
	var size int64
	for _, s := range f.Plan.Steps {
		for i, p := range s.Parts {
			if p.Large == nil {
				continue
			}
			if size += p.Large.Size; size > maxLargeData {
				return fmt.Errorf("a plan file cannot have more than %s of databases; run lastwrite repair with the same directories and flags instead",
					prose.Size(maxLargeData))
			}

			if made[p.Large] == nil {
				var data bytes.Buffer
				if err := p.Large.Write(&data); err != nil {
					return err
				}
				made[p.Large] = data.Bytes()
			}
			s.Parts[i].Data = made[p.Large]
		}
	}
	return nil
}

// validate refuses steps that reach out of the output or the input.
func (f *File) validate() error {
	local := func(name string) bool { return filepath.IsLocal(nativePath(name)) }
	var errs []error
	for i, s := range f.Plan.Steps {
		ok := local(s.File) && (s.Node == "" || local(s.Node))
		for _, p := range s.Parts {
			inside := p.Node == "" || local(p.File)
			ok = ok && inside && p.Offset >= 0 && p.Length >= -1
		}
		for _, m := range s.Members {
			inside := m.Data != nil || local(m.File) && local(m.Node)
			ok = ok && inside && local(m.Name)
		}
		if !ok {
			errs = append(errs, fmt.Errorf("step %d (%s %s/%s) points outside its directory", i+1, s.Op, s.Node, s.File))
		}
	}
	return errors.Join(errs...)
}

// Only returns the part of the plan that makes the directory of one node. Its
// commands stay: they are about all nodes.
func (f *File) Only(node string) *File {
	out := *f
	out.Plan.Steps = slices.DeleteFunc(slices.Clone(f.Plan.Steps), func(s analyze.Step) bool { return s.Node != node || s.Op == analyze.LeaveOut && s.File == "." })
	out.Plan.Promise = slices.DeleteFunc(slices.Clone(f.Plan.Promise), func(p analyze.Promise) bool { return p.Node != node })
	isUsed := usedSet(&out.Plan)
	out.Inputs = slices.DeleteFunc(slices.Clone(f.Inputs), func(d Digest) bool { return !isUsed[Digest{Node: d.Node, File: d.File}] })
	return &out
}

// Sources names the nodes that the plan takes bytes from.
func (f *File) Sources() []string {
	return lists.Distinct(uses(&f.Plan), func(d Digest) string { return d.Node })
}

// uses lists the input files that the plan takes bytes from.
func uses(p *analyze.Plan) []Digest {
	type file struct{ node, name string }
	out, seen := make([]Digest, 0, len(p.Steps)), make(map[file]bool, len(p.Steps))
	for _, s := range p.Steps {
		for _, part := range s.Parts {
			if f := (file{part.Node, part.File}); part.Node != "" && !seen[f] {
				seen[f] = true
				out = append(out, Digest{Node: part.Node, File: part.File})
			}
		}
	}
	return out
}

func usedSet(p *analyze.Plan) map[Digest]bool {
	isUsed := map[Digest]bool{}
	for _, d := range uses(p) {
		isUsed[d] = true
	}
	return isUsed
}

// New makes the plan file of one plan. identify describes an input file.
func New(tool string, c analyze.Cluster, p analyze.Plan, identify func(node, file string) (Digest, error)) (*File, error) {
	if p.EmbedsDatabase && slices.ContainsFunc(p.Steps, lacksData) {
		return nil, errors.New("no plan was written: it contains the database, and a bundle has no rows. Pass the data directories instead")
	}
	f := &File{Schema: Schema, Tool: tool, System: c.System, Product: c.Product, Cluster: c.ID, Plan: p, Inputs: uses(&p)}
	f.Prechecks, f.Plan.Commands = answer.Prechecks(p.Installed().Commands)
	if p.Placement != nil {
		f.Plan.Placement = f.Plan.Commands
		_, f.Plan.Commands = answer.Prechecks(p.Followed().Commands)
	}

	// The file stores each command once.
	f.Plan.Procedure.Commands = nil
	f.Plan.Installation.Commands = nil
	f.Plan.Procedure.Fallbacks = nil // only recover.sh has them

	for i, d := range f.Inputs {
		known, err := identify(d.Node, d.File)
		if err != nil {
			return nil, err
		}
		f.Inputs[i] = known
	}
	return f, f.validate()
}

// lacksData reports whether a step writes literal bytes that the analysis did not have.
func lacksData(s analyze.Step) bool {
	return s.Op == analyze.Write && len(s.Parts) == 1 && s.Parts[0].IsPlaceholder()
}
