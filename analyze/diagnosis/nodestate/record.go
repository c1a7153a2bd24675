package nodestate

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// RecordSchema is the first line of the record that recover.sh leaves on a host. Each other line is a key, a space and a value.
const RecordSchema = "lastwrite.record/1"

// ComparisonPlan is the plan of a script that only compares rows.
const ComparisonPlan = "compare-rows"

// A Record is what a run of recover.sh has decided and done on a host.
type Record struct {
	Script   string    `json:"script" redact:"keep"` // hexadecimal, and the same on all hosts
	System   string    `json:"system" redact:"keep"`
	Plan     string    `json:"plan"`
	Base     string    `json:"base"`            // the node whose data is kept
	Data     string    `json:"-"`               // the data directory of the host's node, "" if unknown
	Loss     string    `json:"loss,omitempty"`  // that the operator accepted, "" for none
	Lost     []string  `json:"lost,omitempty"`  // members that were declared lost
	Aside    []string  `json:"aside,omitempty"` // directories that were set aside, and still exist
	Replay   uint64    `json:"replay,omitempty"`
	Started  bool      `json:"started,omitempty"` // a server was started, so the steps cannot be undone
	Begun    time.Time `json:"begun"`
	Finished time.Time `json:"finished,omitzero"`

	LossKind   string `json:"loss_kind,omitempty"` // as in analyze.Losses; earlier releases wrote only Loss
	LossAmount string `json:"loss_amount,omitempty"`

	// LossKeys identify what Loss words. A record with a loss has at least one, unless it is from before 0.36.0.
	LossKeys    []LossKey `json:"loss_keys,omitempty"`
	LossEntries uint64    `json:"loss_entries,omitempty"`

	// EqualRows replaces the plan's loss statement if the comparison before the first stop has refuted its doubt.
	EqualRows string `json:"equal_rows,omitempty"`

	AsidePositions []AsidePosition `json:"aside_positions,omitempty"`

	IsReplayPending bool `json:"replay_pending,omitempty"` // this host's server was started for the replay, which has not ended

	// Node is the script's number for the host's node, 0 in the records of earlier releases.
	Node          int          `json:"node,omitempty"`
	Refills       []int        `json:"refills,omitempty"`     // the nodes that the plan gives a full copy
	HasReadTables bool         `json:"tables_read,omitempty"` // a server has read all tables in a step of this host
	Differences   []Difference `json:"differences,omitempty"` // that no later comparison of this script has refuted

	// History and Seqno are the position of a Galera node before the steps. History is "" if it is unknown.
	History string `json:"history,omitempty" redact:"keep"`
	Seqno   uint64 `json:"seqno,omitempty"`

	// KeptHistory and KeptSeqno are the position of Base in the analysis behind the script.
	KeptHistory string    `json:"kept_history,omitempty" redact:"keep"`
	KeptSeqno   uint64    `json:"kept_seqno,omitempty"`
	Agreement   Agreement `json:"agreement,omitzero"`
}

// An Agreement is a comparison that has ended, and has found the same rows on some nodes.
type Agreement struct {
	Found time.Time `json:"found"` // by the host's clock
	Nodes []int     `json:"nodes"`
}

// A Difference is a table in which the script has found different rows.
type Difference struct {
	Found time.Time `json:"found"` // by the host's clock
	Sides [][]int   `json:"sides"` // the groups of nodes that agree
	Table string    `json:"table"`
}

// IsRefilled reports whether the script has finished, and has given the host's node a full copy.
func (r *Record) IsRefilled() bool { return !r.Finished.IsZero() && slices.Contains(r.Refills, r.Node) }

var blanks = strings.NewReplacer("\t", " ", "\u00a0", " ")

// ParseRecord reads a record. It ignores keys that it does not know.
func ParseRecord(text string) (Record, error) {
	var r Record
	lines := strings.FieldsFunc(text, func(c rune) bool { return c == '\n' || c == '\r' })
	if len(lines) == 0 || strings.TrimSpace(lines[0]) != RecordSchema {
		return r, errors.New("its first line is not " + RecordSchema + ": it is damaged, or a newer release wrote it")
	}
	for _, line := range lines[1:] {
		key, value, _ := strings.Cut(strings.TrimSpace(blanks.Replace(line)), " ")
		if strings.ContainsFunc(key, func(c rune) bool { return c < ' ' || c > '~' }) { // ignoring it could hide a loss
			return Record{}, errors.New("a key has control characters, or characters outside of ASCII")
		}
		if !r.set(key, strings.TrimSpace(value)) {
			return Record{}, fmt.Errorf("the value of %q is invalid", key)
		}
	}
	if r.Script == "" || r.System == "" || r.Begun.IsZero() {
		return Record{}, errors.New("it lacks script, system or begun")
	}
	return r, nil
}

