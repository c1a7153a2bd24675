package paste

var (
	// statusRow is a row of SHOW STATUS as a table, with tabs, or with \G.
	statusRow = lines.Rule(`^[|\s"]*(wsrep_(?:last_committed|local_state_uuid|cluster_state_uuid|cluster_status|cluster_size))[|\s:=",;]+([\w-]+)[|\s"]*$`)
	// unsyncedRow is the state of a server that runs, but is not Synced.
	unsyncedRow = lines.Rule(`^[|\s"]*(wsrep_local_state_comment)[|\s:=",;]+(Donor/Desynced|Joining|Joined|Inconsistent)\b`)
	// statusFrame is what a client prints around the rows, and the question.
	statusFrame = lines.Rule(`(?i)\bVariable_name\b|^(?:MariaDB|mysql)\b.*> ?|\bshow\b.*\bstatus\b|^[|\s]*wsrep_\w+[|\s:=]`)
)

// status adds what a running server says of its cluster. A variable that is there
// already is of the next node.
func (p *parser) status(name, value string) {
	n := p.node()
	if _, told := n.Status[name]; told || p.head != "" {
		p.next()
		n = p.now
	}
	if n.Status == nil {
		n.Status = map[string]string{}
		n.above, p.above = p.above, ""
	}
	n.Status[name] = value
}
