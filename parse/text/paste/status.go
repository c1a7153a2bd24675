package paste

import (
	"slices"
	"strings"
)

var (
	// statusRow is a row of SHOW STATUS as a table, with tabs, or with \G.
	statusRow = lines.Rule(`^[|\s"]*(wsrep_(?:last_committed|local_state_uuid|cluster_state_uuid|cluster_status|cluster_size))[|\s:=",;]+([\w-]+)[|\s"]*$`)
	// unsyncedRow is the state of a server that runs, but is not Synced.
	unsyncedRow = lines.Rule(`^[|\s"]*(wsrep_local_state_comment)[|\s:=",;]+(Donor/Desynced|Joining|Joined|Inconsistent)\b`)
	// statusFrame is what a client prints around the rows, and the question.
	statusFrame = lines.Rule(`(?i)\bVariable_name\b|^(?:MariaDB|mysql)\b.*> ?|\bshow\b.*\bstatus\b|^[|\s]*wsrep_\w+[|\s:=]`)
)

// status adds what a running server says of its cluster. Only a prompt or a heading begins another node: a
// repeated variable may be a second query of the same one, so its values are joined with commas.
func (p *parser) status(name, value string) {
	if p.now == nil || p.head != "" {
		p.next()
	}

	n := p.now
	if n.Status == nil {
		n.Status = map[string]string{}
	}
	if earlier := n.Status[name]; earlier == "" {
		n.Status[name] = value
	} else if len(earlier) < maxValues && !slices.Contains(strings.Split(earlier, ","), value) {
		n.Status[name] = earlier + "," + value
	}
}

// maxValues is the length up to which the values of a repeated variable are kept.
const maxValues = 100
