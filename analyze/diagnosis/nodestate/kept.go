package nodestate

// A KeptDirectory has old data that a recovery has set aside.
type KeptDirectory struct {
	Path  string `json:"path"`
	Bytes uint64 `json:"bytes"`
	// IsPartial says that not all of its files were counted.
	IsPartial bool `json:"partial,omitempty"`
}
