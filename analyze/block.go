package analyze

// A Block is a command as data, from which reports make the lines that a person pastes. Neighbours
// can share their directory and guards. All texts but the messages are shell code, and may have several lines.
type Block struct {
	Within    string   `json:"within,omitempty"`    // the command that runs a shell where the files are, "" for the host's shell
	Variables []string `json:"variables,omitempty"` // assignments, made before the change of directory
	Directory string   `json:"directory,omitempty"`
	Guards    []string `json:"guards,omitempty"`     // tests of its assumptions: access, the node, its files, the stopped server
	Refusals  []string `json:"refusals,omitempty"`   // what the failure of each guard prints after "STOP: ", unless all print Failure
	Pending   string   `json:"pending,omitempty"`    // a test that fails once the block has run
	Backups   []string `json:"backups,omitempty"`    // files that are copied before the actions
	SetsAside []string `json:"sets_aside,omitempty"` // files that are renamed before the actions
	Actions   []string `json:"actions,omitempty"`
	Failures  []string `json:"failures,omitempty"` // what the failure of each action prints, unless all print Failure
	Checks    []string `json:"checks,omitempty"`   // tests of the result
	Failure   string   `json:"failure,omitempty"`  // what a failure prints after "STOP: "
	Merges    bool     `json:"merges,omitempty"`   // it can be one block with a neighbour
}
