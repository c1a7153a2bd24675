package analyze

import (
	"fmt"
	"slices"

	"github.com/lastwrite/lastwrite/kit/lists"
)

// A Provenance says where restored rows come from. Each field is "" if it is not known, or does not apply.
type Provenance struct {
	Server  string `json:"server,omitempty"`
	Backup  string `json:"backup,omitempty"` // with its time
	Logs    string `json:"logs,omitempty"`
	LastIn  string `json:"last_in,omitempty"`  // the last transaction of the point
	LeftOut string `json:"left_out,omitempty"` // the first one after it
}

// Rows returns the label and the text of each field that is set.
func (p Provenance) Rows() [][2]string {
	rows := [][2]string{{"server", p.Server}, {"backup", p.Backup}, {"logs", p.Logs}, {"last in", p.LastIn}, {"left out", p.LeftOut}}
	return slices.DeleteFunc(rows, func(row [2]string) bool { return row[1] == "" })
}

// Lines returns the rows as text. The caller escapes them.
func (p Provenance) Lines() []string {
	return lists.Map(p.Rows(), func(row [2]string) string { return fmt.Sprintf("%-10s%s", row[0], row[1]) })
}
