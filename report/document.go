// Package report puts what analyze found into a Document, the JSON report of
// docs/json.md, once; the packages below it render a Document and decide
// nothing.
package report

import (
	"github.com/lastwrite/lastwrite/analyze"
	"github.com/lastwrite/lastwrite/kit/prose"
)

// Schema is the version of the JSON report. Additive changes keep it.
const Schema = "lastwrite.report/1"

// A Document is the whole report. Lists are sorted and never nil.
type Document struct {
	Schema   string            `json:"schema" redact:"keep"`
	Tool     Tool              `json:"tool"`
	Inputs   []Input           `json:"inputs"`
	Clusters []analyze.Cluster `json:"clusters"`
	Notes    []Note            `json:"notes"`             // inputs without a node, unreadable files, strangers
	Backups  *Backups          `json:"backups,omitempty"` // if the inputs have several backups, or archived binary logs
	Custody  *Custody          `json:"custody,omitempty"`

	// HasPseudonyms says that an input is a strict bundle. A Redactor then takes the commands out, as it does for its own pseudonyms.
	HasPseudonyms bool `json:"-"`
	// TicketFlags are the flags that the owner of the files needs besides a PlanCode, each after a space.
	TicketFlags string `json:"-"`
}

// Tool names the program that made the report.
type Tool struct {
	Name    string `json:"name" redact:"keep"`
	Version string `json:"version" redact:"keep"`
}

// An Input is one path of the command line.
type Input struct {
	Node           string   `json:"node"` // NAME= as given, "" if none
	Path           string   `json:"path"`
	Kind           string   `json:"kind" redact:"keep"` // directory, archive, bundle, file
	Files          int      `json:"files"`
	Bytes          int64    `json:"bytes"`
	ManifestSHA256 string   `json:"manifest_sha256" redact:"keep"` // "" if not every byte was read
	Unchanged      bool     `json:"unchanged"`
	Changed        []string `json:"changed"` // files that did change while they were read
}

// A Custody says when and with what the inputs were read, and what they were
// before and after. A report has it on request only, for it is another one
// each time.
type Custody struct {
	Program       string         `json:"program" redact:"keep"`        // name, version, commit
	ProgramSHA256 string         `json:"program_sha256" redact:"keep"` // of its file, "" if that cannot be read
	Started       string         `json:"started" redact:"keep"`        // RFC 3339, UTC
	Finished      string         `json:"finished" redact:"keep"`
	Inputs        []CustodyInput `json:"inputs"` // in the order of the report's inputs
}

// A CustodyInput has the digests of one input. Of a directory they are those
// of its manifest; archives and bundles are one file, whose digest they are.
type CustodyInput struct {
	Path   string `json:"path"`
	Before string `json:"before" redact:"keep"` // of the bytes that were analysed
	After  string `json:"after" redact:"keep"`  // of the bytes that were there at the end; "" if they could not be read
}

// A Note is something about the inputs as such.
type Note struct {
	Severity analyze.Severity `json:"severity" redact:"keep"`
	Path     string           `json:"path"`
	Text     prose.Text       `json:"text"`

	// Kind says what an unread entry is, for a bundle. It is a source.StrangerKind.
	Kind string `json:"-" redact:"keep"`

	// Refusal divides Text for a page that has no other answer. It may be empty.
	Refusal analyze.Refusal `json:"-"`
}
