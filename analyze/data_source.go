package analyze

import (
	"slices"
)

// A DataSource is one place that holds a state of the database of a single server.
type DataSource struct {
	Name     string        `json:"name"`
	Modified string        `json:"modified"` // of its newest file, RFC 3339; "" if unknown
	Index    uint64        `json:"index"`    // the last log entry that can be kept; 0 for a dump, and without usable data
	Holds    []ObjectCount `json:"holds"`    // empty if the rows cannot be read
	Note     string        `json:"note"`
}

// The notes of a source that can be started, and has another history than the best one.
const (
	SourceUnused  = "never used"
	SourceDiffers = "differs"
)

// SourceIncomplete is the note of a log that lacks writes which its db.bin has.
const SourceIncomplete = "incomplete"

// SourceMalformed is the note of a log whose entries give a malformed database.
const SourceMalformed = "malformed"

// NoOpenSegmentDeleted is a condition that even the directory of a healthy single server has after a clean stop.
const NoOpenSegmentDeleted = "no open-* file was deleted"

// IsSingleServer reports whether the report is on one server that is in no cluster, so that there is nothing to rank.
func (c *Cluster) IsSingleServer() bool {
	return len(c.Sources) > 0 || len(c.Nodes) == 1 && c.Nodes[0].Standalone
}

// IsSourceOnly reports whether a node is a backup beside its single server, and so stands for no host.
func (c *Cluster) IsSourceOnly(n *Node) bool {
	return len(c.Sources) > 0 && len(c.Nodes) > 1 && n.BackupSet != nil
}

// An ObjectCount is the number of an application's objects of one kind.
type ObjectCount struct {
	Kind  string `json:"kind"` // a noun in the singular: "instance"
	Count int    `json:"count"`
}

// An ObjectEffect is what a plan does to an object.
type ObjectEffect string

// The effects.
const (
	ObjectDisappears ObjectEffect = "disappears"
	ObjectReverts    ObjectEffect = "reverts" // it loses changes
	ObjectReturns    ObjectEffect = "returns" // its deletion is lost
	ObjectIsDoubted  ObjectEffect = "doubted" // some of its rows are from before a gap, in place of damaged ones
)

// An ObjectLoss is a part of a plan's loss in the terms of the application. It is a lower bound: destroyed entries show nothing.
type ObjectLoss struct {
	Plan   string       `json:"plan"`
	Effect ObjectEffect `json:"effect" redact:"keep"`
	Kind   string       `json:"kind"`            // as in ObjectCount; "row" for an unknown application
	Table  string       `json:"table,omitempty"` // of rows
	Count  int          `json:"count"`
	Names  []string     `json:"names,omitempty"` // row values, which redacted reports and bundles omit
}

// A TargetMember is a member of the cluster that the operator wants after a recovery.
type TargetMember struct {
	ID      uint64
	Address string
	Role    uint8 // as in cluster.yaml: 0 voter, 1 standby, 2 spare
}

// DatabaseUsage says what fills a large Kubernetes datastore, which keeps one row for each revision of a key.
type DatabaseUsage struct {
	Bytes    int64        `json:"bytes"`
	Rows     int          `json:"rows"`
	LiveKeys int          `json:"live_keys"`
	OldBytes int64        `json:"old_bytes"` // in the rows that are not the last revision of a live key
	Kinds    []UsageShare `json:"kinds"`     // the largest, in descending order
	Keys     []UsageShare `json:"keys"`
}

// A UsageShare is the rows of one key, or of all keys of one kind.
type UsageShare struct {
	Kind  string `json:"kind"`           // as in ObjectCount
	Name  string `json:"name,omitempty"` // of a key: a row value, which redacted reports and bundles omit
	Rows  int    `json:"rows"`
	Bytes int64  `json:"bytes"`
}

// WithoutNames returns a copy without row values. u may be nil.
func (u *DatabaseUsage) WithoutNames() *DatabaseUsage {
	if u == nil {
		return nil
	}
	out := *u
	out.Keys = slices.Clone(u.Keys)
	for i := range out.Keys {
		out.Keys[i].Name = ""
	}
	return &out
}
