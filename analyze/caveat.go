package analyze

// A CaveatKind says what limits an answer.
type CaveatKind string

// The kinds of caveats.
const (
	CaveatPseudonyms  CaveatKind = "pseudonyms"  // the names are invented
	CaveatEnvironment CaveatKind = "environment" // the steps assume something about the hosts, or were derived from source code
	CaveatBundle      CaveatKind = "bundle"      // the data files may give a better plan
)

// A Caveat is something that a reader must not miss beside the answer. Every output prints all of them there.
type Caveat struct {
	Kind CaveatKind `json:"kind" redact:"keep"`
	Text string     `json:"text"`
}
