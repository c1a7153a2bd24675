package shapes

// Later is what the logs show of the writes that followed a mistake in its tables.
type Later struct {
	Writes   []*LaterWrite `json:"writes"`           // the rarest first
	ReadUpTo string        `json:"read_up_to"`       // a position
	Damage   string        `json:"damage,omitempty"` // that ended the reading

	HasInserts bool `json:"-"` // Writes leaves out the plain ones
}

// A LaterWrite counts the transactions that have one shape.
type LaterWrite struct {
	ID           string `json:"id"`
	Statement    string `json:"statement"` // without its values
	First        string `json:"first"`     // a position
	Transactions int64  `json:"transactions"`
}
