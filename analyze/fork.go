package analyze

// A ForkSide is one branch of a split brain, with what was written on it alone.
type ForkSide struct {
	Nodes        []string     `json:"nodes"`       // those that hold a part of it
	First        uint64       `json:"first_index"` // the first seqno after the shared history
	Last         uint64       `json:"last_index"`  // the position of its most advanced node
	Transactions uint64       `json:"transactions"`
	Since        string       `json:"since"` // RFC 3339 in UTC, "" if no file has the times
	Until        string       `json:"until"`
	Tables       []TableCount `json:"tables"` // the busiest first

	// Replayable counts the transactions that conflict with nothing on the other side, if
	// the keys of both were Compared. A bundle has no keys.
	Replayable uint64 `json:"-"`
	Compared   bool   `json:"-"`
}

// A TableCount is the number of transactions that changed a table.
type TableCount struct {
	Database     string `json:"database"`
	Table        string `json:"table"`
	Transactions uint64 `json:"transactions"`
}
