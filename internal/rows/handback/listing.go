package handback

import "fmt"

// A Listing summarizes what was saved of a family other than Galera. It has no rows.
type Listing struct {
	Node     string   `json:"node"`
	NotIn    string   `json:"not_in"`
	Complete bool     `json:"complete"` // no transaction is missing, and none is known to conflict
	Summary  []string `json:"summary"`
	Commands []string `json:"commands,omitempty"` // that apply the files; the summary introduces them
}

func (l *Listing) add(format string, args ...any) {
	l.Summary = append(l.Summary, fmt.Sprintf(format, args...))
}