// set reports whether the value is valid for the key. Those that no redaction changes cannot hold free text.
func (r *Record) set(key, value string) bool {
	var err error
	switch key {
	case "script":
		r.Script = value
		return strings.Trim(value, "0123456789abcdef") == ""
	case "system":
		r.System = value
		return value == "galera" || value == "cowsql" || value == "manticore" || value == "wesql"
	case "plan":
		r.Plan = value
	case "base":
		r.Base = value
	case "data":
		r.Data = value
	case "loss":
		r.Loss = value
	case "equal-rows":
		r.EqualRows = value
	case "loss-kind":
		r.LossKind = value
	case "loss-amount":
		r.LossAmount = value
	case "loss-entries":
		r.LossEntries, err = strconv.ParseUint(value, 10, 64)
	case "loss-key":
		var key LossKey
		key, err = parseLossKey(value)
		r.LossKeys = append(r.LossKeys, key)
	case "aside-position":
		var position AsidePosition
		position, err = parseAsidePosition(value)
		r.AsidePositions = append(r.AsidePositions, position)
	case "lost":
		r.Lost = append(r.Lost, value)
	case "aside":
		r.Aside = append(r.Aside, value)
	case "started":
		r.Started = true
	case "replaying":
		r.IsReplayPending = true
	case "replay":
		r.Replay, err = strconv.ParseUint(value, 10, 64)
	case "node":
		r.Node, err = strconv.Atoi(value)
	case "refills":
		r.Refills, err = parseNumbers(value, " ")
	case "position":
		r.History, r.Seqno, err = parsePosition(value)
	case "keeps":
		r.KeptHistory, r.KeptSeqno, err = parsePosition(value)
	case "agreed":
		r.Agreement, err = parseAgreement(value)
	case "tables-read":
		r.HasReadTables = true
	case "differs":
		var d Difference
		d, err = parseDifference(value)
		r.Differences = append(r.Differences, d)
	case "begun":
		r.Begun, err = parseUTC(value)
	case "finished":
		r.Finished, err = parseUTC(value)
	}
	return err == nil
}

// parsePosition reads UUID:SEQNO.
func parsePosition(value string) (history string, seqno uint64, err error) {
	history, number, _ := strings.Cut(value, ":")
	if strings.Trim(history, "0123456789abcdef-") != "" {
		return "", 0, errors.New("it has no UUID")
	}
	seqno, err = strconv.ParseUint(number, 10, 64)
	return history, seqno, err
}

// parseAgreement reads TIME NODES, with nodes such as 1,2,3.
func parseAgreement(value string) (a Agreement, err error) {
	found, nodes, _ := strings.Cut(value, " ")
	if a.Found, err = parseUTC(found); err != nil {
		return Agreement{}, err
	}
	a.Nodes, err = parseNumbers(nodes, ",")
	return a, err
}

// maxSides is more than a cluster has members.
const maxSides = 64

// parseDifference reads TIME SIDES IDENTIFIER NAME, with sides such as 1,3/2. Only the script needs the identifier.
func parseDifference(value string) (Difference, error) {
	fields := strings.SplitN(value, " ", 4)
	if len(fields) < 4 || strings.Count(fields[1], "/") >= maxSides {
		return Difference{}, errors.New("it is incomplete")
	}

	d := Difference{Table: fields[3]}
	for side := range strings.SplitSeq(fields[1], "/") {
		nodes, err := parseNumbers(side, ",")
		if err != nil {
			return Difference{}, err
		}
		d.Sides = append(d.Sides, nodes)
	}

	var err error
	d.Found, err = parseUTC(fields[0])
	return d, err
}

func parseNumbers(list, separator string) (numbers []int, err error) {
	for field := range strings.SplitSeq(list, separator) {
		number, err := strconv.Atoi(field)
		if err != nil {
			return nil, err
		}
		numbers = append(numbers, number)
	}
	return numbers, nil
}

func parseUTC(value string) (time.Time, error) { return time.Parse("2006-01-02T15:04:05Z", value) }

// HasUnfinishedScript reports whether a run of recover.sh has not ended on the host. f may be nil.
func (f *Facts) HasUnfinishedScript() bool {
	return f != nil && slices.ContainsFunc(f.Records, func(r Record) bool { return r.Finished.IsZero() })
}

// HasOnlyFinishedScripts reports whether recover.sh has run on the host, and each run has ended. f may be nil.
func (f *Facts) HasOnlyFinishedScripts() bool {
	return f != nil && len(f.Records) > 0 && !f.HasUnfinishedScript()
}
