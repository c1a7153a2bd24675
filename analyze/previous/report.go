// Package previous compares what was found with an earlier report on the same
// nodes: it looks for positions that went backwards, for directories that are
// not the same any more, and for another answer.
package previous

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
	"github.com/lastwrite/lastwrite/parse/text/plain"
)

// Schema is the version of the reports that can be read.
const Schema = "lastwrite.report/1"

// maxReport is the size of the largest report that is read, in bytes.
const maxReport = 256 << 20

// A Report is what is needed of an earlier report.
type Report struct {
	Inputs   []Input   `json:"inputs"`
	Clusters []Cluster `json:"clusters"`
}

// HasDigests reports whether the files of an input were read in full, as with
// --custody: they can be compared if that is done again.
func (r *Report) HasDigests() bool {
	return r != nil && slices.ContainsFunc(r.Inputs, func(in Input) bool { return in.ManifestSHA256 != "" })
}

// An Input is one path with the digest over its files, "" if they were not
// read in full.
type Input struct {
	Path           string `json:"path"`
	Kind           string `json:"kind"`
	ManifestSHA256 string `json:"manifest_sha256"`
}

// A Cluster is one cluster of a report.
type Cluster struct {
	System  string          `json:"system"`
	Name    string          `json:"name"`
	Verdict analyze.Verdict `json:"verdict"`
	Nodes   []Node          `json:"nodes"`

	Answer   Answer            `json:"answer"`
	Plans    []Plan            `json:"plans"`
	Incident *analyze.Incident `json:"incident"` // nil in reports of earlier releases
}

// An Answer is the advice of the report.
type Answer struct {
	Kind     analyze.AnswerKind `json:"kind"`
	Headline prose.Text         `json:"headline"`
	Loses    Losses             `json:"loses"`
}

// Losses are the loss statement of an answer.
type Losses struct {
	Known   bool   `json:"known"`
	Entries number `json:"entries"`
	Text    string `json:"text"`

	Kind   analyze.LossKind `json:"kind"`
	Amount string           `json:"amount"`
}

// A Plan is one recovery plan of the report.
type Plan struct {
	ID    string     `json:"id"`
	Title prose.Text `json:"title"`
	Base  string     `json:"base"`
	Loses []Loss     `json:"loses"`

	Fates []analyze.NodeFate `json:"fates"`
}

// A Loss is what a plan discards on one node.
type Loss struct {
	Node    string `json:"node"`
	Entries number `json:"entries"`
	From    number `json:"from_index"`
	To      number `json:"to_index"`
	Text    string `json:"text"`

	Kind   analyze.LossKind `json:"kind"`
	Amount string           `json:"amount"`
}

// ClusterOf returns the cluster of the report that shares most nodes with c, nil if none shares any.
func (r *Report) ClusterOf(c *analyze.Cluster) (best *Cluster) {
	most := 0
	for i := range r.Clusters {
		old := &r.Clusters[i]
		if shared := old.likeness(c); old.System == c.System && shared > most {
			best, most = old, shared
		}
	}
	return best
}

// A Node is one directory.
type Node struct {
	Name     string           `json:"name"`
	Role     string           `json:"role"`
	Identity analyze.Identity `json:"identity"`
	Position Position         `json:"position"`
}

// A Position is how far the node's history went.
type Position struct {
	History string        `json:"history"`
	Term    number        `json:"term"`
	Index   number        `json:"index"`
	Bound   analyze.Bound `json:"bound"`
}

// A number is a JSON number, or a string of digits where it would lose its
// last ones.
type number uint64

// UnmarshalJSON implements json.Unmarshaler.
func (n *number) UnmarshalJSON(data []byte) error {
	v, err := strconv.ParseUint(strings.Trim(string(data), `"`), 10, 64)
	if err != nil {
		return fmt.Errorf("%.40s is not an integer", data)
	}
	*n = number(v)
	return nil
}

// Read reads a JSON report. The error says that it is none.
func Read(r io.Reader) (*Report, error) {
	data, err := io.ReadAll(io.LimitReader(plain.Decoded(r), maxReport+1))
	if err != nil {
		return nil, err
	}
	if len(data) > maxReport {
		return nil, fmt.Errorf("is larger than %d MiB, too large for a report", maxReport>>20)
	}
	var head struct {
		Schema *string `json:"schema"`
	}
	err = json.Unmarshal(data, &head)
	var mistyped *json.UnmarshalTypeError
	switch {
	case errors.As(err, &mistyped):
		return nil, errors.New("is JSON, but not a lastwrite report")
	case err != nil:
		return nil, fmt.Errorf("is not JSON: %w", err)
	case head.Schema == nil:
		return nil, errors.New("is JSON, but not a lastwrite report: it has no schema")
	case *head.Schema != Schema:
		return nil, fmt.Errorf("has the schema %.60q, and only %q can be compared", *head.Schema, Schema)
	}
	out := new(Report)
	if err := json.Unmarshal(data, out); err != nil {
		return nil, fmt.Errorf("is not a valid report: %w", err)
	}
	return out, nil
}

// PositionsInOutage returns the known positions of the nodes by their names. Those of a healthy cluster only show when each was read.
func (r *Report) PositionsInOutage() map[string]analyze.Position {
	if r == nil {
		return nil
	}

	positions := map[string]analyze.Position{}
	for _, c := range r.Clusters {
		for _, n := range c.Nodes {
			p := n.Position
			if c.Answer.Kind != analyze.Fine && (p.Bound == analyze.Exact || p.Bound == analyze.AtLeast) {
				positions[n.Name] = analyze.Position{History: p.History, Term: uint64(p.Term), Index: uint64(p.Index), Bound: p.Bound}
			}
		}
	}
	return positions
}

// Members are the names and addresses of all nodes of the report.
func (r *Report) Members() []string {
	var out []string
	for _, c := range r.Clusters {
		for _, n := range c.Nodes {
			out = append(out, n.Name, n.Identity.Address)
		}
	}
	return out
}
